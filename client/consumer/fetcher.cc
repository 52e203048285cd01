#include "client/consumer/fetcher.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <vector>

#include "client/base/denial.h"
#include "client/consumer/replica_choice.h"
#include "client/metadata/metadata_cache.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"

namespace conclave::client {
namespace {

// An idle partition and a broker that hangs or is cut off look the same on a stream.
constexpr Duration kSilenceCheckInterval = Duration::Seconds(3);
// If the machine of a leader dies, the cluster elects a new leader within this range of time after
// the last message. The consumer refreshes its metadata more often during this range.
constexpr Duration kEarliestFailover = Duration::Milliseconds(1500);
constexpr Duration kLatestFailover = Duration::Seconds(4);
constexpr Duration kFailoverCheckInterval = Duration::Milliseconds(400);
// By default, a leader that is cut off stops serving its partition after 6 s.
constexpr Duration kMaxWaitForNewerLeader = Duration::Seconds(10);

TopicPartition NameOf(const v1::FetchPartitionResult& result) {
  return {result.topic(), PartitionIndex(result.partition())};
}

// If a newer leader has confirmed the position, the leader in the metadata is outdated. Its log may
// end before the position, and it would answer OFFSET_OUT_OF_RANGE. The wait has a limit, because
// an offset that was copied from another cluster can have an epoch that no leader ever reaches.
bool MustWaitForNewerLeader(AssignedPartition& partition, LeaderEpoch leader, MonotonicTime now) {
  if (!partition.epoch || *partition.epoch <= leader) {
    partition.epoch_ahead_since.reset();
    return false;
  }
  if (!partition.epoch_ahead_since) partition.epoch_ahead_since = now;
  return now < *partition.epoch_ahead_since + kMaxWaitForNewerLeader;
}

}  // namespace

std::map<std::string, FetchConnection::Members> Fetcher::ChooseBrokers() {
  const MonotonicTime now = context_.Now();
  std::map<std::string, FetchConnection::Members> wanted;
  for (auto& [name, partition] : partitions_) {
    if (partition.state != AssignedPartition::State::kFetching || partition.paused) continue;
    const auto leader = context_.metadata.LeaderOf(name);
    const MetadataCache::Topic* topic = context_.metadata.Find(name.topic);
    if (!leader && partition.not_before > now && context_.metadata.DenialOf(name.topic)) continue;
    if (!leader || topic->id != partition.topic_id) {
      context_.metadata.Refresh();
      continue;
    }
    if (partition.not_before > now || partition.checking) continue;
    if (MustWaitForNewerLeader(partition, leader->epoch, now)) {
      context_.metadata.Refresh();
      continue;
    }
    if (partition.epoch && *partition.epoch < leader->epoch) {
      truncation_check_.Add(name, partition, leader->epoch, leader->endpoint);
      continue;
    }
    const std::string* follower =
        partition.replica.ChooseFollower(context_.metadata, name, context_.options.rack, now);
    wanted[follower != nullptr ? *follower : leader->endpoint][name] = {
        leader->epoch, partition.generation, follower != nullptr};
  }
  return wanted;
}

void Fetcher::UpdateStreams() {
  const auto wanted = ChooseBrokers();
  truncation_check_.Send();
  for (auto& [endpoint, members] : wanted) {
    std::unique_ptr<FetchConnection>& connection = connections_[endpoint];
    if (connection == nullptr) {
      connection = std::make_unique<FetchConnection>(
          endpoint, context_.transport, context_.executor, context_.random.Fork(endpoint),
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

MonotonicTime Fetcher::NextFailoverCheck() const {
  MonotonicTime next = MonotonicTime::Never();
  for (const auto& [endpoint, connection] : connections_) {
    const std::optional<MonotonicTime> heard_at = connection->heard_at();
    if (!heard_at) continue;
    const MonotonicTime at =
        std::max(*heard_at + kEarliestFailover, failover_checked_at_ + kFailoverCheckInterval);
    if (at < *heard_at + kLatestFailover) next = std::min(next, at);
  }
  return next;
}

MonotonicTime Fetcher::next_silence_check() const {
  if (connections_.empty()) return MonotonicTime::Never();
  return std::min(silence_check_at_, NextFailoverCheck());
}

void Fetcher::CheckSilentStreams() {
  const MonotonicTime now = context_.Now();
  if (now >= NextFailoverCheck()) {
    failover_checked_at_ = now;
    context_.metadata.Refresh();
  }
  if (now < silence_check_at_) return;
  silence_check_at_ = now + kSilenceCheckInterval;
  for (const auto& [endpoint, connection] : connections_) {
    if (!connection->CheckSilence()) continue;
    context_.metadata.Refresh();
    ProbeFollower(*connection, now - kSilenceCheckInterval);
  }
  RefreshIfAwaitingFollower();
}

void Fetcher::OpenStream(FetchConnection& connection, const FetchConnection::Members& members) {
  v1::FetchRequest request;
  request.set_read_committed(context_.options.read_committed);
  request.set_client_rack(context_.options.rack);
  request.set_max_bytes(static_cast<int32_t>(context_.options.fetch_bytes));
  for (const auto& [name, member] : members) {
    const AssignedPartition& partition = *partitions_.Find(name);
    v1::FetchPartition* asked = request.add_partitions();
    asked->set_topic(name.topic);
    if (!partition.topic_id.IsNone()) asked->set_topic_id(partition.topic_id.ToBytes());
    asked->set_partition(name.partition.value());
    asked->set_offset(partition.buffer.fetch_offset().value());
    asked->set_leader_epoch(member.epoch.value());
    asked->set_max_bytes(static_cast<int32_t>(context_.options.partition_fetch_bytes));
  }
  connection.Open(context_.metadata.BrokerAt(connection.endpoint()), request, members);
  Throttle(connection);
}

void Fetcher::Throttle(FetchConnection& connection) {
  size_t buffered = 0;
  for (const auto& [name, member] : connection.members()) {
    const AssignedPartition* partition = partitions_.Find(name);
    if (partition != nullptr && !partition->paused) buffered += partition->buffer.bytes();
  }
  if (buffered >= context_.options.prefetch_bytes) connection.SetReading(false);
  if (buffered <= context_.options.prefetch_bytes / 2) connection.SetReading(true);
}

void Fetcher::ThrottleAll() {
  for (const auto& [endpoint, connection] : connections_) Throttle(*connection);
}

void Fetcher::OnFetched(FetchConnection& from, fetch_methods::FetchResponse response) {
  for (int i = 0; i < response.message.partitions_size(); ++i) {
    HandleFetched(from, response.message.partitions(i), response.payloads[static_cast<size_t>(i)]);
  }
  Throttle(from);
  context_.wake();
}

void Fetcher::HandleFetched(FetchConnection& from, const v1::FetchPartitionResult& result,
                            const Buffer& batches) {
  const TopicPartition name = NameOf(result);
  AssignedPartition* partition = partitions_.Find(name);
  const auto member = from.members().find(name);
  // Ignore the result if the partition is no longer assigned, or if fetching must start again
  // because its position was set or checked since the request.
  if (partition == nullptr || member == from.members().end() ||
      member->second.generation != partition->generation) {
    return;
  }
  const auto fail = [&](const absl::Status& why) {
    if (!member->second.is_follower) return partitions_.HandleError(name, *partition, why);
    context_.metadata.Learn(name, ErrorFromStatus(why).hint());
    ReturnToLeader(name, *partition, why);
  };
  if (result.error().code() != v1::NONE) return fail(StatusFromError(result.error()));
  const Offset high_watermark(result.high_watermark());
  if (!partition->high_watermark || high_watermark > *partition->high_watermark) {
    partition->high_watermark = high_watermark;
  }
  const Offset next(std::min(result.next_offset(), result.high_watermark()));
  if (absl::Status status = partition->buffer.Append(batches, next); !status.ok()) {
    return fail(MakeError(
        ErrorCodeOf(status), "the records of ", ToString(name), " from ", from.endpoint(),
        " are damaged; the consumer fetches them again: ", std::string(status.message())));
  }
  partition->epoch = member->second.epoch;
  partition->pause.Reset();
  partition->refused_since.reset();
}

void Fetcher::OnEnded(FetchConnection& from, const absl::Status& status) {
  if (!from.has_partition_error()) ReturnToLeaders(from, status);
  if (IsDenial(status)) {
    // If the broker has denied single partitions, partitions_.HandleError() has seen them, and they
    // have a new generation. Otherwise the denial applies to the whole stream.
    std::vector<AssignedPartition*> denied;
    for (const auto& [name, member] : from.members()) {
      AssignedPartition* partition = partitions_.FindCurrent(name, member.generation);
      if (partition != nullptr) {
        denied.push_back(partition);
      }
    }
    if (denied.size() < from.members().size()) denied.clear();
    for (AssignedPartition* partition : denied) partitions_.Deny(*partition, status);
    return context_.wake();
  }
  context_.metadata.Failed(from.endpoint());
  // If the stream had several partitions, the status does not show whose leader has moved.
  const bool learned =
      from.members().size() == 1 &&
      context_.metadata.Learn(from.members().begin()->first, ErrorFromStatus(status).hint());
  if (!learned) context_.metadata.Refresh();
  context_.wake();
}

void Fetcher::ReturnToLeader(const TopicPartition& name, AssignedPartition& partition,
                             const absl::Status& why) {
  VLOG(1) << ToString(name) << " returns from a follower to the leader: " << Describe(why);
  partitions_.Invalidate(partition);
  partition.replica.OnFollowerFailed(context_.Now());
  context_.metadata.Refresh();
  context_.wake();
}

void Fetcher::ReturnToLeaders(const FetchConnection& from, const absl::Status& why) {
  for (const auto& [name, member] : from.members()) {
    AssignedPartition* partition = partitions_.FindCurrent(name, member.generation);
    if (member.is_follower && partition != nullptr) {
      ReturnToLeader(name, *partition, why);
    }
  }
}

// An idle partition must stay in its rack, so silence alone is no failure. A broker answers every
// new stream at once, which tells an idle follower from one that hangs.
void Fetcher::ProbeFollower(FetchConnection& connection, MonotonicTime overdue_before) {
  if (!connection.has_follower()) return;
  const std::optional<MonotonicTime> since = connection.unanswered_since();
  if (!since) return OpenStream(connection, connection.members());
  if (*since > overdue_before) return;
  context_.metadata.Failed(connection.endpoint());
  ReturnToLeaders(connection, MakeError(v1::REQUEST_TIMED_OUT, "the follower does not answer"));
}

void Fetcher::RefreshIfAwaitingFollower() {
  for (const auto& [name, partition] : partitions_) {
    if (ReplicaChoice::AwaitsFollower(context_.metadata, name, context_.options.rack))
      return context_.metadata.Refresh();
  }
}

}  // namespace conclave::client
