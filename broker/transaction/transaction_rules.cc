#include "broker/transaction/transaction_rules.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::transaction {
namespace {

constexpr size_t kMaxIdBytes = 4'096;

std::string Named(const std::string& id) { return absl::StrCat("transactional id \"", id, "\""); }

template <class Request>
bool IsFrom(const std::optional<Producer>& producer, const Request& request) {
  return producer && producer->id.value() == request.producer_id() &&
         producer->epoch.value() == request.producer_epoch();
}

absl::Status UnknownId(const std::string& id, v1::ErrorCode code) {
  return MakeError(code, "the coordinator does not know the ", Named(id),
                   ". It was never used, or it has expired (transactional.id.expiration.ms)");
}

absl::Status Fenced(const std::string& id) {
  return MakeError(v1::PRODUCER_FENCED, "a newer instance of the producer uses the ", Named(id),
                   ". Stop this one, and give each running producer its own id");
}

absl::Status MayBeFenced(const std::string& id) {
  return MakeError(v1::PRODUCER_FENCED, "the ", Named(id),
                   " has expired (transactional.id.expiration.ms), so the coordinator does not "
                   "know whether a newer instance has replaced this producer. If none has, create "
                   "a new producer");
}

absl::Status Outdated(const std::string& id, v1::ErrorCode code) {
  return MakeError(
      code, "an unclean election in __transaction_state may have lost the latest state of the ",
      Named(id), ", so the outcome of its last transaction is unknown. Create a new producer");
}

absl::Status NotUnique(const std::string& id) {
  return MakeError(v1::INVALID_PRODUCER_ID_MAPPING,
                   "Conclave 0.2.0 has given the producer id of the ", Named(id),
                   " to another transactional id, too. Abort the transaction or "
                   "restart the producer; it then gets a new producer id");
}

// Returns the error for a producer whose transaction the coordinator has aborted; otherwise OK.
absl::Status CheckNotAborted(const Transaction& current, const std::string& id) {
  if (current.epoch_cause == v1::EPOCH_CAUSE_OPERATOR) {
    const bool was_legacy = current.previous && IsLegacyProducer(current.previous->id);
    return MakeError(
        v1::TRANSACTION_ABORTED, "an operator has aborted the transaction of the ", Named(id),
        was_legacy ? ", or the coordinator has, because its producer id was not unique" : "");
  }
  if (current.epoch_cause != v1::EPOCH_CAUSE_TIMEOUT) return absl::OkStatus();
  return MakeError(v1::TRANSACTION_ABORTED, "the transaction of the ", Named(id),
                   " was aborted, because it was open for longer than its timeout of ",
                   current.timeout.milliseconds(), " ms. Commit more often, or raise the timeout");
}

// Returns OK if the request has the present id and epoch of the producer.
template <class Request>
absl::Status CheckProducer(const Transaction* current, const Request& request) {
  const std::string& id = request.transactional_id();
  if (current == nullptr) return UnknownId(id, v1::INVALID_PRODUCER_ID_MAPPING);
  if (IsFrom(current->producer, request)) return absl::OkStatus();
  if (IsFrom(current->previous, request)) {
    RETURN_IF_ERROR(CheckNotAborted(*current, id));
  } else if (current->producer.id.value() != request.producer_id() &&
             !IsLegacyProducer(ProducerId(request.producer_id()))) {
    return MakeError(v1::INVALID_PRODUCER_ID_MAPPING, "the ", Named(id),
                     " does not belong to producer ", request.producer_id(), " any more");
  }
  return Fenced(id);
}

// Answers a request to end a transaction that is not ongoing any more.
absl::StatusOr<Step> RepeatEnd(const Transaction& current,
                               const v1::EndTransactionRequest& request) {
  const std::optional<bool> outcome = current.Outcome();
  if (outcome == request.commit()) return Step();
  return MakeError(v1::INVALID_TXN_STATE, "the ", Named(request.transactional_id()),
                   " has no open transaction",
                   !outcome   ? ""
                   : *outcome ? "; its last one has committed"
                              : "; its last one was aborted");
}

absl::StatusOr<Transaction> WithAdded(Transaction next,
                                      const v1::VerifyTransactionRequest& request) {
  for (const v1::TransactionPartition& partition : request.partitions()) {
    const auto topic = TopicId::FromBytes(partition.topic_id());
    if (!topic) return MakeError(v1::INVALID_REQUEST, "a topic id must have 16 bytes");
    next.partitions.insert({*topic, PartitionIndex(partition.partition())});
  }
  next.groups.insert(request.groups().begin(), request.groups().end());
  return next;
}

}  // namespace

