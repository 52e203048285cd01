#include "client/transaction/transactional_producer.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "client/base/option_check.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/transaction_methods.h"

namespace conclave::client {
namespace {

absl::Status WrongOrder(const char* what) { return MakeError(v1::INVALID_TXN_STATE, what); }

// Refuses a call after a commit with an unknown outcome. HasNoEffect() is false for this error,
// because the program must not conclude that the transaction has not committed.
absl::Status StillUnknown() {
  return MakeError(
      v1::REQUEST_TIMED_OUT,
      "the transaction may have committed; call Commit() without offsets or a consumer "
      "to learn its outcome, or Begin() to go on without knowing it");
}

// Returns an error for which HasNoEffect() is true, whatever has happened to a single record.
absl::Status NotCommitted(const absl::Status& why) {
  const v1::ErrorCode code = ErrorCodeOf(why);
  return MakeError(HasNoEffect(code) ? code : v1::TRANSACTION_ABORTABLE,
                   absl::StrCat("the transaction was not committed: ", std::string(why.message())));
}

absl::Status FirstErrorOf(const v1::CommitOffsetsResponse& response) {
  for (const v1::OffsetCommitResult& result : response.offsets())
    RETURN_IF_ERROR(StatusFromError(result.error()));
  return absl::OkStatus();
}

}  // namespace

absl::Status CheckOptions(const TransactionOptions& options) {
  RETURN_IF_ERROR(CheckOptions(options.producer));
  return OptionCheck()
      .Require(!options.transactional_id.empty(), "transactional_id", "not be empty")
      .Require(IsValidUtf8(options.transactional_id), "transactional_id", "be valid UTF-8")
      .Require(options.producer.acks == v1::ACKS_ALL, "acks", "be all for transactions")
      .Require(options.producer.idempotent, "idempotent", "be true for transactions")
      .Milliseconds("timeout", options.timeout)
      .Positive("retry_timeout", options.retry_timeout)
      .status();
}

TransactionalProducer::TransactionalProducer(TransactionOptions options, Transport& transport,
                                             Executor& executor, const Random& random)
    : options_(std::move(options)),
      options_error_(CheckOptions(options_)),
      transport_(transport),
      executor_(executor),
      random_(random.Fork("transactions")),
      producer_(options_.producer, transport, executor, random_),
      coordinator_({.bootstrap = options_.producer.bootstrap, .is_for_transactions = true},
                   options_.transactional_id, transport, executor, random_) {
  producer_.UseTransactions(options_.transactional_id);
}

TransactionalProducer::State TransactionalProducer::state() const {
  const MutexLock lock(mutex_);
  return state_;
}

void TransactionalProducer::SetState(State state) {
  const MutexLock lock(mutex_);
  if (state_ != State::kClosed) state_ = state;
}

void TransactionalProducer::Finish(State state, absl::Status result, Done done) {
  SetState(state);
  executor_.Post(lifetime_.Guard(
      [result = std::move(result), done = std::move(done)]() mutable { done(std::move(result)); }));
}

void TransactionalProducer::Adopt(const absl::StatusOr<v1::TransactionalProducer>& result) {
  is_epoch_usable_ = result.ok();
  if (ErrorCodeOf(result.status()) == v1::PRODUCER_FENCED) fence_ = result.status();
  if (!result.ok()) return;
  identity_ = *result;
  producer_.SetEpoch(ProducerId(result->producer_id()),
                     ProducerEpoch(static_cast<int16_t>(result->producer_epoch())));
}

void TransactionalProducer::Begin(Done done) {
  const State before = state();
  if (!options_error_.ok()) return Finish(before, options_error_, std::move(done));
  if (before != State::kIdle && before != State::kUnknown) {
    return Finish(
        before,
        WrongOrder(before == State::kClosed ? "the producer is closed"
                                            : "a transaction is open; commit or abort it first"),
        std::move(done));
  }
  if (!fence_.ok()) return Finish(State::kIdle, fence_, std::move(done));
  ++transaction_;
  may_have_committed_ = false;
  {
    const MutexLock lock(mutex_);
    failure_ = absl::OkStatus();
    is_empty_ = true;
  }
  if (is_epoch_usable_) return Finish(State::kOpen, absl::OkStatus(), std::move(done));
  SetState(State::kBusy);
  v1::InitTransactionsRequest request;
  request.set_transactional_id(options_.transactional_id);
  request.set_timeout_ms(static_cast<int32_t>(options_.timeout.milliseconds()));
  if (identity_) request.set_producer_id(identity_->producer_id());
  if (identity_) request.set_producer_epoch(identity_->producer_epoch());
  coordinator_.Call<v1::InitTransactionsRequest, v1::TransactionalProducer>(
      transaction_methods::kInitTransactions, std::move(request), Deadline(), nullptr,
      [this,
       done = std::move(done)](const absl::StatusOr<v1::TransactionalProducer>& result) mutable {
        Adopt(result);
        Finish(result.ok() ? State::kOpen : State::kIdle, result.status(), std::move(done));
      });
}

absl::Status TransactionalProducer::Send(const ProducerRecord& record, DeliveryDone done) {
  const MutexLock lock(mutex_);
  if (state_ != State::kOpen) return WrongOrder("no transaction is open; call Begin() first");
  if (!failure_.ok()) return NotCommitted(failure_);
  RETURN_IF_ERROR(
      producer_.Send(record, [this, done = std::move(done)](const Delivery& delivery) mutable {
        if (!delivery.status.ok()) Fail(delivery.status);
        if (done) done(delivery);
      }));
  is_empty_ = false;
  return absl::OkStatus();
}

void TransactionalProducer::Fail(const absl::Status& why) {
  {
    const MutexLock lock(mutex_);
    if (!failure_.ok()) return;
    failure_ = why;
  }
  // The other records are useless now, and must not keep the caller waiting.
  executor_.Post(lifetime_.Guard([this, transaction = transaction_, why] {
    if (transaction != transaction_) return;
    producer_.Discard(NotCommitted(why));
    ContinueCommit();
  }));
}

void TransactionalProducer::Commit(absl::StatusOr<v1::CommitOffsetsRequest> offsets, Done done) {
  if (state() == State::kUnknown) return Finish(State::kUnknown, StillUnknown(), std::move(done));
  if (const State before = state(); before != State::kOpen)
    return Finish(before, WrongOrder("no transaction is open; call Begin() first"),
                  std::move(done));
  if (!offsets.ok()) {
    Fail(offsets.status());
  } else if (!offsets->offsets().empty()) {
    SendOffsets(*std::move(offsets));
  }
  Commit(std::move(done));
}

void TransactionalProducer::SendOffsets(v1::CommitOffsetsRequest request) {
  {
    const MutexLock lock(mutex_);
    is_empty_ = false;
  }
  waits_for_offsets_ = true;
  request.mutable_transaction()->set_transactional_id(options_.transactional_id);
  request.mutable_transaction()->set_producer_id(identity_->producer_id());
  request.mutable_transaction()->set_producer_epoch(identity_->producer_epoch());
  std::unique_ptr<CoordinatorCaller>& group = groups_[request.group()];
  if (group == nullptr) {
    group = std::make_unique<CoordinatorCaller>(
        CoordinatorCaller::Options{options_.producer.bootstrap}, request.group(), transport_,
        executor_, random_.Fork(request.group()));
  }
  group->Call<v1::CommitOffsetsRequest, v1::CommitOffsetsResponse>(
      group_methods::kCommitOffsets, std::move(request), Deadline(), FirstErrorOf,
      [this, transaction = transaction_](const absl::StatusOr<v1::CommitOffsetsResponse>& result) {
        if (transaction != transaction_) return;
        if (!result.ok()) return Fail(result.status());
        waits_for_offsets_ = false;
        ContinueCommit();
      });
}

void TransactionalProducer::Commit(Done done) {
  const State before = state();
  if (before != State::kOpen && before != State::kUnknown)
    return Finish(before, WrongOrder("no transaction is open; call Begin() first"),
                  std::move(done));
  SetState(State::kBusy);
  if (before == State::kUnknown) return SendCommit(std::move(done));
  commit_done_ = std::move(done);
  is_flushed_ = false;
  producer_.Flush([this, transaction = transaction_] {
    // Pump() calls this function, so the producer must not be changed here.
    executor_.Post(lifetime_.Guard([this, transaction] {
      if (transaction != transaction_) return;
      is_flushed_ = true;
      ContinueCommit();
    }));
  });
}

void TransactionalProducer::ContinueCommit() {
  if (!commit_done_) return;
  absl::Status failure;
  bool is_empty = false;
  {
    const MutexLock lock(mutex_);
    failure = failure_;
    is_empty = is_empty_;
  }
  if (failure.ok() && (!is_flushed_ || waits_for_offsets_)) return;
  Done done = std::exchange(commit_done_, nullptr);
  if (failure.ok())
    return is_empty ? Finish(State::kIdle, absl::OkStatus(), std::move(done))
                    : SendCommit(std::move(done));
  SendAbort(Deadline(), [failure, done = std::move(done)](const absl::Status& aborted) mutable {
    // The coordinator knows best why a partition has refused an epoch.
    done(NotCommitted(ErrorCodeOf(aborted) == v1::PRODUCER_FENCED ? aborted : failure));
  });
}

v1::EndTransactionRequest TransactionalProducer::EndRequest(bool commit) const {
  v1::EndTransactionRequest request;
  request.set_transactional_id(options_.transactional_id);
  request.set_producer_id(identity_->producer_id());
  request.set_producer_epoch(identity_->producer_epoch());
  request.set_commit(commit);
  return request;
}

void TransactionalProducer::SendCommit(Done done) {
  coordinator_.Call<v1::EndTransactionRequest, v1::TransactionalProducer>(
      transaction_methods::kEndTransaction, EndRequest(true), Deadline(), nullptr,
      [this, unclear = coordinator_.unclear_attempts(),
       done = std::move(done)](const absl::StatusOr<v1::TransactionalProducer>& result) mutable {
        Adopt(result);
        if (result.ok()) return Finish(State::kIdle, absl::OkStatus(), std::move(done));
        may_have_committed_ = may_have_committed_ || coordinator_.unclear_attempts() > unclear;
        if (!may_have_committed_ || ErrorCodeOf(result.status()) == v1::TRANSACTION_ABORTED) {
          return Finish(State::kIdle, NotCommitted(result.status()), std::move(done));
        }
        Finish(State::kUnknown,
               MakeError(v1::REQUEST_TIMED_OUT,
                         "whether the transaction has committed is unknown. The last attempt: " +
                             Describe(result.status())),
               std::move(done));
      });
}

void TransactionalProducer::Abort(Done done) {
  const State before = state();
  if (before == State::kIdle) return Finish(before, absl::OkStatus(), std::move(done));
  if (before == State::kUnknown) return Finish(before, StillUnknown(), std::move(done));
  if (before != State::kOpen) {
    return Finish(before, WrongOrder("the producer is closed, or another call is running"),
                  std::move(done));
  }
  SetState(State::kBusy);
  // The caller may be the callback of a record.
  executor_.Post(lifetime_.Guard(
      [this, done = std::move(done)]() mutable { SendAbort(Deadline(), std::move(done)); }));
}

void TransactionalProducer::SendAbort(MonotonicTime deadline, Done done) {
  const absl::Status aborted =
      MakeError(v1::TRANSACTION_ABORTED, "the producer has aborted the transaction");
  bool is_empty = false;
  {
    const MutexLock lock(mutex_);
    failure_.Update(aborted);
    is_empty = is_empty_;
  }
  ++transaction_;
  waits_for_offsets_ = false;
  if (is_empty) return Finish(State::kIdle, absl::OkStatus(), std::move(done));
  if (producer_.buffered_bytes() > 0) producer_.Discard(aborted);
  coordinator_.Call<v1::EndTransactionRequest, v1::TransactionalProducer>(
      transaction_methods::kEndTransaction, EndRequest(false), deadline, nullptr,
      [this,
       done = std::move(done)](const absl::StatusOr<v1::TransactionalProducer>& result) mutable {
        Adopt(result);
        Finish(State::kIdle, result.status(), std::move(done));
      });
}

void TransactionalProducer::Close(Duration timeout, absl::AnyInvocable<void()> done) {
  const bool is_open = state() == State::kOpen;
  SetState(State::kClosed);
  // After an error, the coordinator aborts the transaction at its timeout.
  Done close = [this, done = std::move(done)](const absl::Status&) mutable {
    producer_.Close(Duration::Seconds(1), std::move(done));
  };
  if (!is_open) return Finish(State::kClosed, absl::OkStatus(), std::move(close));
  executor_.Post(lifetime_.Guard([this, timeout, close = std::move(close)]() mutable {
    SendAbort(executor_.clock().Now() + timeout, std::move(close));
  }));
}

}  // namespace conclave::client
