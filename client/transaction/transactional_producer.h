#ifndef CONCLAVE_CLIENT_TRANSACTION_TRANSACTIONAL_PRODUCER_H_
#define CONCLAVE_CLIENT_TRANSACTION_TRANSACTIONAL_PRODUCER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/group/coordinator_caller.h"
#include "client/producer/producer.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/executor/mutex.h"
#include "common/base/random/random.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/transaction.pb.h"

namespace conclave::client {

struct TransactionOptions {
  // The options of the underlying producer. `acks` must be all, and `idempotent` true.
  ProducerOptions producer;
  // Names the producer across its restarts (transactional.id). A new instance with the same id
  // fences the old one, and aborts its open transaction. Instances that run together need different
  // ids.
  std::string transactional_id;
  // The coordinator aborts a transaction that is still open this long after its first record
  // (transaction.timeout.ms). After a crash, consumers may have to wait that long.
  Duration timeout = Duration::Seconds(60);
  // How long each request to a coordinator is retried.
  Duration retry_timeout = Duration::Seconds(60);
};

// Returns INVALID_CONFIG for the first option that cannot work.
absl::Status CheckOptions(const TransactionOptions& options);

// Sends records and the offsets of consumer groups in transactions (KIP-98, KIP-890). Consumers of
// committed records get all records of a transaction, or none.
//
// Call Begin(), then Send(), and then Commit() or Abort(). After any error, the program can
// continue with Begin(), unless Begin() fails with PRODUCER_FENCED.
//
// Send() and WhenRoom() may be called from any thread. Call all other methods on the executor, and
// only one of Begin(), Commit(), Abort() and Close() at a time. Callbacks run on the executor,
// never before the method has returned. Destroy the producer there, but not in one of its
// callbacks, or after the executor has stopped. The transport and the executor must outlive it.
class TransactionalProducer {
 public:
  using Done = absl::AnyInvocable<void(absl::Status)>;

  TransactionalProducer(TransactionOptions options, Transport& transport, Executor& executor,
                        const Random& random);

  // Begins a transaction. The first call fences all earlier instances.
  void Begin(Done done);

  // Sends a record in the open transaction, like Producer::Send(); `done` may be null. If an
  // accepted record fails, the transaction cannot commit, and further records are refused with the
  // same error.
  absl::Status Send(const ProducerRecord& record, DeliveryDone done = nullptr);
  void WhenRoom(size_t bytes, absl::AnyInvocable<void()> room) {
    producer_.WhenRoom(bytes, std::move(room));
  }

  size_t buffered_bytes() const { return producer_.buffered_bytes(); }

  // Waits for all records, and commits. If HasNoEffect() is true for the error, the
  // transaction has not committed and never will. Otherwise its outcome is unknown; call Commit()
  // again to learn it, or Begin() to go on without knowing it.
  void Commit(Done done);
  // Commits the transaction together with the offsets of a consumer group. Pass the result of
  // GroupConsumer::OffsetsForTransaction(), even if it is an error. This overload cannot repeat a
  // commit with an unknown outcome; it then returns such an error again.
  void Commit(absl::StatusOr<v1::CommitOffsetsRequest> offsets, Done done);
  // Aborts the transaction. Even after an error it never commits. Does nothing if none is open.
  // After a commit with an unknown outcome, it cannot abort, and returns such an error again.
  void Abort(Done done);
  // Aborts an open transaction, and closes the connections. Takes about `timeout` at most.
  void Close(Duration timeout, absl::AnyInvocable<void()> done);

 private:
  // kBusy: a call is running. kUnknown: the last commit has an unknown outcome.
  enum class State { kIdle, kOpen, kBusy, kUnknown, kClosed };

  State state() const;
  void SetState(State state);
  // Ends a call such as Begin() or Commit(). `done` runs in a later task.
  void Finish(State state, absl::Status result, Done done);
  MonotonicTime Deadline() const { return executor_.clock().Now() + options_.retry_timeout; }
  void Adopt(const absl::StatusOr<v1::TransactionalProducer>& result);
  // Remembers the first reason why the open transaction cannot commit.
  void Fail(const absl::Status& why);
  void SendOffsets(v1::CommitOffsetsRequest request);
  // Continues Commit() once all records and offsets have been answered. Aborts the transaction if
  // any of them has failed.
  void ContinueCommit();
  void SendCommit(Done done);
  void SendAbort(MonotonicTime deadline, Done done);
  v1::EndTransactionRequest EndRequest(bool commit) const;

  const TransactionOptions options_;
  const absl::Status options_error_;
  Transport& transport_;
  Executor& executor_;
  Random random_;
  Producer producer_;
  CoordinatorCaller coordinator_;
  std::map<std::string, std::unique_ptr<CoordinatorCaller>> groups_;

  // Send() holds the mutex while it adds a record, so that no record is added after a commit or an
  // abort has begun.
  mutable Mutex mutex_;
  State state_ ABSL_GUARDED_BY(mutex_) = State::kIdle;
  absl::Status failure_ ABSL_GUARDED_BY(mutex_);
  bool is_empty_ ABSL_GUARDED_BY(mutex_) = true;

  // The producer id and epoch; nullopt before the first answer of the coordinator.
  std::optional<v1::TransactionalProducer> identity_;
  // True if the next transaction can use the current producer epoch. False if the coordinator may
  // have another epoch, or an open transaction that this producer has abandoned.
  bool is_epoch_usable_ = false;
  // Remembers the error PRODUCER_FENCED. The coordinator forgets an idle id, and would then take
  // this producer for a new instance.
  absl::Status fence_;
  // Counts the transactions, so that late answers are ignored.
  uint64_t transaction_ = 0;
  bool waits_for_offsets_ = false;
  // The callback of Commit(), while Commit() waits for records or offsets.
  Done commit_done_;
  bool is_flushed_ = false;
  bool may_have_committed_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_TRANSACTION_TRANSACTIONAL_PRODUCER_H_