absl::Status CheckTransactionalId(const std::string& id) {
  if (!id.empty() && id.size() <= kMaxIdBytes && IsValidUtf8(id)) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, "a transactional id must have 1 to ", kMaxIdBytes,
                   " bytes of UTF-8");
}

// The number fills the 55 bits that the partition and the mark of a unique id leave free.
Producer TransactionRules::NewProducer() {
  constexpr uint64_t kMark = uint64_t{1} << kUniqueProducerIdBit;
  constexpr uint64_t kNumbers = uint64_t{1} << (kCoordinatorPartitionShift - 1);
  const uint64_t number = next_producer_number_++ % kNumbers;
  const uint64_t bits = number / kMark * kMark * 2 + kMark + number % kMark;
  return {ProducerId(kFirstTransactionalProducerId +
                     (int64_t{config_.partition} << kCoordinatorPartitionShift) +
                     static_cast<int64_t>(bits)),
          config_.first_epoch};
}

void TransactionRules::RaiseEpoch(Transaction& transaction, v1::EpochCause cause) {
  const Producer old = transaction.producer;
  transaction.previous = old;
  transaction.epoch_cause = cause;
  // Partitions may remember another producer under a legacy id, even if that one has expired here.
  const bool keeps_id = old.epoch < kLastEpoch && !IsLegacyProducer(old.id);
  transaction.producer = keeps_id ? Producer{old.id, old.epoch + 1} : NewProducer();
}

Transaction TransactionRules::Decide(Transaction ongoing, bool commit,
                                     std::optional<v1::EpochCause> raise_for) {
  ongoing.state =
      commit ? v1::TRANSACTION_STATE_PREPARE_COMMIT : v1::TRANSACTION_STATE_PREPARE_ABORT;
  ongoing.marker = ongoing.producer;
  if (!raise_for) return ongoing;
  ++ongoing.marker->epoch;
  RaiseEpoch(ongoing, *raise_for);
  return ongoing;
}

Transaction TransactionRules::Abort(Transaction ongoing, v1::EpochCause cause) {
  return Decide(std::move(ongoing), /*commit=*/false, cause);
}

Transaction TransactionRules::Complete(Transaction ending) {
  ending.state = *ending.Outcome() ? v1::TRANSACTION_STATE_COMPLETE_COMMIT
                                   : v1::TRANSACTION_STATE_COMPLETE_ABORT;
  ending.marker.reset();
  ending.partitions.clear();
  ending.groups.clear();
  return ending;
}

absl::StatusOr<Step> TransactionRules::Apply(const Transaction* current,
                                             const v1::InitTransactionsRequest& request, WallTime) {
  const Duration timeout = Duration::Milliseconds(request.timeout_ms());
  if (timeout <= Duration() || timeout > config_.max_timeout) {
    return MakeError(v1::INVALID_TRANSACTION_TIMEOUT, "the timeout of a transaction must be 1 to ",
                     config_.max_timeout.milliseconds(), " ms (transaction.max.timeout.ms), not ",
                     request.timeout_ms());
  }
  const bool may_be_replaced = request.has_producer_id() && !request.continues_after_expiry();
  if (current != nullptr && IsOutdated(*current)) {
    if (may_be_replaced) return Outdated(request.transactional_id(), v1::PRODUCER_FENCED);
    if (current->IsOngoing()) return Step{Abort(*current, v1::EPOCH_CAUSE_INIT), true};
    if (current->IsEnding()) return Step{.must_wait = true};
    current = nullptr;
  }
  if (current == nullptr && may_be_replaced) return MayBeFenced(request.transactional_id());
  const bool is_known = current != nullptr && request.has_producer_id();
  // The instance has not used its present epoch yet, so that one serves as the new one.
  const bool is_behind = is_known && IsFrom(current->previous, request);
  if (is_behind && !shared_.Contains(current->producer.id))
    return Step{.must_wait = current->IsEnding()};
  if (is_known && !is_behind && !IsFrom(current->producer, request))
    return Fenced(request.transactional_id());
  if (current != nullptr && current->IsEnding()) return Step{.must_wait = true};
  Transaction next = current == nullptr ? Transaction() : *current;
  if (next.IsOngoing()) {
    next = Abort(std::move(next), v1::EPOCH_CAUSE_INIT);
  } else if (current == nullptr) {
    next.producer = NewProducer();
    next.created_in = config_.leader_epoch;
  } else {
    next.state = v1::TRANSACTION_STATE_EMPTY;
    RaiseEpoch(next, v1::EPOCH_CAUSE_INIT);
  }
  // An earlier instance must not learn the new epoch.
  if (!is_known) next.previous.reset();
  if (is_behind) next.previous = current->previous;
  next.timeout = timeout;
  const bool must_wait = next.IsEnding();
  return Step{std::move(next), must_wait};
}

