#ifndef CONCLAVE_BROKER_TRANSACTION_TRANSACTION_COORDINATOR_H_
#define CONCLAVE_BROKER_TRANSACTION_TRANSACTION_COORDINATOR_H_

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "broker/coordinator/coordinator_runtime.h"
#include "broker/transaction/runtime_types.h"
#include "broker/transaction/transaction_config.h"
#include "broker/transaction/transaction_rules.h"
#include "conclave/internal/transaction_peer.pb.h"
#include "conclave/v1/transaction.pb.h"

namespace conclave::transaction {

using coordinator::Now;
using coordinator::RequestId;

// Coordinates the transactional ids of one partition of __transaction_state, until it
// resigns. TransactionRules decides about each request; this class stores the result, has the
// markers written, and tracks the timeouts. It has no I/O, and is not thread-safe. See
// broker/coordinator/README.md for the duties of a driver.
//
// A request that arrives while markers are being written waits for them. An error that is fatal for
// the producer is sent only after the replicas have confirmed that this broker still leads.
class TransactionCoordinator final : public coordinator::CoordinatorRuntime<RuntimeTypes> {
 public:
  // The transactions that have been decided, by their outcome.
  struct Counters {
    uint64_t committed = 0;
    uint64_t aborted = 0;
    uint64_t timed_out = 0;
  };

  // `counters` must outlive this object.
  TransactionCoordinator(const TransactionConfig& config, Counters& counters);

  // Sets the maximum transaction timeout and the expiration time of transactional ids. Running
  // producers keep their timeouts.
  void SetTimes(Duration max_timeout, Duration id_expiration) {
    rules_.SetMaxTimeout(max_timeout);
    config_.id_expiration = id_expiration;
  }

  // --- Calls: each one gets exactly one Reply ---

  using Change = std::variant<v1::InitTransactionsRequest, v1::VerifyTransactionRequest,
                              v1::EndTransactionRequest, v1::AbortTransactionRequest>;
  // Handles a request that changes a transaction. The transactional id must have passed
  // CheckTransactionalId().
  void Handle(RequestId request, Change change, Now now);
  void Handle(RequestId request, const v1::AbortProducerTransactionRequest& abort, Now now);
  void Handle(RequestId request, const v1::DescribeTransactionRequest& describe, Now now);
  void Handle(RequestId request, const v1::FindTransactionRequest& find, Now now);

  // Reports that a WriteMarkers action is done.
  void MarkersWritten(const std::string& transactional_id, int32_t number, Now now);

 private:
  // What this coordinator has done for one unfinished transaction.
  struct Progress {
    enum class Markers { kNotStarted, kStarted, kWritten };
    int32_t number = -1;
    WallTime started_at;
    MonotonicTime deadline;
    Markers markers = Markers::kNotStarted;
  };
  struct Waiting {
    RequestId request;
    Change change;
    MonotonicTime deadline;
  };

  void OnActivated(Now now) override;
  void Execute(Deferred deferred, Now now) override;
  void Fail(Deferred deferred, const absl::Status& why, Now now) override;
  void OnUndone(coordinator::AppendTicket ticket, std::vector<Deferred> undone,
                const absl::Status& why, Now now) override;
  void OnRead(const Read& read) override { Answer(read.reply); }
  void OnTick(Now now) override;
  void OnResigned(const absl::Status& why) override;

  void Apply(Waiting call, Now now);
  void Store(const std::string& id, Transaction next, Now now);
  // Sends the reply when the state on which it is based is committed, and the leadership confirmed.
  void AnswerConfirmed(Reply reply, Now now) {
    Defer(RuntimeTypes::ConfirmedReply{std::move(reply)}, now);
  }
  void Describe(RequestId request, const std::string* id, Now now);
  // Takes the next step for an unfinished transaction: its timeout, its markers, or its completion.
  void Advance(const std::string& id, Now now);
  Progress& ProgressOf(const std::string& id, const Transaction& transaction, Now now);
  // Aborts the transactions that may have lost records through a duplicate producer id. Call this
  // before every other change, because a failed append may have undone an earlier abort.
  void AbortUnsafe(Now now);
  // Returns true if `ending` is aborting and shares its producer id with a transaction that is
  // committing. The abort markers could then abort the records of both transactions.
  bool EndangersCommit(const Transaction& ending) const;
  void EndWaits(Now now);
  void ExpireIds(Now now);

  TransactionConfig config_;
  Counters& counters_;
  TransactionRules rules_;
  std::map<std::string, Progress> progress_;
  // The calls that wait for the markers of a transactional id, the oldest first.
  std::map<std::string, std::deque<Waiting>> waiting_;
  MonotonicTime next_expiry_;
};

}  // namespace conclave::transaction

#endif  // CONCLAVE_BROKER_TRANSACTION_TRANSACTION_COORDINATOR_H_
