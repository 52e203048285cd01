#include "broker/server/services/produce_call.h"

#include <algorithm>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/topic_name.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/record_conversion.h"
#include "common/data/record/refused_records.h"

namespace conclave::broker {

namespace {

constexpr int32_t kDefaultProduceTimeoutMs = 30000;
// Limits how long the broker checks the batches of one request. All other partitions wait during
// that time, and a tiny compressed batch can expand to 256 MiB.
constexpr Duration kMaxCheckTime = Duration::Milliseconds(500);
// Limits the list of refused records in one response. Further batches get only an error.
constexpr int32_t kMaxInspectedRecords = 100'000;

bool IsCompressedBatch(const Buffer& batch) {
  const auto header = ParseBatchHeader(batch, 0);
  return header && header->compression() != Compression::kNone;
}

absl::Status NotLeaderAnyMore() {
  return MakeError(v1::NOT_LEADER_OR_FOLLOWER,
                   "this broker is not the leader of the partition any more");
}

absl::Status UnknownProducer(const Replica& replica, const BatchHeader& header) {
  return MakeError(v1::UNKNOWN_PRODUCER_ID, replica.name(), " does not know producer ",
                   header.producer_id.value(), ", whose batch starts at sequence ",
                   header.base_sequence,
                   " instead of 0. Send the earlier batches first, or begin a new epoch with "
                   "InitProducerId");
}

// An earlier batch may have failed its verification. This one must not overtake it (KAFKA-14904).
absl::Status MissingFirstBatch(const Replica& replica, const BatchHeader& header) {
  return MakeError(v1::OUT_OF_ORDER_SEQUENCE_NUMBER,
                   std::string(UnknownProducer(replica, header).message()));
}

// A producer may take an undeleted topic for a new one, and use its sequence numbers again. Returns
// an error unless the batch at `original` is known to be newer than the undelete.
absl::Status CheckDuplicate(const Replica& replica, Offset original,
                            std::optional<LeaderEpoch> undelete_epoch) {
  const LeaderEpoch epoch = replica.log().epochs().EpochOf(original).value_or(LeaderEpoch(-1));
  if (!undelete_epoch || epoch >= *undelete_epoch) return absl::OkStatus();
  return MakeError(v1::OUT_OF_ORDER_SEQUENCE_NUMBER,
                   replica.name() +
                       ": the producer has used these sequence numbers before the topic was "
                       "undeleted. Begin a new epoch with InitProducerId, or restart the producer");
}

// The permission is checked for the transactional id, so the producer id must belong to that.
// Otherwise a user could write into the transaction of another.
bool ContinuesTransaction(const Replica& replica, const BatchHeader& header,
                          const std::string& transactional_id, const TransactionVerifier& queue) {
  const auto* open = replica.log().transactions().FindOpen(header.producer_id);
  return open != nullptr && open->epoch == header.producer_epoch &&
         queue.IsOwner(transactional_id, header.producer_id);
}

ProduceLimits LimitsOf(const Replica& replica, WallTime now) {
  const TopicConfig& config = replica.config();
  return {.max_batch_bytes = static_cast<size_t>(config.max_message_bytes),
          .now = now,
          .timestamp_after_max = config.timestamp_after_max,
          .timestamp_before_max = config.timestamp_before_max,
          .log_append_time = config.log_append_time,
          .requires_keys = config.compaction.has_value(),
          .topic = replica.topic()};
}

absl::Status SetSequence(const v1::ProducerSequence& sequence, BatchBuilder& builder) {
  if (sequence.producer_id() < 0 || sequence.producer_epoch() < 0 ||
      sequence.producer_epoch() > INT16_MAX) {
    return MakeError(
        v1::INVALID_REQUEST,
        "`sequence` has an impossible producer id or epoch; use the values from InitProducerId");
  }
  // The sequence numbers of a batch have 31 bits, and wrap around to 0 (KIP-98).
  builder.SetProducer(ProducerId(sequence.producer_id()),
                      ProducerEpoch(static_cast<int16_t>(sequence.producer_epoch())),
                      static_cast<int32_t>(sequence.first_sequence() & INT32_MAX));
  return absl::OkStatus();
}

absl::StatusOr<Buffer> BatchOf(const v1::ProducePartition& partition, Buffer batch,
                               bool is_transactional, WallTime now) {
  if (!batch.empty() && (partition.records_size() > 0 || partition.has_sequence())) {
    return MakeError(v1::INVALID_REQUEST,
                     "the request has a batch and records or a sequence for one partition; send "
                     "only one of them");
  }
  if (!batch.empty()) return batch;
  BatchBuilder builder;
  if (partition.has_sequence()) {
    RETURN_IF_ERROR(SetSequence(partition.sequence(), builder));
    if (is_transactional) builder.SetTransactional();
  } else if (is_transactional && partition.records_size() > 0) {
    return MakeError(v1::INVALID_REQUEST, "the records of a transaction need `sequence`");
  }
  return BatchFromRecords(partition.records(), now, builder);
}

}  // namespace

size_t ProduceCall::Start(const Context& context, produce_methods::ProduceRequest request,
                          Permissions& permissions, Answer answer, std::string user) {
  const auto call = std::make_shared<ProduceCall>(context, std::move(request), std::move(answer));
  call->user_ = std::move(user);
  call->Run(permissions);
  return call->unappended_bytes_;
}

ProduceCall::ProduceCall(const Context& context, produce_methods::ProduceRequest request,
                         Answer answer)
    : context_(context),
      request_(std::move(request.message)),
      batches_(std::move(request.payloads)),
      answer_(std::move(answer)) {
  response_.set_correlation_id(request_.correlation_id());
}

void ProduceCall::Run(Permissions& permissions) {
  waits_.resize(static_cast<size_t>(request_.partitions_size()));
  for (const v1::ProducePartition& partition : request_.partitions()) {
    v1::ProducePartitionResult* result = response_.add_partitions();
    result->set_topic(partition.topic());
    result->set_topic_id(partition.topic_id());
    result->set_partition(partition.partition());
    result->set_base_offset(-1);
    const int index = response_.partitions_size() - 1;
    waits_[static_cast<size_t>(index)].is_strict =
        request_.strict_first_sequence() || partition.strict_first_sequence();
    if (absl::Status status = ProduceOne(partition, index, permissions); !status.ok()) {
      *response_.mutable_partitions(index)->mutable_error() = ErrorFromStatus(status);
    }
  }
  request_.mutable_partitions()->Clear();
  batches_.clear();
  if (--waiting_ == 0) return Finish();
  const int32_t timeout = TimeoutMs();
  timer_ =
      context_.executor.PostAfter(Duration::Milliseconds(timeout),
                                  [self = shared_from_this(), timeout] { self->TimeOut(timeout); });
}

absl::Status ProduceCall::ProduceOne(const v1::ProducePartition& partition, int index,
                                     Permissions& permissions) {
  v1::ProducePartitionResult& result = *response_.mutable_partitions(index);
  ASSIGN_OR_RETURN(const auto leader, context_.find_leader({partition.topic(), partition.topic_id(),
                                                            partition.partition()},
                                                           permissions));
  Replica& replica = *leader;
  RETURN_IF_ERROR(CheckTopicAndAcks(replica));
  result.set_log_start_offset(replica.reader().start().value());
  const WallTime now = context_.executor.clock().WallNow();
  ASSIGN_OR_RETURN(const auto batch,
                   BatchOf(partition, std::move(batches_[static_cast<size_t>(index)]),
                           !request_.transactional_id().empty(), now));
  const ProduceLimits limits = LimitsOf(replica, now);
  const auto checked = CheckInTime(batch, limits);
  if (checked.ok() && checked->header.is_transactional())
    RETURN_IF_ERROR(CheckTransactionalRequest(permissions));
  if (checked.ok()) return Accept(replica, *checked, index);
  if (ErrorCodeOf(checked.status()) == v1::OVERLOADED) return checked.status();
  const MonotonicTime start = context_.executor.clock().Now();
  const absl::Status status = HandleRefusedBatch(replica, batch, limits, checked.status(), index);
  CountCheckTime(batch, start);
  return status;
}

absl::Status ProduceCall::HandleRefusedBatch(Replica& replica, const Buffer& batch,
                                             const ProduceLimits& limits, absl::Status status,
                                             int index) {
  v1::ProducePartitionResult& result = *response_.mutable_partitions(index);
  const auto header = ParseBatchHeader(batch, 0);
  if (!header || header->count < 0 || header->count > kMaxInspectedRecords - inspected_records_)
    return status;
  inspected_records_ += header->count;
  AddRefusedRecords(batch, limits, status, result);
  if (request_.acks() != v1::ACKS_NONE) return status;

  // This producer waits for no answer, so it cannot send the good records again.
  for (const Buffer& part : AcceptableBatches(batch, limits.max_batch_bytes, status, result)) {
    const auto good = CheckProduced(part, limits);
    status = good.ok() ? Accept(replica, *good, index) : good.status();
    if (!status.ok() || result.has_error()) break;
  }
  return status;
}

absl::StatusOr<ProducedBatch> ProduceCall::CheckInTime(const Buffer& batch,
                                                       const ProduceLimits& limits) {
  // The longest check does not count, because the whole process may have been paused during it.
  if (check_time_ - longest_check_ > kMaxCheckTime) {
    return MakeError(v1::OVERLOADED,
                     "the other batches of this request took too long to decompress, so this one "
                     "was not stored. Send it again in a smaller request");
  }
  const MonotonicTime start = context_.executor.clock().Now();
  if (IsCompressedBatch(batch)) RETURN_IF_ERROR(context_.decompressions->Admit(user_, start));
  auto checked = CheckProduced(batch, limits);
  CountCheckTime(batch, start);
  return checked;
}

void ProduceCall::CountCheckTime(const Buffer& batch, MonotonicTime start) {
  const Duration took = context_.executor.clock().Now() - start;
  if (IsCompressedBatch(batch))
    context_.decompressions->Charge(user_, batch.size(), took, start + took);
  check_time_ = check_time_ + took;
  longest_check_ = std::max(longest_check_, took);
}

absl::Status ProduceCall::CheckTransactionalRequest(Permissions& permissions) const {
  const std::string& id = request_.transactional_id();
  if (id.empty()) {
    return MakeError(v1::TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                     "the batch is transactional, but the request names no transactional id");
  }
  RETURN_IF_ERROR(
      permissions.Check(v1::ACL_OPERATION_WRITE, v1::RESOURCE_TYPE_TRANSACTIONAL_ID, id));
  if (request_.acks() != v1::ACKS_ALL)
    return MakeError(v1::INVALID_REQUIRED_ACKS, "a transaction needs acks=all");
  return absl::OkStatus();
}

absl::Status ProduceCall::Accept(Replica& replica, const ProducedBatch& batch, int index) {
  RecompressionQueue* const queue = context_.recompressions;
  if (queue == nullptr || !queue->IsNeeded(replica.id(), batch.header, replica.config())) {
    return batch.header.is_transactional() ? StoreInTransaction(replica, batch, index)
                                           : Store(replica, batch, index);
  }
  // In a longer queue, requests would time out just as the compressor has converted their batches.
  if (request_.acks() != v1::ACKS_NONE &&
      queue->WaitingTimeOf(replica.id()) > Duration::Milliseconds(TimeoutMs()) / 4) {
    return MakeError(v1::OVERLOADED,
                     replica.name() +
                         ": too many records wait until the leader has converted them to the "
                         "topic's compression.type. These records were not stored. Send them "
                         "again, and use that codec in the producer");
  }
  ++waiting_;
  unappended_bytes_ += batch.bytes.size();
  Wait& wait = waits_[static_cast<size_t>(index)];
  wait.id = replica.id();
  wait.recompressing.push_back(
      queue->Add(user_, replica.id(), batch, replica.config(),
                 std::bind_front(&ProduceCall::Recompressed, shared_from_this(), index)));
  return absl::OkStatus();
}

void ProduceCall::Recompressed(int index, const absl::StatusOr<ProducedBatch>& batch) {
  // The request has timed out.
  if (answer_ == nullptr) return;
  Wait& wait = waits_[static_cast<size_t>(index)];
  wait.recompressing.erase(wait.recompressing.begin());
  absl::Status status = batch.status();
  const ReplicaHandle replica = context_.find_replica(wait.id);
  if (!replica || replica->leader() == nullptr) {
    status = NotLeaderAnyMore();
  } else if (batch.ok()) {
    status = batch->header.is_transactional() ? StoreInTransaction(*replica, *batch, index)
                                              : Store(*replica, *batch, index);
  }
  if (!status.ok()) *response_.mutable_partitions(index)->mutable_error() = ErrorFromStatus(status);
  if (--waiting_ == 0) Finish();
}

absl::Status ProduceCall::StoreInTransaction(Replica& replica, const ProducedBatch& batch,
                                             int index) {
  const std::string& id = request_.transactional_id();
  // A batch that is refused or is a duplicate is not appended, so it needs no verification.
  using Kind = log::SequenceCheck::Kind;
  const Kind kind = replica.log().Classify(batch.header).kind;
  const bool is_new =
      kind == Kind::kNew || (kind == Kind::kUnknownProducer && request_.partitions_are_added());
  TransactionVerifier& queue = *context_.verifications;
  if ((!is_new || ContinuesTransaction(replica, batch.header, id, queue)) &&
      !queue.Has(id, batch.header.producer_id, replica.id())) {
    return Store(replica, batch, index);
  }
  RETURN_IF_ERROR(queue.Add(
      user_, id,
      {replica.id(), batch.header, !request_.partitions_are_added(),
       [self = shared_from_this(), index](const auto& result) { self->Verified(index, result); }}));
  ++waiting_;
  unappended_bytes_ += batch.bytes.size();
  Wait& wait = waits_[static_cast<size_t>(index)];
  wait.id = replica.id();
  wait.unappended.push_back(batch);
  return absl::OkStatus();
}

void ProduceCall::Verified(int index, const TransactionVerifier::Result& result) {
  // The request has timed out.
  if (answer_ == nullptr) return;
  Wait& wait = waits_[static_cast<size_t>(index)];
  const ProducedBatch batch = std::exchange(wait.unappended, {}).front();
  absl::Status status = result.status();
  const ReplicaHandle replica = context_.find_replica(wait.id);
  if (!replica || replica->leader() == nullptr) {
    status = NotLeaderAnyMore();
  } else if (result.ok()) {
    wait.transaction_number = result->transaction_number();
    status = Store(*replica, batch, index);
  }
  if (!status.ok()) *response_.mutable_partitions(index)->mutable_error() = ErrorFromStatus(status);
  if (--waiting_ == 0) Finish();
}

// The marker may have arrived while the batch was waiting (KAFKA-14884).
absl::Status ProduceCall::CheckTransaction(const Replica& replica, const BatchHeader& header,
                                           int index) const {
  const std::optional<int32_t> number = waits_[static_cast<size_t>(index)].transaction_number;
  if (number
          ? !replica.log().producers().HasEnded(header.producer_id, header.producer_epoch, *number)
          : ContinuesTransaction(replica, header, request_.transactional_id(),
                                 *context_.verifications)) {
    return absl::OkStatus();
  }
  return MakeError(
      v1::COORDINATOR_NOT_AVAILABLE, replica.name(), ": a transaction of producer ",
      header.producer_id.value(),
      " has ended while these records were waiting. They were not stored. Send them again");
}

absl::Status ProduceCall::Store(Replica& replica, const ProducedBatch& batch, int index) {
  // A producer with acks=0 would not learn of a refusal. Its stream stops reading instead.
  if (request_.acks() != v1::ACKS_NONE &&
      replica.appender().waiting().bytes() >= WaitingAppends::kMaxBytes) {
    return MakeError(v1::OVERLOADED, replica.name() +
                                         ": too many records wait for the disk of the leader. "
                                         "These records were not stored. Send them again");
  }
  ++waiting_;
  Wait& wait = waits_[static_cast<size_t>(index)];
  wait.id = replica.id();
  wait.unappended.push_back(batch);
  const auto self = shared_from_this();
  if (replica.appender().AppendAndAwait(batch.header, request_.acks(),
                                        std::bind_front(&ProduceCall::Prepare, self, index),
                                        std::bind_front(&ProduceCall::Appended, self, index),
                                        std::bind_front(&ProduceCall::Completed, self, index))) {
    unappended_bytes_ += batch.bytes.size();
  }
  return absl::OkStatus();
}

absl::StatusOr<PreparedAppend> ProduceCall::Prepare(int index, const Replica& replica) {
  // The request has timed out, and its response says that the records were not stored.
  if (answer_ == nullptr) return absl::CancelledError();
  ProducedBatch& batch = waits_[static_cast<size_t>(index)].unappended.front();
  const log::SequenceCheck known = replica.log().Classify(batch.header);
  if (!known.status.ok()) return known.status;
  if (known.kind == log::SequenceCheck::Kind::kUnknownProducer &&
      waits_[static_cast<size_t>(index)].is_strict) {
    return UnknownProducer(replica, batch.header);
  }
  if (known.kind == log::SequenceCheck::Kind::kDuplicate) {
    RETURN_IF_ERROR(
        CheckDuplicate(replica, known.duplicate_of, context_.undelete_epoch_of(replica.id())));
    return log::AppendResult{known.duplicate_of, known.duplicate_last + 1, /*duplicate=*/true};
  }
  if (batch.header.is_transactional()) {
    // A producer of Kafka's first protocol continues its sequence, even after it has expired here.
    if (known.kind == log::SequenceCheck::Kind::kUnknownProducer &&
        !request_.partitions_are_added())
      return MissingFirstBatch(replica, batch.header);
    RETURN_IF_ERROR(CheckTransaction(replica, batch.header, index));
  }
  // A link may have taken the topic over while the batch was waiting.
  RETURN_IF_ERROR(replica.metadata().CheckNotLinked());
  return std::move(batch.bytes);
}

absl::Status ProduceCall::CheckTopicAndAcks(const Replica& replica) const {
  const std::string& topic = replica.topic();
  if (IsInternalTopicName(topic)) {
    return MakeError(v1::INVALID_TOPIC, "only the brokers write to topic \"", topic,
                     "\". Use another topic");
  }
  RETURN_IF_ERROR(replica.metadata().CheckNotLinked());
  if (!v1::Acks_IsValid(request_.acks())) {
    return MakeError(v1::INVALID_REQUIRED_ACKS, "the value ", static_cast<int>(request_.acks()),
                     " for acks is unknown; use all, 1 (only the leader) or 0 (no "
                     "response)");
  }
  return absl::OkStatus();
}

void ProduceCall::Appended(int index, const absl::StatusOr<AppendedBatch>& appended) {
  // The request has timed out.
  if (answer_ == nullptr) return;
  Wait& wait = waits_[static_cast<size_t>(index)];
  const BatchHeader header = wait.unappended.front().header;
  wait.unappended.erase(wait.unappended.begin());
  if (!appended.ok()) return Completed(index, appended.status());
  v1::ProducePartitionResult& result = *response_.mutable_partitions(index);
  result.set_duplicate(appended->offsets.duplicate);
  if (header.is_log_append_time() && !result.duplicate())
    result.set_log_append_time_ms(header.max_timestamp_ms);
  wait.base_offset = request_.acks() == v1::ACKS_NONE ? Offset(-1) : appended->offsets.base_offset;
  wait.append = appended->wait;
  if (!wait.append) Completed(index, absl::OkStatus());
}

void ProduceCall::Completed(int index, const absl::Status& status) {
  // This broker stopped being the leader, and the request timed out before this callback ran.
  if (answer_ == nullptr) return;
  Wait& wait = waits_[static_cast<size_t>(index)];
  wait.append.reset();
  v1::ProducePartitionResult& result = *response_.mutable_partitions(index);
  if (status.ok()) {
    result.set_base_offset(wait.base_offset.value());
  } else {
    *result.mutable_error() = ErrorFromStatus(status);
  }
  if (--waiting_ > 0) return;
  if (status.ok() && request_.acks() == v1::ACKS_ALL && context_.copy_pace != nullptr) {
    const MonotonicTime now = context_.executor.clock().Now();
    context_.copy_pace->Committed(now - start_, now);
  }
  Finish();
}

int32_t ProduceCall::TimeoutMs() const {
  return request_.timeout_ms() > 0 ? request_.timeout_ms() : kDefaultProduceTimeoutMs;
}

void ProduceCall::TimeOut(int32_t timeout_ms) {
  timer_.reset();
  for (size_t i = 0; i < waits_.size(); ++i) {
    for (const RecompressionQueue::Ticket ticket : waits_[i].recompressing)
      context_.recompressions->Cancel(waits_[i].id, ticket);
    if (!std::exchange(waits_[i].unappended, {}).empty() || !waits_[i].recompressing.empty()) {
      *response_.mutable_partitions(static_cast<int>(i))->mutable_error() = ErrorFromStatus(
          MakeError(v1::REQUEST_TIMED_OUT,
                    !waits_[i].recompressing.empty() ? "the thread for compression.type"
                    : request_.transactional_id().empty()
                        ? "the disk of the leader"
                        : "the disk of the leader or the transaction coordinator",
                    " was not ready for the records within ", timeout_ms,
                    " ms. They were not stored. Send them again"));
    }
    if (!waits_[i].append) continue;
    if (const ReplicaHandle replica = context_.find_replica(waits_[i].id)) {
      replica->requests().Cancel(*waits_[i].append);
    }
    waits_[i].append.reset();
    *response_.mutable_partitions(static_cast<int>(i))->mutable_error() = ErrorFromStatus(
        MakeError(v1::REQUEST_TIMED_OUT,
                  "the leader has stored the records, but not enough in-sync replicas had "
                  "them within ",
                  timeout_ms,
                  " ms. They may still be committed. An idempotent producer can send them "
                  "again safely"));
  }
  waiting_ = 0;
  Finish();
}

void ProduceCall::Finish() {
  if (timer_) context_.executor.Cancel(*timer_);
  timer_.reset();
  std::exchange(answer_, nullptr)(std::move(response_));
}

}  // namespace conclave::broker
