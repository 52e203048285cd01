#include "client/consumer/consumer.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "client/base/denial.h"
#include "client/base/option_check.h"
#include "client/consumer/unreadable_records.h"
#include "common/base/error/error.h"

namespace conclave::client {
namespace {

// A consumer that starts at the end of a log asks the leader for that end. If the answer takes
// longer than this, new records may have arrived, and the consumer looks up the offset by time
// instead.
constexpr Duration kPromptAnswer = Duration::Seconds(1);

// Returns the offset that was asked for, or the high watermark if all records are older than the
// requested timestamp.
Offset PositionOf(const OffsetAnswer& answer) {
  return answer.offset.value() >= 0 ? answer.offset : answer.high_watermark;
}

}  // namespace

absl::Status CheckOptions(const ConsumerOptions& options) {
  return OptionCheck()
      .Bootstrap(options.bootstrap)
      .Require(options.reset != ResetPolicy::kByDuration || options.reset_duration > Duration(),
               "reset_duration", "be greater than 0 with ResetPolicy::kByDuration")
      .Range("fetch_bytes", options.fetch_bytes, 1, INT32_MAX)
      .Range("partition_fetch_bytes", options.partition_fetch_bytes, 1, INT32_MAX)
      .Range("prefetch_bytes", options.prefetch_bytes, 1, SIZE_MAX)
      .NotNegative("unknown_topic_timeout", options.unknown_topic_timeout)
      .NotNegative("final_error_timeout", options.final_error_timeout)
      .Positive("metadata_max_age", options.metadata_max_age)
      .status();
}

Consumer::Consumer(ConsumerOptions options, Transport& transport, Executor& executor,
                   const Random& random)
    : options_(std::move(options)),
      options_error_(CheckOptions(options_)),
      transport_(transport),
      executor_(executor),
      random_(random.Fork("consumer")),
      metadata_({.bootstrap = options_.bootstrap, .max_age = options_.metadata_max_age}, transport,
                executor, random, [this] { Wake(); }),
      lookup_(metadata_, transport, executor, random, options_.read_committed) {}

Consumer::~Consumer() {
  executor_.Cancel(timer_);
  if (poll_) executor_.Cancel(poll_->timer);
}

// --- Public methods

void Consumer::Assign(const std::vector<Assignment>& partitions) {
  if (!options_error_.ok()) return;
  std::map<TopicPartition, Partition> assigned;
  for (const Assignment& assignment : partitions) {
    const auto before = partitions_.find(assignment.partition);
    Partition& partition = assigned[assignment.partition];
    if (before != partitions_.end()) {
      partition = std::move(before->second);
    } else {
      partition.start = assignment.start;
      partition.generation = ++last_generation_;
    }
    metadata_.Watch(assignment.partition.topic);
  }
  std::set<std::string> topics;
  for (const auto& [name, partition] : assigned) topics.insert(name.topic);
  for (const auto& [name, partition] : partitions_) {
    if (topics.count(name.topic) == 0) metadata_.Unwatch(name.topic);
  }
  partitions_ = std::move(assigned);
  Wake();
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
    poll_->timer = executor_.PostAt(deadline, lifetime_.Guard([this] { Wake(); }));
  }
  Wake();
}

void Consumer::CancelPoll() {
  if (!poll_) return;
  executor_.Cancel(poll_->timer);
  poll_.reset();
}

bool Consumer::Seek(const TopicPartition& name, StartAt start) {
  Partition* partition = Find(name);
  if (partition == nullptr) return false;
  const bool paused = partition->paused;
  const ReplicaChoice replica = partition->replica;
  *partition = Partition();
  partition->replica = replica;
  partition->start = start;
  partition->paused = paused;
  partition->generation = ++last_generation_;
  Wake();
  return true;
}

bool Consumer::HasFailed(const TopicPartition& name) const {
  const Partition* partition = Find(name);
  return partition != nullptr && partition->state == Partition::State::kFailed &&
         !partition->failure;
}

std::optional<Offset> Consumer::Position(const TopicPartition& name) const {
  const Partition* partition = Find(name);
  if (partition == nullptr || partition->state != Partition::State::kFetching) return std::nullopt;
  return partition->buffer.position();
}

LeaderEpoch Consumer::PositionEpoch(const TopicPartition& name) const {
  const Partition* partition = Find(name);
  return partition == nullptr ? LeaderEpoch(-1) : partition->epoch.value_or(LeaderEpoch(-1));
}

