#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_DELAYED_REQUESTS_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_DELAYED_REQUESTS_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "broker/replication/leader_replica.h"
#include "broker/replication/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"

namespace conclave::broker {

class Replica;

// Identifies a deletion of records that waits until all in-sync replicas have done it.
using RemovalId = StrongInt<struct RemovalIdTag, uint64_t>;

// Holds the requests that wait at a leader for its followers, like Kafka's purgatory. A callback
// may call the replica again, so it runs only in RunCompleted(). It runs once, unless it was
// cancelled. This object is a part of `replica`. Not thread-safe.
class DelayedRequests {
 public:
  using Callback = absl::AnyInvocable<void(const absl::Status&)>;

  explicit DelayedRequests(Replica& replica) : replica_(replica) {}

  // Calls `done` when the high watermark has reached `end`. Calls it with an error if the
  // leadership ends before that, or if the ISR falls below its minimum size; the records may still
  // be committed later.
  replication::AppendId AwaitCommit(Offset end, Callback done);
  void Cancel(replication::AppendId append);

  // Calls `done` when the replica has verified that it was still the leader at some moment after
  // this call. No newer leader can then have committed records before this call. Calls `done` with
  // an error if the leadership cannot be verified.
  void ConfirmLeadership(Callback done);

  // Deletes the records below `before` (KIP-107). `before` must not exceed the last stable offset.
  // The log start moves as soon as these records are durable; consumers cannot read them after
  // that. Calls `done` when every replica in the ISR has deleted them, and the ISR has its minimum
  // size. Calls it with an error if the deletion fails, or if the leadership ends earlier; the
  // records may still be deleted then. Cancel() does not stop the deletion.
  RemovalId RemoveRecords(Offset before, Callback done);
  void Cancel(RemovalId removal) { removals_.erase(removal); }
  void FailRemovals(const absl::Status& why) { CompleteRemovals(Offset(INT64_MAX), why); }

  // Ends all requests and waiting appends of the leader with errors. `why` explains why another
  // broker may be the leader by now.
  void FailAll(const std::string& why);
  // Queues `done`, so that RunCompleted() calls it with `result`.
  void AddCompleted(Callback done, absl::Status result) {
    completed_.emplace_back(std::move(done), std::move(result));
  }
  // Runs the callbacks of the requests that have succeeded or failed by now.
  void RunCompleted();

 private:
  replication::LeaderReplica& leader() const;
  void CompleteRequests();
  void CompleteCommits();
  void CompleteChecks(replication::Round up_to, const absl::Status& result);
  void CompleteRemovals(Offset up_to, const absl::Status& result);

  Replica& replica_;
  uint64_t last_id_ = 0;
  std::map<replication::AppendId, Callback> commits_;
  std::map<replication::Round, Callback> checks_;
  std::map<RemovalId, std::pair<Offset, Callback>> removals_;
  std::vector<std::pair<Callback, absl::Status>> completed_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_DELAYED_REQUESTS_H_