absl::StatusOr<Step> TransactionRules::Apply(const Transaction* current,
                                             const v1::VerifyTransactionRequest& request,
                                             WallTime now) const {
  if (current != nullptr && IsOutdated(*current))
    return Outdated(request.transactional_id(), v1::INVALID_PRODUCER_ID_MAPPING);
  RETURN_IF_ERROR(CheckProducer(current, request));
  if (current->IsEnding() && request.adds()) return Step{.must_wait = true};
  ASSIGN_OR_RETURN(Transaction next, WithAdded(*current, request));
  if (current->IsOngoing() && next == *current) return Step();
  if (!request.adds()) {
    return MakeError(
        v1::TRANSACTION_ABORTABLE, "the ", Named(request.transactional_id()),
        " has no open transaction with this partition or group. Abort the transaction");
  }
  RETURN_IF_ERROR(CheckLimits(next, request.transactional_id()));
  if (!next.IsOngoing()) {
    if (shared_.Contains(next.producer.id)) return NotUnique(request.transactional_id());
    next.state = v1::TRANSACTION_STATE_ONGOING;
    next.number = (next.number + 1) % kTransactionNumbers;
    next.previous.reset();
    next.started_at = now;
    next.metadata_index = LogIndex();
  }
  next.metadata_index =
      std::max(next.metadata_index, LogIndex(static_cast<uint64_t>(request.metadata_index())));
  return Step{std::move(next)};
}

absl::Status TransactionRules::CheckLimits(const Transaction& next, const std::string& id) const {
  if (next.partitions.size() <= config_.max_partitions && next.groups.size() <= config_.max_groups)
    return absl::OkStatus();
  return MakeError(v1::TRANSACTION_ABORTABLE, "a transaction may have at most ",
                   config_.max_partitions, " partitions and ", config_.max_groups,
                   " groups. Abort the one of the ", Named(id), ", and use smaller ones");
}

absl::StatusOr<Step> TransactionRules::Apply(const Transaction* current,
                                             const v1::EndTransactionRequest& request, WallTime) {
  if (current != nullptr && IsOutdated(*current))
    return Outdated(request.transactional_id(), v1::INVALID_PRODUCER_ID_MAPPING);
  // The producer has missed the response with its new epoch, or the coordinator has aborted for it.
  if (current != nullptr && !request.keeps_epoch() && IsFrom(current->previous, request) &&
      current->epoch_cause != v1::EPOCH_CAUSE_INIT) {
    if (request.commit()) {
      RETURN_IF_ERROR(CheckNotAborted(*current, request.transactional_id()));
    }
    return RepeatEnd(*current, request);
  }
  RETURN_IF_ERROR(CheckProducer(current, request));
  if (current->IsOngoing()) {
    return Step{Decide(*current, request.commit(),
                       request.keeps_epoch() ? std::nullopt : std::optional(v1::EPOCH_CAUSE_END))};
  }
  // librdkafka aborts the transaction that could not begin. After this error it asks for a new id.
  if (request.keeps_epoch() && !request.commit() && current->Outcome() != false &&
      shared_.Contains(current->producer.id))
    return NotUnique(request.transactional_id());
  if (request.keeps_epoch()) return RepeatEnd(*current, request);
  if (current->IsEnding()) return Step{.must_wait = true};
  if (request.commit()) {
    return MakeError(v1::INVALID_TXN_STATE, "the ", Named(request.transactional_id()),
                     " has no open transaction to commit. A transaction begins with its first "
                     "record or offset; if the producer has sent none, it must skip the commit");
  }
  // The new epoch keeps a late batch from beginning the transaction after its abort.
  Transaction next = *current;
  next.state = v1::TRANSACTION_STATE_COMPLETE_ABORT;
  RaiseEpoch(next, v1::EPOCH_CAUSE_END);
  return Step{std::move(next)};
}

absl::StatusOr<Step> TransactionRules::Apply(const Transaction* current,
                                             const v1::AbortTransactionRequest& request, WallTime) {
  if (current == nullptr)
    return UnknownId(request.transactional_id(), v1::TRANSACTIONAL_ID_NOT_FOUND);
  if (current->IsOngoing()) return Step{Abort(*current, v1::EPOCH_CAUSE_OPERATOR)};
  if (current->state != v1::TRANSACTION_STATE_PREPARE_COMMIT) return Step();
  return MakeError(v1::INVALID_TXN_STATE, "the transaction of the ",
                   Named(request.transactional_id()),
                   " has committed and cannot be aborted. It ends when all its "
                   "partitions have a leader; see 'conclave cluster health'");
}

}  // namespace conclave::transaction