std::optional<Offset> Consumer::HighWatermark(const TopicPartition& name) const {
  const Partition* partition = Find(name);
  return partition == nullptr ? std::nullopt : partition->high_watermark;
}

bool Consumer::Pause(const TopicPartition& name) {
  Partition* partition = Find(name);
  if (partition == nullptr) return false;
  partition->paused = true;
  Wake();
  return true;
}

bool Consumer::Resume(const TopicPartition& name) {
  Partition* partition = Find(name);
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
  asked_partitions_.push_back({topic, executor_.clock().Now(), deadline, std::move(done)});
  Wake();
}

// --- Periodic work

void Consumer::Wake() {
  if (std::exchange(serve_posted_, true)) return;
  executor_.Post(lifetime_.Guard([this] {
    serve_posted_ = false;
    Serve();
  }));
}

void Consumer::Serve() {
  lookup_.Wake();
  CheckTopics();
  LookUp();
  UpdateStreams();
  CheckSilentStreams();
  ArmTimer();
  ServePartitions();
  ServePoll();
}

// A position belongs to a topic id. If a topic was deleted and created again, its id has changed
// and the old position is invalid.
void Consumer::CheckTopics() {
  std::vector<ConsumerEvent> events;
  for (auto& [name, partition] : partitions_) {
    const MetadataCache::Topic* topic = metadata_.Find(name.topic);
    // A failed partition stays untouched until Seek() or Assign().
    if (partition.state == Partition::State::kFailed) continue;
    if (const auto denial = metadata_.DenialOf(name.topic); denial && !metadata_.LeaderOf(name)) {
      if (!partition.paused && denial->asked_at >= partition.not_before) {
        Deny(partition, denial->error);
      }
      continue;
    }
    if (topic == nullptr) continue;
    if (!topic->status.ok()) {
      if (CheckDeleted(name, partition, *topic)) continue;
      if (std::exchange(partition.reported_missing, true)) continue;
      LOG(WARNING) << ToString(name) << " is not available yet, the consumer waits for it: "
                   << Describe(topic->status);
      events.push_back(
          {ConsumerEvent::Kind::kTrouble, name, Offset(-1), Offset(-1), topic->status});
      continue;
    }
    partition.reported_missing = false;
    if (partition.topic_id == topic->id) continue;
    const bool replaced = !partition.topic_id.IsNone();
    partition.topic_id = topic->id;
    if (!replaced) continue;
    if (partition.state != Partition::State::kFetching) {
      // If an offset lookup is running, its answer belongs to the old topic and is ignored.
      partition.state = Partition::State::kNeedsPosition;
      partition.generation = ++last_generation_;
      continue;
    }
    Reset(
        name, partition,
        MakeError(v1::UNKNOWN_TOPIC_ID,
                  absl::StrCat("topic \"", name.topic,
                               "\" was deleted and created again; its offsets start again at 0")));
  }
  for (ConsumerEvent& event : events) Report(std::move(event));
}

bool Consumer::CheckDeleted(const TopicPartition& name, Partition& partition,
                            const MetadataCache::Topic& topic) {
  // Does not fail a partition whose topic was never found, because the topic may still be created.
  // Does not fail a partition while it has fetched records, because Poll() returns these first.
  if (partition.topic_id.IsNone() || !topic.unknown_since || !partition.buffer.empty())
    return false;
  if (executor_.clock().Now() < *topic.unknown_since + options_.unknown_topic_timeout) return false;
  Fail(name, partition,
       MakeError(
           v1::UNKNOWN_TOPIC_OR_PARTITION,
           absl::StrCat(ToString(name), ": topic \"", name.topic, "\" (id ",
                        partition.topic_id.ToString(),
                        ") was deleted. Assign other partitions, or create the topic again and "
                        "seek to the offset where reading is to start")));
  return true;
}

// --- Positions

void Consumer::LookUp() {
  const MonotonicTime now = executor_.clock().Now();
  for (auto& [name, partition] : partitions_) {
    if (partition.state == Partition::State::kNeedsPosition && partition.not_before <= now) {
      LookUp(name, partition);
    }
  }
}

