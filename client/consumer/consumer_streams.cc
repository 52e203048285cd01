#include <glog/logging.h>

#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "client/base/denial.h"
#include "client/consumer/consumer.h"
#include "common/base/error/error.h"

// The part of Consumer that opens streams to the brokers and handles the fetched records.
namespace conclave::client {
namespace {

// An idle partition and a broker that hangs or is cut off look the same on a stream.
constexpr Duration kSilenceCheckInterval = Duration::Seconds(3);

TopicPartition NameOf(const v1::FetchPartitionResult& result) {
  return {result.topic(), PartitionIndex(result.partition())};
}

}  // namespace

void Consumer::UpdateStreams() {
  const MonotonicTime now = executor_.clock().Now();
  std::map<std::string, FetchConnection::Members> wanted;
  std::map<std::string, Check> checks;
  for (auto& [name, partition] : partitions_) {
    if (partition.state != Partition::State::kFetching || partition.paused) continue;
    const auto leader = metadata_.LeaderOf(name);
    const MetadataCache::Topic* topic = metadata_.Find(name.topic);
    if (!leader && partition.not_before > now && metadata_.DenialOf(name.topic)) continue;
    if (!leader || topic->id != partition.topic_id) {
      metadata_.Refresh();
      continue;
    }
    if (partition.not_before > now || partition.checking) continue;
    if (partition.epoch && *partition.epoch > leader->epoch) {
      // A newer leader has confirmed the position, so the leader in the metadata is outdated. The
      // log of that old leader may end before the position, and it would answer
      // OFFSET_OUT_OF_RANGE.
      metadata_.Refresh();
      continue;
    }
    if (partition.epoch && *partition.epoch < leader->epoch) {
      AddCheck(name, partition, leader->epoch, checks[leader->endpoint]);
      continue;
    }
    const std::string* follower =
        partition.replica.ChooseFollower(metadata_, name, options_.rack, now);
    wanted[follower != nullptr ? *follower : leader->endpoint][name] = {
        leader->epoch, partition.generation, follower != nullptr};
  }
  for (auto& [endpoint, check] : checks) SendCheck(endpoint, std::move(check));
  for (auto& [endpoint, members] : wanted) {
    std::unique_ptr<FetchConnection>& connection = connections_[endpoint];
    if (connection == nullptr) {
      connection =
          std::make_unique<FetchConnection>(endpoint, transport_, executor_, random_.Fork(endpoint),
                                            static_cast<FetchConnection::Owner&>(*this));
    }
    if (!connection->may_open() || (connection->open() && connection->members() == members)) {
      continue;
    }
    OpenStream(*connection, members);
  }
  for (auto it = connections_.begin(); it != connections_.end();) {
    it = wanted.count(it->first) > 0 || !it->second->may_open() ? std::next(it)
                                                                : connections_.erase(it);
  }
}

void Consumer::CheckSilentStreams() {
  const MonotonicTime now = executor_.clock().Now();
  if (now < silence_check_at_) return;
  silence_check_at_ = now + kSilenceCheckInterval;
  for (const auto& [endpoint, connection] : connections_) {
    if (!connection->CheckSilence()) continue;
    metadata_.Refresh();
    ProbeFollower(*connection, now - kSilenceCheckInterval);
  }
  RefreshIfAwaitingFollower();
}

void Consumer::OpenStream(FetchConnection& connection, const FetchConnection::Members& members) {
  v1::FetchRequest request;
  request.set_read_committed(options_.read_committed);
  request.set_client_rack(options_.rack);
  request.set_max_bytes(static_cast<int32_t>(options_.fetch_bytes));
  for (const auto& [name, member] : members) {
    const Partition& partition = *Find(name);
    v1::FetchPartition* asked = request.add_partitions();
    asked->set_topic(name.topic);
    if (!partition.topic_id.IsNone()) asked->set_topic_id(partition.topic_id.ToBytes());
    asked->set_partition(name.partition.value());
    asked->set_offset(partition.buffer.fetch_offset().value());
    asked->set_leader_epoch(member.epoch.value());
    asked->set_max_bytes(static_cast<int32_t>(options_.partition_fetch_bytes));
  }
  connection.Open(metadata_.BrokerAt(connection.endpoint()), request, members);
  Throttle(connection);
}

void Consumer::Throttle(FetchConnection& connection) {
  size_t buffered = 0;
  for (const auto& [name, member] : connection.members()) {
    const Partition* partition = Find(name);
    if (partition != nullptr && !partition->paused) buffered += partition->buffer.bytes();
  }
  if (buffered >= options_.prefetch_bytes) connection.SetReading(false);
  if (buffered <= options_.prefetch_bytes / 2) connection.SetReading(true);
}

void Consumer::OnFetched(FetchConnection& from, fetch_methods::FetchResponse response) {
  for (int i = 0; i < response.message.partitions_size(); ++i) {
    HandleFetched(from, response.message.partitions(i), response.payloads[static_cast<size_t>(i)]);
  }
  Throttle(from);
  Wake();
}

void Consumer::HandleFetched(FetchConnection& from, const v1::FetchPartitionResult& result,
                             const Buffer& batches) {
  const TopicPartition name = NameOf(result);
  Partition* partition = Find(name);
  const auto member = from.members().find(name);
  // Ignore the result if the partition is no longer assigned, or if fetching must start again
  // because its position was set or checked since the request.
  if (partition == nullptr || member == from.members().end() ||
      member->second.generation != partition->generation) {
    return;
  }
  const auto fail = [&](const absl::Status& why) {
    if (!member->second.is_follower) return HandleError(name, *partition, why);
    metadata_.Learn(name, ErrorFromStatus(why).hint());
    ReturnToLeader(name, *partition, why);
  };
  if (result.error().code() != v1::NONE) return fail(StatusFromError(result.error()));
  const Offset high_watermark(result.high_watermark());
  if (!partition->high_watermark || high_watermark > *partition->high_watermark) {
    partition->high_watermark = high_watermark;
  }
  const Offset next(std::min(result.next_offset(), result.high_watermark()));
  if (absl::Status status = partition->buffer.Append(batches, next); !status.ok()) {
    return fail(MakeError(ErrorCodeOf(status),
                          absl::StrCat("the records of ", ToString(name), " from ", from.endpoint(),
                                       " are damaged; the consumer fetches them again: ",
                                       std::string(status.message()))));
  }
  partition->epoch = member->second.epoch;
  partition->pause.Reset();
  partition->refused_since.reset();
}

void Consumer::HandleError(const TopicPartition& name, Partition& partition,
                           const absl::Status& status) {
  VLOG(1) << ToString(name) << " at " << partition.buffer.fetch_offset() << ": "
          << Describe(status);
  const v1::ErrorCode code = ErrorCodeOf(status);
  // The new generation makes UpdateStreams() fetch the partition again, on a new stream.
  partition.generation = ++last_generation_;
  if (IsDenial(status)) return Deny(partition, status);
  if (code == v1::OFFSET_OUT_OF_RANGE) {
    // Records that were fetched before the error are valid, and are returned first.
    if (partition.buffer.empty()) return Reset(name, partition, status);
    partition.not_before = executor_.clock().Now() + partition.pause.Next(random_);
    return;
  }
  if (metadata_.Learn(name, ErrorFromStatus(status).hint())) return;
  metadata_.Refresh();
  const MonotonicTime now = executor_.clock().Now();
  partition.not_before = now + partition.pause.Next(random_);
  // A storage error ends when another replica becomes leader. If the leader is the only replica,
  // the error persists and the user must see it.
  if (IsRetriable(code) && code != v1::STORAGE_ERROR) return partition.refused_since.reset();
  if (!partition.refused_since) partition.refused_since = now;
  // Records that were fetched before the error are valid, and are returned first.
  if (now >= *partition.refused_since + options_.final_error_timeout && partition.buffer.empty()) {
    return Fail(name, partition, status);
  }
  LOG(WARNING) << "the consumer retries " << ToString(name)
               << " after the error: " << Describe(status);
  Report(
      {ConsumerEvent::Kind::kTrouble, name, partition.buffer.fetch_offset(), Offset(-1), status});
}

void Consumer::OnEnded(FetchConnection& from, const absl::Status& status) {
  if (!from.has_partition_error()) ReturnToLeaders(from, status);
  if (IsDenial(status)) {
    // If the broker has denied single partitions, HandleError() has seen them, and they have a new
    // generation. Otherwise the denial applies to the whole stream.
    std::vector<Partition*> denied;
    for (const auto& [name, member] : from.members()) {
      Partition* partition = Find(name);
      if (partition != nullptr && partition->generation == member.generation) {
        denied.push_back(partition);
      }
    }
    if (denied.size() < from.members().size()) denied.clear();
    for (Partition* partition : denied) Deny(*partition, status);
    return Wake();
  }
  metadata_.Failed(from.endpoint());
  // If the stream had several partitions, the status does not show whose leader has moved.
  const bool learned =
      from.members().size() == 1 &&
      metadata_.Learn(from.members().begin()->first, ErrorFromStatus(status).hint());
  if (!learned) metadata_.Refresh();
  Wake();
}

}  // namespace conclave::client
