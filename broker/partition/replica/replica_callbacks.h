#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_CALLBACKS_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_CALLBACKS_H_

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "broker/replication/leader_replica.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"

namespace conclave::broker {

// Identifies a deletion of records that waits until all in-sync replicas have done it.
using RemovalId = StrongInt<struct RemovalIdTag, uint64_t>;

// The callbacks of requests that wait for an event at a leader: for the commit of an append, for a
// leadership check, or for the deletion of records. A callback may call the replica again.
// Therefore completed callbacks run only in RunCompleted(). Each one runs once, unless it was
// cancelled. Not thread-safe.
class ReplicaCallbacks {
 public:
  using Callback = absl::AnyInvocable<void(const absl::Status&)>;

  // --- Commits of appends ---

  replication::AppendId AddCommit(Callback callback) {
    const replication::AppendId id(++last_append_);
    commits_.emplace(id, std::move(callback));
    return id;
  }
  void Cancel(replication::AppendId id) { commits_.erase(id); }
  void CompleteCommit(replication::AppendId id, absl::Status status);

  // --- Leadership checks ---

  void AddLeadershipCheck(replication::Round round, Callback callback) {
    leadership_checks_.emplace(round, std::move(callback));
  }
  // Completes all checks up to `confirmed` successfully.
  void CompleteLeadershipChecks(replication::Round confirmed);
  void FailLeadershipChecks(const absl::Status& status);
  bool HasLeadershipChecks() const { return !leadership_checks_.empty(); }

  // --- Deletions of records ---

  // The deletion is complete when the log start offsets of all in-sync replicas have reached
  // `before`.
  RemovalId AddRemoval(Offset before, Callback callback) {
    const RemovalId id(++last_removal_);
    removals_.emplace(id, Removal{before, std::move(callback)});
    return id;
  }
  void Cancel(RemovalId id) { removals_.erase(id); }
  void CompleteRemovals(Offset log_start);
  void FailRemovals(const absl::Status& status);
  bool HasRemovals() const { return !removals_.empty(); }

  // Adds a callback whose result is already known.
  void AddCompleted(Callback callback, absl::Status status) {
    completed_.emplace_back(std::move(callback), std::move(status));
  }
  void RunCompleted();

 private:
  struct Removal {
    Offset before;
    Callback callback;
  };

  uint64_t last_append_ = 0;
  uint64_t last_removal_ = 0;
  std::map<replication::AppendId, Callback> commits_;
  std::map<replication::Round, Callback> leadership_checks_;
  std::map<RemovalId, Removal> removals_;
  std::vector<std::pair<Callback, absl::Status>> completed_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_CALLBACKS_H_