void Consumer::LookUp(const TopicPartition& name, Partition& partition) {
  if (name.partition.value() < 0) {
    return Fail(
        name, partition,
        MakeError(v1::INVALID_PARTITIONS,
                  absl::StrCat(ToString(name), " does not exist; the first partition is 0")));
  }
  OffsetQuery query{name, v1::OFFSET_SPEC_EARLIEST, 0};
  StartAt start = partition.start;
  if (start.kind == StartAt::Kind::kOffset && !partition.resetting) {
    return SetPosition(partition, start.offset, start.epoch);
  }
  if (start.kind == StartAt::Kind::kPolicy || partition.resetting) {
    partition.resetting = true;
    switch (options_.reset) {
      case ResetPolicy::kEarliest:
        start = StartAt::Earliest();
        break;
      case ResetPolicy::kLatest:
        // If the topic was deleted and created again, the consumer reads it from the beginning,
        // because all its records are new.
        start = ErrorCodeOf(partition.reset_reason) == v1::UNKNOWN_TOPIC_ID ? StartAt::Earliest()
                                                                            : StartAt::Latest();
        break;
      case ResetPolicy::kByDuration:
        start = StartAt::Timestamp(std::max<int64_t>(
            0, executor_.clock().WallNow().unix_millis() - options_.reset_duration.milliseconds()));
        break;
      case ResetPolicy::kNone:
        // This lookup does not set the position. Its answer contains the bounds of the log, which
        // show whether the position is really out of range.
        start = StartAt::Earliest();
        break;
    }
  }
  if (start.kind == StartAt::Kind::kLatest) {
    const MonotonicTime now = executor_.clock().Now();
    auto& lookup = partition.end_lookup;
    if (!lookup) lookup = {now, executor_.clock().WallNow().unix_millis()};
    query.spec = v1::OFFSET_SPEC_LATEST;
    if (lookup->by_time) start = StartAt::Timestamp(lookup->started_ms);
  }
  if (start.kind == StartAt::Kind::kTimestamp) {
    query.spec = v1::OFFSET_SPEC_TIMESTAMP;
    query.timestamp_ms = start.timestamp_ms;
  }
  partition.state = Partition::State::kLookingUp;
  lookup_.Ask(std::move(query), MonotonicTime::Never(),
              lifetime_.Guard([this, name = name, generation = partition.generation](
                                  absl::StatusOr<OffsetAnswer> answer) {
                HandleLookupResult(name, generation, std::move(answer));
              }));
}

void Consumer::HandleLookupResult(const TopicPartition& name, uint64_t generation,
                                  absl::StatusOr<OffsetAnswer> answer) {
  Partition* partition = Find(name);
  if (partition == nullptr || partition->generation != generation) return;
  if (IsDenial(answer.status())) {
    partition->state = Partition::State::kNeedsPosition;
    Deny(*partition, answer.status());
    return Wake();
  }
  if (!answer.ok()) return Fail(name, *partition, answer.status());
  // If the leader answered late, records may have arrived since the lookup began. The consumer must
  // not skip them. It therefore looks up the offset again, by the time at which the first lookup
  // began.
  auto& lookup = partition->end_lookup;
  if (lookup && !lookup->by_time && executor_.clock().Now() >= lookup->started_at + kPromptAnswer) {
    lookup->by_time = true;
    partition->state = Partition::State::kNeedsPosition;
    return Wake();
  }
  lookup.reset();
  partition->high_watermark = answer->high_watermark;
  if (!partition->resetting) {
    return SetPosition(*partition, PositionOf(*answer), answer->leader_epoch);
  }
  const Offset from = partition->reset_from;
  if (ErrorCodeOf(partition->reset_reason) == v1::OFFSET_OUT_OF_RANGE) {
    if (from >= answer->log_start && from <= answer->log_end) {
      // The leader has the position. The broker that returned the error was behind.
      partition->resetting = false;
      return SetPosition(*partition, from, answer->leader_epoch);
    }
    if (from < answer->log_start && options_.reset != ResetPolicy::kNone) {
      return Skip(name, *partition, *answer);
    }
  }
  SetByPolicy(name, *partition, *answer);
}

// Continues at the log start offset, because the records at the position were deleted.
void Consumer::Skip(const TopicPartition& name, Partition& partition, const OffsetAnswer& bounds) {
  const Offset from = partition.reset_from;
  const int64_t count = bounds.log_start.value() - from.value();
  const absl::Status why = MakeError(
      v1::OFFSET_OUT_OF_RANGE,
      absl::StrCat(count, count == 1 ? " offset of " : " offsets of ", ToString(name),
                   ", starting at offset ", from.value(),
                   ", were deleted by retention or delete-records before the consumer read them; "
                   "it continues at the log start offset, ",
                   bounds.log_start.value()));
  LOG(WARNING) << why.message();
  partition.resetting = false;
  SetPosition(partition, bounds.log_start, bounds.leader_epoch);
  Report({ConsumerEvent::Kind::kSkipped, name, from, bounds.log_start, why});
}

