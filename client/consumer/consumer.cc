#include "client/consumer/consumer.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "client/base/denial.h"
#include "client/consumer/fetch_buffer.h"
#include "client/consumer/unreadable_records.h"
#include "client/metadata/metadata_cache.h"
#include "common/base/error/error.h"

namespace conclave::client {

Consumer::Consumer(ConsumerOptions options, Transport& transport, Executor& executor,
                   const Random& random)
    : context_(std::move(options), transport, executor, random, [this] { Wake(); }),
      options_error_(CheckOptions(context_.options)),
      lookup_(context_.metadata, transport, executor, random, context_.options.read_committed) {}

Consumer::~Consumer() {
  context_.executor.Cancel(timer_);
  if (poll_) context_.executor.Cancel(poll_->timer);
}

// --- Public methods

void Consumer::Assign(const std::vector<Assignment>& partitions) {
  if (options_error_.ok()) partitions_.Assign(partitions);
}

void Consumer::Poll(size_t max_records, MonotonicTime deadline,
                    absl::AnyInvocable<void(PollResult)> done) {
  if (!options_error_.ok()) return done(options_error_);
  if (max_records == 0)
    return done(MakeError(v1::INVALID_REQUEST, "max_records must be at least 1"));
  if (poll_) {
    return done(MakeError(v1::INVALID_REQUEST, "another Poll is running; wait until it is done"));
  }
  poll_.emplace(PendingPoll{max_records, deadline, std::move(done), TimerId()});
  if (deadline != MonotonicTime::Never()) {
    poll_->timer = context_.executor.PostAt(deadline, lifetime_.Guard([this] { Wake(); }));
  }
  Wake();
}

void Consumer::CancelPoll() {
  if (!poll_) return;
  context_.executor.Cancel(poll_->timer);
  poll_.reset();
}

bool Consumer::Seek(const TopicPartition& name, StartAt start) {
  return partitions_.Seek(name, start);
}

bool Consumer::HasFailed(const TopicPartition& name) const {
  const AssignedPartition* partition = partitions_.Find(name);
  return partition != nullptr && partition->state == AssignedPartition::State::kFailed &&
         !partition->failure;
}

std::optional<Offset> Consumer::Position(const TopicPartition& name) const {
  const AssignedPartition* partition = partitions_.Find(name);
  if (partition == nullptr || partition->state != AssignedPartition::State::kFetching)
    return std::nullopt;
  return partition->buffer.position();
}

LeaderEpoch Consumer::PositionEpoch(const TopicPartition& name) const {
  const AssignedPartition* partition = partitions_.Find(name);
  return partition == nullptr ? LeaderEpoch(-1) : partition->epoch.value_or(LeaderEpoch(-1));
}

std::optional<Offset> Consumer::HighWatermark(const TopicPartition& name) const {
  const AssignedPartition* partition = partitions_.Find(name);
  return partition == nullptr ? std::nullopt : partition->high_watermark;
}

bool Consumer::Pause(const TopicPartition& name) {
  AssignedPartition* partition = partitions_.Find(name);
  if (partition == nullptr) return false;
  partition->paused = true;
  Wake();
  return true;
}

bool Consumer::Resume(const TopicPartition& name) {
  AssignedPartition* partition = partitions_.Find(name);
  if (partition == nullptr) return false;
  partition->paused = false;
  Wake();
  return true;
}

void Consumer::ListOffsets(OffsetQuery query, MonotonicTime deadline, OffsetLookup::Done done) {
  if (!options_error_.ok()) return done(options_error_);
  lookup_.Ask(std::move(query), deadline, std::move(done));
}

void Consumer::Partitions(const std::string& topic, MonotonicTime deadline, PartitionsDone done) {
  if (!options_error_.ok()) return done(options_error_);
  asked_partitions_.push_back({topic, context_.Now(), deadline, std::move(done)});
  Wake();
}

// --- Periodic work

void Consumer::Wake() {
  if (std::exchange(serve_posted_, true)) return;
  context_.executor.Post(lifetime_.Guard([this] {
    serve_posted_ = false;
    Serve();
  }));
}

void Consumer::Serve() {
  lookup_.Wake();
  positions_.CheckTopics();
  positions_.StartLookups();
  fetcher_.UpdateStreams();
  fetcher_.CheckSilentStreams();
  ArmTimer();
  ServePartitions();
  ServePoll();
}

void Consumer::ArmTimer() {
  const MonotonicTime now = context_.Now();
  MonotonicTime at = fetcher_.next_silence_check();
  for (const auto& [name, partition] : partitions_) {
    if (partition.not_before > now) at = std::min(at, partition.not_before);
    if (partition.replica.retry_at() > now) at = std::min(at, partition.replica.retry_at());
    const MetadataCache::Topic* topic = context_.metadata.Find(name.topic);
    if (topic == nullptr || !topic->unknown_since) continue;
    const MonotonicTime deleted = *topic->unknown_since + context_.options.unknown_topic_timeout;
    if (deleted > now) at = std::min(at, deleted);
  }
  for (const PendingPartitions& asked : asked_partitions_) at = std::min(at, asked.deadline);
  context_.executor.Cancel(timer_);
  if (at == MonotonicTime::Never()) return;
  timer_ = context_.executor.PostAt(at, lifetime_.Guard([this] { Wake(); }));
}

// --- Returning records

void Consumer::ServePoll() {
  if (!poll_) return;
  const bool is_due = poll_->deadline <= context_.Now();
  const absl::Status error = partitions_.TakeError();
  PollResult result = error.ok() ? PollResult(TakeRecords(poll_->max_records)) : error;
  if (result.ok() && result->empty() && !is_due) return;
  context_.executor.Cancel(poll_->timer);
  auto done_callback = std::move(poll_->done);
  poll_.reset();
  done_callback(std::move(result));
}

std::vector<PartitionRecords> Consumer::TakeRecords(size_t max_records) {
  std::vector<PartitionRecords> all;
  std::vector<TopicPartition> order;
  for (const auto& [name, partition] : partitions_) order.push_back(name);
  std::rotate(order.begin(), std::lower_bound(order.begin(), order.end(), first_to_poll_),
              order.end());
  std::vector<ConsumerEvent> events;
  for (const TopicPartition& name : order) {
    AssignedPartition& partition = *partitions_.Find(name);
    const FetchBuffer& buffer = partition.buffer;
    const bool more = !buffer.empty() || buffer.fetch_offset() != buffer.position();
    if (partition.state != AssignedPartition::State::kFetching || partition.paused || !more)
      continue;
    if (max_records == 0) {
      first_to_poll_ = name;
      break;
    }
    FetchBuffer::Taken taken;
    partition.buffer.Take(max_records, taken);
    for (const auto& [from, to] : taken.holes) {
      events.push_back({ConsumerEvent::Kind::kHole, name, from, to, absl::OkStatus()});
    }
    if (const auto& unreadable = taken.unreadable) {
      partitions_.Fail(name, partition,
                       UnreadableError({name, unreadable->from, unreadable->to}, unreadable->why));
    }
    if (taken.records.empty()) continue;
    max_records -= taken.records.size();
    all.push_back(
        {name, std::move(taken.records), partition.buffer.position(), std::move(taken.keep)});
  }
  fetcher_.ThrottleAll();
  for (const ConsumerEvent& event : events) context_.Report(event);
  return all;
}

void Consumer::ServePartitions() {
  const MonotonicTime now = context_.Now();
  for (auto it = asked_partitions_.begin(); it != asked_partitions_.end();) {
    context_.metadata.Watch(it->topic);
    const MetadataCache::Topic* topic = context_.metadata.Find(it->topic);
    const std::optional<Denial> denial = context_.metadata.DenialOf(it->topic);
    absl::StatusOr<std::vector<PartitionIndex>> answer = std::vector<PartitionIndex>();
    if (topic != nullptr && topic->status.ok()) {
      for (size_t i = 0; i < topic->partitions.size(); ++i) {
        answer->push_back(PartitionIndex(static_cast<int32_t>(i)));
      }
    } else if (denial && denial->asked_at >= it->asked_at) {
      answer = denial->error;
    } else if (!denial && topic != nullptr &&
               (!IsRetriable(topic->status) ||
                now >= it->asked_at + context_.options.unknown_topic_timeout)) {
      answer = topic->status;
    } else if (context_.metadata.no_endpoint_serves_metadata()) {
      // The bootstrap addresses do not belong to brokers, so a retry would fail in the same way.
      answer = context_.metadata.last_failure();
    } else if (now >= it->deadline) {
      const absl::Status& last = context_.metadata.last_failure();
      answer = MakeError(v1::REQUEST_TIMED_OUT, "no broker returned the partitions of topic \"",
                         it->topic, "\" in time: ", std::string(last.message()));
    } else {
      context_.metadata.Refresh();
      ++it;
      continue;
    }
    auto done = std::move(it->done);
    it = asked_partitions_.erase(it);
    done(std::move(answer));
  }
}

}  // namespace conclave::client
