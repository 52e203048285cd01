#include "client/producer/producer_core.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/data/record/record_view.h"

namespace conclave::client {
namespace {

PartitionQueue::Options QueueOptions(const ProducerOptions& options) {
  PartitionQueue::Options queue;
  queue.delivery_timeout = options.delivery_timeout;
  queue.delivery_timeout_name = options.delivery_timeout_name;
  queue.answered = options.acks != v1::ACKS_NONE;
  queue.idempotent = options.idempotent && queue.answered;
  queue.max_in_flight = options.max_in_flight;
  queue.retry_pause = options.retry_pause;
  queue.retry_pause_max = options.retry_pause_max;
  return queue;
}

RecordAccumulator::Options AccumulatorOptions(const ProducerOptions& options) {
  return {.buffer_bytes = options.buffer_bytes,
          .batches = {.batch_bytes = options.batch_bytes,
                      .codec = options.compression,
                      .linger = options.linger,
                      .delivery_timeout = options.delivery_timeout}};
}

// The number of full requests in flight that keep a broker busy: the one that it processes and the
// next one.
constexpr size_t kBusyRequests = 2;

// If a broker has not answered a request for this long, it may hang. The producer then checks
// whether another broker has become the leader.
constexpr Duration kSilence = Duration::Seconds(1);
// The cluster needs at most this long to replace a leader whose machine has died. During this time,
// the producer refreshes its metadata more often if a broker does not answer.
constexpr Duration kFailoverTime = Duration::Seconds(4);
constexpr Duration kFailoverCheckInterval = Duration::Milliseconds(50);

constexpr Duration kRaiseLimitsInterval = Duration::Seconds(10);

bool IsOfLeadership(v1::ErrorCode code) {
  switch (code) {
    case v1::NOT_LEADER_OR_FOLLOWER:
    case v1::LEADER_NOT_AVAILABLE:
    case v1::FENCED_LEADER_EPOCH:
    case v1::UNKNOWN_LEADER_EPOCH:
      return true;
    default:
      return false;
  }
}

}  // namespace

Producer::Core::Core(ProducerOptions options, Transport& transport, Executor& executor,
                     const Random& random)
    : options_(std::move(options)),
      transport_(transport),
      executor_(executor),
      random_(random.Fork("producer")),
      accumulator_(AccumulatorOptions(options_), random_, executor),
      metadata_({.bootstrap = options_.bootstrap}, transport, executor, random,
                [this] {
                  metadata_changed_ = may_be_denied_ = true;
                  Wake();
                }),
      identity_(metadata_, transport, executor, random,
                [this] {
                  may_be_denied_ = true;
                  recheck_at_ = executor_.clock().Now();
                  Wake();
                }),
      expire_at_(executor.clock().Now() + options_.delivery_timeout) {}

Producer::Core::~Core() {
  LOG_IF(WARNING, accumulator_.used() > 0)
      << "a producer was destroyed with " << accumulator_.used()
      << " bytes of records that may not be stored; call Close() and wait for it first";
  executor_.Cancel(timer_);
  executor_.Cancel(close_timer_);
}

absl::Status Producer::Core::Send(const ProducerRecord& record, DeliveryDone&& done) {
  const Clock& clock = executor_.clock();
  bool wake = false;
  const int64_t now_ms = record.timestamp_ms ? 0 : clock.WallNow().unix_millis();
  absl::Status status = accumulator_.Append(
      record, std::move(done), [&clock] { return clock.Now(); }, now_ms, wake);
  if (wake) {
    executor_.Post([weak = weak_from_this()] {
      if (const auto core = weak.lock()) core->Pump();
    });
  }
  return status;
}

void Producer::Core::Wake() {
  if (std::exchange(pump_posted_, true)) return;
  executor_.Post(lifetime_.Guard([this] {
    pump_posted_ = false;
    Pump();
  }));
}

void Producer::Core::Pump() {
  const MonotonicTime now = executor_.clock().Now();
  do {
    CollectNews();
  } while (Route(now));
  if (std::exchange(may_be_denied_, false)) FailDenied();
  if (!active_.empty() && options_.idempotent && options_.acks != v1::ACKS_NONE) {
    identity_.Ensure();
  }
  if (now >= expire_at_) Expire(now);
  if (now >= raise_limits_at_) {
    raise_limits_at_ =
        accumulator_.RaiseBatchLimits() ? now + kRaiseLimitsInterval : MonotonicTime::Never();
  }
  CheckSilentBrokers(now);
  RetryMoved(now);
  if (now >= recheck_at_) MakeAllReady();
  SendAll(now);
  NotifyCompleted();
  CheckFlushes();
  ArmTimer();
}

// --- Routing of records

void Producer::Core::CollectNews() {
  RecordAccumulator::News news = accumulator_.TakeNews();
  for (std::string& name : news.topics) {
    if (topics_.try_emplace(name).second) metadata_.Watch(name);
    waiting_.insert(std::move(name));
  }
  for (const LaneId lane : news.lanes) Activate(PartitionOf(lane));
}

bool Producer::Core::Route(MonotonicTime now) {
  const bool changed = std::exchange(metadata_changed_, false);
  bool routed = false;
  for (const auto& [name, lanes] : topics_) {
    const bool waits = waiting_.contains(name);
    if (!changed && !waits) continue;
    const MetadataCache::Topic* metadata = metadata_.Find(name);
    if (metadata != nullptr && metadata->status.ok() && !metadata->partitions.empty()) {
      routed = RouteTo(name, *metadata) || routed;
      // Records for a partition that is not in the metadata wait for the next refresh.
      if (waits) ServeUnknown(name, metadata, now);
    } else {
      accumulator_.ForgetPartitions(name);
      if (waits) ServeUnknown(name, metadata, now);
    }
  }
  if (changed) UpdateLeaders();
  return routed;
}

bool Producer::Core::RouteTo(const std::string& name, const MetadataCache::Topic& metadata) {
  const size_t count = metadata.partitions.size();
  std::vector<LaneId>& lanes = topics_[name];
  while (lanes.size() < count) {
    TopicPartition partition{name, PartitionIndex(static_cast<int32_t>(lanes.size()))};
    const Random random = random_.Fork(ToString(partition));
    lanes.push_back(accumulator_.AddLane());
    partitions_.push_back(std::make_unique<Partition>(lanes.back(), std::move(partition),
                                                      QueueOptions(options_), random));
  }
  std::vector<bool> has_leader(count);
  for (size_t i = 0; i < count; ++i) {
    has_leader[i] = metadata_.LeaderOf({name, PartitionIndex(static_cast<int32_t>(i))}).has_value();
  }
  auto routed = accumulator_.SetPartitions(
      name, {lanes.begin(), lanes.begin() + static_cast<std::ptrdiff_t>(count)},
      std::move(has_leader), metadata_.refreshed_at());
  for (RecordAccumulator::Waiting& one : routed.misdirected) {
    const PartitionIndex index = one.record.partition.value_or(PartitionIndex(-1));
    FailRecord(std::move(one), index,
               MakeError(v1::INVALID_PARTITIONS, "topic \"", name, "\" has ", count,
                         " partitions, numbered from 0; there is no partition ", index.value()));
  }
  return routed.any;
}

void Producer::Core::ServeUnknown(const std::string& name, const MetadataCache::Topic* metadata,
                                  MonotonicTime now) {
  const auto oldest = accumulator_.OldestWaiting(name);
  if (!oldest) {
    waiting_.erase(name);
    return;
  }
  if (const auto denial = metadata_.DenialOf(name)) {
    FailWaiting(name, denial->asked_at, denial->error);
    if (accumulator_.OldestWaiting(name)) metadata_.Refresh();
  } else if (metadata != nullptr && metadata->status.ok()) {
    // A topic without partitions is still being created.
    metadata_.Refresh();
  } else if (metadata != nullptr) {
    const bool passes = IsRetriable(metadata->status);
    const bool final =
        !passes || (metadata->unknown_since &&
                    now >= *metadata->unknown_since + options_.unknown_topic_timeout);
    // The oldest record must also have waited for the timeout. Answers from before that record do
    // not show whether the topic exists now.
    const bool fresh = !passes || now >= *oldest + options_.unknown_topic_timeout;
    if (final && fresh) {
      return FailWaiting(name, MonotonicTime::Never(), metadata->status);
    }
    metadata_.Refresh();
  }
  if (*oldest + options_.delivery_timeout <= now) {
    const absl::Status& last = metadata_.last_failure();
    FailWaiting(name, now - options_.delivery_timeout,
                MakeError(v1::LEADER_NOT_AVAILABLE, "no broker returned the metadata of topic \"",
                          name, "\" within ", options_.delivery_timeout.milliseconds(), " ms (",
                          options_.delivery_timeout_name, "): ",
                          last.ok() ? "the topic does not exist" : std::string(last.message())));
  }
}

void Producer::Core::FailWaiting(const std::string& name, MonotonicTime sent_until,
                                 const absl::Status& why) {
  for (RecordAccumulator::Waiting& one : accumulator_.TakeWaiting(name, sent_until)) {
    FailRecord(std::move(one), PartitionIndex(-1), why);
  }
}

void Producer::Core::FailRecord(RecordAccumulator::Waiting waiting, PartitionIndex partition,
                                const absl::Status& why) {
  auto batch = std::make_shared<ProduceBatch>(Compression::kNone, waiting.sent_at, waiting.sent_at);
  batch->Add(ViewOf(waiting.record, 0), waiting.bytes, std::move(waiting.done));
  batch->result = why;
  completed_.push_back({{waiting.record.topic, partition}, std::move(batch)});
}

Producer::Core::Partition& Producer::Core::PartitionOf(const TopicPartition& name) {
  return PartitionOf(topics_.at(name.topic).at(static_cast<size_t>(name.partition.value())));
}

void Producer::Core::UpdateLeaders() {
  ready_.clear();
  for (const auto& partition : partitions_) {
    partition->ready = false;
    partition->leader = metadata_.LeaderOf(partition->name());
    const MetadataCache::Topic* metadata = metadata_.Find(partition->name().topic);
    if (metadata != nullptr) partition->topic_id = metadata->id;
  }
  MakeAllReady();
}

// --- Sending

void Producer::Core::Activate(Partition& partition) {
  active_.insert(partition.lane);
  MakeReady(partition);
}

void Producer::Core::MakeReady(Partition& partition) {
  if (partition.ready) return;
  if (IsIdle(partition)) {
    active_.erase(partition.lane);
    return;
  }
  if (!partition.leader) return metadata_.Refresh();
  partition.ready = true;
  ready_[partition.leader->broker].push_back(&partition);
}

void Producer::Core::MakeAllReady() {
  recheck_at_ = MonotonicTime::Never();
  // MakeReady() may remove the current element.
  for (auto it = active_.begin(); it != active_.end();) MakeReady(PartitionOf(*it++));
}

bool Producer::Core::IsIdle(const Partition& partition) const {
  return partition.queue.empty() && !accumulator_.Deadline(partition.lane);
}

void Producer::Core::Park(Partition& partition, MonotonicTime now,
                          std::optional<MonotonicTime> ready_at) {
  PartitionQueue& queue = partition.queue;
  if (queue.NeedsNewIdentity(identity_.current())) {
    if (transactional_id_.empty()) {
      identity_.Replace(identity_.current());
    } else {
      // The epoch cannot change within a transaction, so the transaction must fail.
      queue.FailWaiting(MonotonicTime::Never(), queue.WhyBlocked());
      CollectCompleted(partition);
    }
  }
  if (IsIdle(partition)) {
    active_.erase(partition.lane);
    return;
  }
  if (ready_at && *ready_at > now) recheck_at_ = std::min(recheck_at_, *ready_at);
  if (queue.retry_at() > now) recheck_at_ = std::min(recheck_at_, queue.retry_at());
}

void Producer::Core::SendAll(MonotonicTime now) {
  if (close_done_ && closing_ > 0) return;
  for (auto& [broker, ready] : ready_) {
    while (SendRequest(ready, now)) {
    }
  }
}

bool Producer::Core::SendRequest(std::deque<Partition*>& ready, MonotonicTime now) {
  if (ready.empty()) return false;
  ProduceConnection& connection = ConnectionTo(*ready.front()->leader);
  if (!connection.HasRoom()) return false;
  // A busy broker gets only full batches. Other batches gain more from waiting here for records,
  // because every batch costs a broker and its followers about the same, however small it is.
  const bool full_only =
      connection.bytes_in_flight() >= kBusyRequests * options_.request_bytes && !hurry();
  std::vector<ProduceConnection::Item> items;
  size_t bytes = 0;
  // Takes at most one batch per partition, so that every partition gets its share.
  for (size_t left = ready.size(); left > 0 && bytes < options_.request_bytes; --left) {
    Partition& partition = *ready.front();
    if (full_only && !accumulator_.HasFull(partition.lane)) break;
    ready.pop_front();
    std::optional<MonotonicTime> ready_at;
    auto batch = partition.queue.Next(now, identity_.current(), [&] {
      RecordAccumulator::Taken taken = accumulator_.Take(partition.lane, now, hurry());
      ready_at = taken.ready_at;
      return std::move(taken.batch);
    });
    CollectCompleted(partition);
    if (batch == nullptr) {
      partition.ready = false;
      Park(partition, now, ready_at);
      continue;
    }
    bytes += batch->encoded_bytes();
    items.push_back({partition.name(), partition.topic_id, std::move(batch)});
    ready.push_back(&partition);
  }
  if (items.empty()) return false;
  connection.Send(std::move(items));
  return true;
}

// --- Results

absl::Status Producer::Core::Obstacle(const TopicPartition& partition) const {
  const MetadataCache::Topic* topic = metadata_.Find(partition.topic);
  if (topic != nullptr && !topic->status.ok()) return topic->status;
  if (!metadata_.LeaderOf(partition)) {
    return MakeError(v1::LEADER_NOT_AVAILABLE,
                     "the partition has no leader; 'conclave topic describe' shows why");
  }
  if (options_.idempotent && !identity_.current().valid()) {
    const absl::Status& why = identity_.last_failure();
    return MakeError(v1::NOT_READY,
                     "no broker assigned a producer id, which an idempotent producer "
                     "needs and the controllers issue",
                     why.ok() ? "" : absl::StrCat(": ", std::string(why.message())));
  }
  return metadata_.last_failure();
}

void Producer::Core::CollectCompleted(Partition& partition) {
  for (auto& batch : partition.queue.TakeCompleted()) {
    completed_.push_back({partition.name(), std::move(batch)});
  }
}

std::optional<Denial> Producer::Core::DenialOf(const Partition& partition) const {
  if (!partition.leader || failed_.contains(partition.lane)) {
    if (auto denial = metadata_.DenialOf(partition.name().topic)) return denial;
  }
  const ProducerIdentity& identity = identity_.current();
  if (identity.valid() && !partition.queue.NeedsNewIdentity(identity)) return std::nullopt;
  return identity_.denial();
}

void Producer::Core::FailDenied() {
  for (auto it = active_.begin(); it != active_.end();) {
    Partition& partition = PartitionOf(*it++);
    const std::optional<Denial> denial = DenialOf(partition);
    if (!denial) continue;
    // The deadline of a batch shows whether it is older than the denied request.
    const MonotonicTime deadline = denial->asked_at + options_.delivery_timeout;
    partition.queue.FailWaiting(deadline, denial->error);
    CollectCompleted(partition);
    while (partition.queue.empty()) {
      auto unsent = accumulator_.TakeExpired(partition.lane, deadline);
      if (unsent == nullptr) break;
      unsent->result = denial->error;
      completed_.push_back({partition.name(), std::move(unsent)});
    }
    MakeReady(partition);
  }
}

void Producer::Core::Expire(MonotonicTime now) {
  expire_at_ = now + options_.delivery_timeout;
  const auto consider = [this](std::optional<MonotonicTime> at) {
    if (at) expire_at_ = std::min(expire_at_, *at);
  };
  for (auto it = active_.begin(); it != active_.end();) {
    const LaneId lane = *it++;
    Partition& partition = PartitionOf(lane);
    const absl::Status obstacle = Obstacle(partition.name());
    partition.queue.Expire(now, obstacle);
    while (auto unsent = accumulator_.TakeExpired(lane, now)) {
      partition.queue.ExpireUnsent(std::move(unsent), obstacle);
    }
    CollectCompleted(partition);
    MakeReady(partition);
    consider(partition.queue.Deadline());
    consider(accumulator_.Deadline(lane));
  }
  for (const std::string& name : waiting_) {
    const auto oldest = accumulator_.OldestWaiting(name);
    if (oldest) consider(*oldest + options_.delivery_timeout);
  }
}

ProduceConnection& Producer::Core::ConnectionTo(const MetadataCache::Leader& leader) {
  std::unique_ptr<ProduceConnection>& connection = connections_[leader.broker];
  // If the broker's address has changed, an old connection with requests in flight is kept until it
  // breaks or the requests are answered.
  if (connection == nullptr || (connection->endpoint() != leader.endpoint && connection->idle())) {
    connection = std::make_unique<ProduceConnection>(
        ProduceConnection::Options{leader.endpoint, leader.broker, options_.acks,
                                   options_.request_timeout, options_.max_in_flight,
                                   transactional_id_},
        transport_, executor_, random_.Fork(leader.endpoint),
        static_cast<ProduceConnection::Owner&>(*this));
  }
  return *connection;
}

void Producer::Core::OnAnswer(const ProduceConnection& from, const ProduceConnection::Item& item,
                              const v1::ProducePartitionResult& result) {
  // No earlier attempt can have stored this batch, so the log has other records with its sequence
  // numbers. Below feature level 6, this happens after a topic was undeleted under another name.
  if (result.duplicate() && !item.batch->uncertain) {
    return Failed(from, item,
                  MakeError(v1::OUT_OF_ORDER_SEQUENCE_NUMBER,
                            "earlier records of this producer have the same sequence numbers"),
                  /*unknown=*/false, /*may_have_moved=*/false);
  }
  const v1::ErrorCode code = result.error().code();
  if (code == v1::NONE || code == v1::DUPLICATE_SEQUENCE_NUMBER) {
    last_failure_ = absl::OkStatus();
    Partition& partition = PartitionOf(item.partition);
    failed_.erase(partition.lane);
    item.batch->duplicate = result.duplicate();
    if (result.has_log_append_time_ms()) {
      item.batch->log_append_time_ms = result.log_append_time_ms();
    }
    partition.queue.Succeeded(*item.batch, Offset(result.base_offset()));
    CollectCompleted(partition);
    MakeReady(partition);
    return;
  }
  if (Partition& partition = PartitionOf(item.partition);
      partition.queue.RecordsRefused(*item.batch, result)) {
    CollectCompleted(partition);
    return MakeReady(partition);
  }
  Failed(from, item, StatusFromError(result.error()), !HasNoEffect(code), IsOfLeadership(code));
}

void Producer::Core::OnLost(const ProduceConnection& from, const ProduceConnection::Item& item,
                            const absl::Status& status, bool unknown) {
  Failed(from, item, status, unknown, /*may_have_moved=*/true);
}

void Producer::Core::Failed(const ProduceConnection& from, const ProduceConnection::Item& item,
                            const absl::Status& status, bool unknown, bool may_have_moved) {
  last_failure_ = status;
  Partition& partition = PartitionOf(item.partition);
  if (may_have_moved) metadata_.Failed(from.endpoint());
  bool moved = metadata_.Learn(item.partition, ErrorFromStatus(status).hint());
  if (!moved) {
    // The new leader may be known already, from a refresh or from the error of another partition.
    const auto leader = metadata_.LeaderOf(item.partition);
    moved = leader && leader->endpoint != from.endpoint();
    if (may_have_moved) failed_.try_emplace(partition.lane, leader);
    if (IsRetriable(status)) metadata_.Refresh();
  }
  // PartitionQueue splits this batch and sends it again. The topic's next batches are made smaller.
  if (ErrorCodeOf(status) == v1::MESSAGE_TOO_LARGE && item.batch->count() > 1) {
    accumulator_.LimitBatches(item.partition.topic, item.batch->uncompressed_bytes() / 2);
    raise_limits_at_ = executor_.clock().Now() + kRaiseLimitsInterval;
  }
  partition.queue.Failed(*item.batch, status, unknown, moved, executor_.clock().Now());
  CollectCompleted(partition);
  MakeReady(partition);
  Wake();
}

void Producer::Core::RetryMoved(MonotonicTime now) {
  std::erase_if(failed_, [&](const auto& failed) {
    const auto& [lane, before] = failed;
    if (!active_.contains(lane)) return true;  // Nothing waits for a retry.
    Partition& partition = PartitionOf(lane);
    const auto& leader = partition.leader;
    if (!leader || (before && before->epoch == leader->epoch)) return false;
    partition.queue.LeaderMoved(now);
    MakeReady(partition);
    return true;
  });
  if (!failed_.empty()) metadata_.Refresh();
}

void Producer::Core::CheckSilentBrokers(MonotonicTime now) {
  if (now < silence_check_at_) return;
  silence_check_at_ = now + kSilence;
  for (const auto& [broker, connection] : connections_) {
    if (!connection->idle() && now < connection->SilentSince() + kFailoverTime) {
      const MonotonicTime next =
          std::max(connection->SilentSince() + kSilence, now + kFailoverCheckInterval);
      silence_check_at_ = std::min(silence_check_at_, next);
    }
    const auto& items = connection->UnansweredSince(now - kSilence);
    if (items.empty()) continue;
    // The broker may hang, or it may only wait for slow replicas. The metadata shows the
    // difference: if the broker hangs, another broker becomes the leader.
    metadata_.Failed(connection->endpoint());
    metadata_.Refresh();
    const bool deposed =
        std::any_of(items.begin(), items.end(), [&, id = broker](const auto& item) {
          const auto leader = metadata_.LeaderOf(item.partition);
          return leader && leader->broker != id;
        });
    if (deposed) connection->GiveUp();
  }
}

void Producer::Core::NotifyCompleted() {
  const auto completed = std::exchange(completed_, {});
  for (const Completed& one : completed) {
    ProduceBatch& batch = *one.batch;
    accumulator_.Free(batch.buffer_bytes());
    batch.Complete(one.partition, *batch.result, batch.base_offset);
  }
}

void Producer::Core::Flush(absl::AnyInvocable<void()> done) {
  flushes_.push_back({accumulator_.NextGeneration(), std::move(done)});
  recheck_at_ = executor_.clock().Now();
  Wake();
}

uint64_t Producer::Core::OldestGeneration() const {
  uint64_t oldest = accumulator_.OldestGeneration().value_or(UINT64_MAX);
  for (const LaneId lane : active_) {
    const auto sent = partitions_[lane.value()]->queue.OldestGeneration();
    if (sent) oldest = std::min(oldest, *sent);
  }
  return oldest;
}

void Producer::Core::CheckFlushes() {
  while (!flushes_.empty() && OldestGeneration() > flushes_.front().generation) {
    auto done = std::move(flushes_.front().done);
    flushes_.pop_front();
    done();
  }
}

void Producer::Core::Close(Duration timeout, absl::AnyInvocable<void()> done) {
  if (closed_) {
    if (!close_done_) return done();
    close_done_ = [first = std::move(close_done_), second = std::move(done)]() mutable {
      first();
      second();
    };
    return;
  }
  closed_ = true;
  accumulator_.Close();
  close_done_ = std::move(done);
  close_timer_ = executor_.PostAfter(timeout, lifetime_.Guard([this] { Abort(); }));
  Flush([this] { CloseConnections(); });
}

void Producer::Core::Abort() {
  std::string message = "the producer was closed before the records were completed";
  if (!last_failure_.ok()) {
    absl::StrAppend(&message, "; the last failure: ", Describe(last_failure_));
  } else if (!metadata_.last_failure().ok()) {
    absl::StrAppend(&message, "; the last failure: ", Describe(metadata_.last_failure()));
  }
  Discard(MakeError(v1::NOT_READY, std::move(message)));
  if (close_done_) std::exchange(close_done_, nullptr)();
}

void Producer::Core::Discard(const absl::Status& why) {
  connections_.clear();
  CollectNews();
  for (const auto& [name, lanes] : topics_) FailWaiting(name, MonotonicTime::Never(), why);
  for (const auto& partition : partitions_) {
    partition->queue.Abort(why);
    CollectCompleted(*partition);
    while (auto unsent = accumulator_.Take(partition->lane, MonotonicTime(), true).batch) {
      unsent->result = why;
      completed_.push_back({partition->name(), std::move(unsent)});
    }
    partition->ready = false;
  }
  active_.clear();
  ready_.clear();
  NotifyCompleted();
  CheckFlushes();
}

void Producer::Core::CloseConnections() {
  if (!close_done_) return;
  closing_ = 1;
  const auto closed = [this] {
    if (--closing_ > 0 || !close_done_) return;
    executor_.Cancel(close_timer_);
    auto done = std::move(close_done_);
    close_done_ = nullptr;
    done();
  };
  for (auto& [broker, connection] : connections_) {
    ++closing_;
    connection->Finish(closed);
  }
  // The callback must not run inside Pump(), which may have called this method.
  executor_.Post(lifetime_.Guard(closed));
}

void Producer::Core::ArmTimer() {
  if (active_.empty() && waiting_.empty()) return;
  const MonotonicTime at = std::min({recheck_at_, expire_at_, silence_check_at_});
  // An early timer only causes an additional check.
  if (at >= timer_at_) return;
  executor_.Cancel(timer_);
  timer_at_ = at;
  timer_ = executor_.PostAt(at, lifetime_.Guard([this] {
    timer_at_ = MonotonicTime::Never();
    Pump();
  }));
}

}  // namespace conclave::client