void Consumer::SetByPolicy(const TopicPartition& name, Partition& partition,
                           const OffsetAnswer& answer) {
  const Offset from = partition.reset_from;
  const std::string bounds = absl::StrCat("the log holds offsets ", answer.log_start.value(),
                                          " to ", answer.log_end.value(), " (exclusive)");
  if (options_.reset == ResetPolicy::kNone) {
    const std::string what =
        from.value() < 0 ? "the consumer has no position"
                         : absl::StrCat("position ", from.value(), " is not valid any more (",
                                        std::string(partition.reset_reason.message()), ")");
    return Fail(
        name, partition,
        MakeError(v1::OFFSET_OUT_OF_RANGE,
                  absl::StrCat(ToString(name), ": ", what, ", and the reset policy is none; ",
                               bounds, "; choose an offset to continue at")));
  }
  partition.resetting = false;
  const Offset position = PositionOf(answer);
  ConsumerEvent event{ConsumerEvent::Kind::kReset, name, from, position, partition.reset_reason};
  const std::string what = absl::StrCat("the reset policy moved the position of ", ToString(name),
                                        " from ", from.value() < 0 ? "none" : ToString(from),
                                        " to ", position.value(), "; ", bounds);
  if (from.value() < 0) {
    LOG(INFO) << what;
  } else {
    LOG(WARNING) << what << ". Reason: " << Describe(event.status);
  }
  SetPosition(partition, position, answer.leader_epoch);
  Report(std::move(event));
}

// Removes the position. HandleLookupResult() sets a new one when the bounds of the log are known.
void Consumer::Reset(const TopicPartition& name, Partition& partition, const absl::Status& why) {
  VLOG(1) << ToString(name) << " lost its position: " << Describe(why);
  partition.reset_from =
      partition.state == Partition::State::kFetching ? partition.buffer.position() : Offset(-1);
  partition.reset_reason = why;
  partition.resetting = true;
  partition.state = Partition::State::kNeedsPosition;
  partition.buffer.Reset(Offset(0));
  partition.epoch.reset();
  partition.checking = false;
  partition.generation = ++last_generation_;
}

void Consumer::SetPosition(Partition& partition, Offset position, LeaderEpoch epoch) {
  partition.buffer.Reset(position);
  partition.epoch = epoch < LeaderEpoch(0) ? std::nullopt : std::optional(epoch);
  partition.checking = false;
  partition.state = Partition::State::kFetching;
  partition.generation = ++last_generation_;
  Wake();
}

void Consumer::Fail(const TopicPartition& name, Partition& partition, absl::Status why) {
  LOG(INFO) << "the consumer stopped reading " << ToString(name) << ": " << Describe(why);
  partition.state = Partition::State::kFailed;
  partition.failure = std::move(why);
  partition.generation = ++last_generation_;
  Wake();
}

void Consumer::Deny(Partition& partition, const absl::Status& denial) {
  partition.denial = denial;
  partition.not_before = executor_.clock().Now() + kDenialPause;
}

absl::Status Consumer::TakeDenial() {
  absl::Status denial;
  std::string topic;
  for (auto& [name, partition] : partitions_) {
    if (partition.denial.ok()) continue;
    if (denial.ok()) {
      denial = partition.denial;
      topic = name.topic;
    }
    if (name.topic == topic || partition.denial == denial) partition.denial = absl::OkStatus();
  }
  return denial;
}

void Consumer::Report(ConsumerEvent event) {
  if (options_.on_event) options_.on_event(event);
}

Consumer::Partition* Consumer::Find(const TopicPartition& name) {
  const auto found = partitions_.find(name);
  return found == partitions_.end() ? nullptr : &found->second;
}

const Consumer::Partition* Consumer::Find(const TopicPartition& name) const {
  const auto found = partitions_.find(name);
  return found == partitions_.end() ? nullptr : &found->second;
}

// --- Returning records

void Consumer::ServePoll() {
  if (!poll_) return;
  PollResult result = std::vector<PartitionRecords>();
  bool done = poll_->deadline <= executor_.clock().Now();
  for (auto& [name, partition] : partitions_) {
    if (!partition.failure) continue;
    result = *std::exchange(partition.failure, std::nullopt);
    done = true;
    break;
  }
  if (absl::Status denial = result.ok() ? TakeDenial() : absl::OkStatus(); !denial.ok()) {
    result = std::move(denial);
    done = true;
  }
  if (result.ok()) {
    result = TakeRecords(poll_->max_records);
    done = done || !result->empty();
  }
  if (!done) return;
  executor_.Cancel(poll_->timer);
  auto done_callback = std::move(poll_->done);
  poll_.reset();
  done_callback(std::move(result));
}

std::vector<PartitionRecords> Consumer::TakeRecords(size_t max_records) {
  std::vector<PartitionRecords> all;
  std::vector<TopicPartition> order;
  for (auto it = partitions_.lower_bound(first_to_poll_); it != partitions_.end(); ++it) {
    order.push_back(it->first);
  }
  for (auto it = partitions_.begin(); it != partitions_.lower_bound(first_to_poll_); ++it) {
    order.push_back(it->first);
  }
  std::vector<ConsumerEvent> events;
  for (const TopicPartition& name : order) {
    Partition& partition = *Find(name);
    const FetchBuffer& buffer = partition.buffer;
    const bool more = !buffer.empty() || buffer.fetch_offset() != buffer.position();
    if (partition.state != Partition::State::kFetching || partition.paused || !more) continue;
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
      Fail(name, partition,
           UnreadableError({name, unreadable->from, unreadable->to}, unreadable->why));
    }
    if (taken.records.empty()) continue;
    max_records -= taken.records.size();
    all.push_back(
        {name, std::move(taken.records), partition.buffer.position(), std::move(taken.keep)});
  }
  for (const auto& [endpoint, connection] : connections_) Throttle(*connection);
  for (ConsumerEvent& event : events) Report(std::move(event));
  return all;
}

void Consumer::ServePartitions() {
  const MonotonicTime now = executor_.clock().Now();
  for (auto it = asked_partitions_.begin(); it != asked_partitions_.end();) {
    metadata_.Watch(it->topic);
    const MetadataCache::Topic* topic = metadata_.Find(it->topic);
    const std::optional<Denial> denial = metadata_.DenialOf(it->topic);
    absl::StatusOr<std::vector<PartitionIndex>> answer = std::vector<PartitionIndex>();
    if (topic != nullptr && topic->status.ok()) {
      for (size_t i = 0; i < topic->partitions.size(); ++i) {
        answer->push_back(PartitionIndex(static_cast<int32_t>(i)));
      }
    } else if (denial && denial->asked_at >= it->asked_at) {
      answer = denial->error;
    } else if (!denial && topic != nullptr &&
               (!IsRetriable(topic->status) ||
                now >= it->asked_at + options_.unknown_topic_timeout)) {
      answer = topic->status;
    } else if (metadata_.no_endpoint_serves_metadata()) {
      // The bootstrap addresses do not belong to brokers, so a retry would fail in the same way.
      answer = metadata_.last_failure();
    } else if (now >= it->deadline) {
      const absl::Status& last = metadata_.last_failure();
      answer = MakeError(v1::REQUEST_TIMED_OUT,
                         absl::StrCat("no broker returned the partitions of topic \"", it->topic,
                                      "\" in time: ", std::string(last.message())));
    } else {
      metadata_.Refresh();
      ++it;
      continue;
    }
    auto done = std::move(it->done);
    it = asked_partitions_.erase(it);
    done(std::move(answer));
  }
}

void Consumer::ArmTimer() {
  const MonotonicTime now = executor_.clock().Now();
  MonotonicTime at = connections_.empty() ? MonotonicTime::Never() : silence_check_at_;
  for (const auto& [name, partition] : partitions_) {
    if (partition.not_before > now) at = std::min(at, partition.not_before);
    if (partition.replica.retry_at() > now) at = std::min(at, partition.replica.retry_at());
    const MetadataCache::Topic* topic = metadata_.Find(name.topic);
    if (topic == nullptr || !topic->unknown_since) continue;
    const MonotonicTime deleted = *topic->unknown_since + options_.unknown_topic_timeout;
    if (deleted > now) at = std::min(at, deleted);
  }
  for (const PendingPartitions& asked : asked_partitions_) at = std::min(at, asked.deadline);
  executor_.Cancel(timer_);
  if (at == MonotonicTime::Never()) return;
  timer_ = executor_.PostAt(at, lifetime_.Guard([this] { Wake(); }));
}

}  // namespace conclave::client
