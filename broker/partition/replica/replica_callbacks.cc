#include "broker/partition/replica/replica_callbacks.h"

namespace conclave::broker {

void ReplicaCallbacks::CompleteCommit(replication::AppendId id, absl::Status status) {
  const auto found = commits_.find(id);
  if (found == commits_.end()) return;  // It was cancelled.
  completed_.emplace_back(std::move(found->second), std::move(status));
  commits_.erase(found);
}

void ReplicaCallbacks::CompleteLeadershipChecks(replication::Round confirmed) {
  while (!leadership_checks_.empty() && leadership_checks_.begin()->first <= confirmed) {
    completed_.emplace_back(std::move(leadership_checks_.begin()->second), absl::OkStatus());
    leadership_checks_.erase(leadership_checks_.begin());
  }
}

void ReplicaCallbacks::FailLeadershipChecks(const absl::Status& status) {
  for (auto& [round, callback] : std::exchange(leadership_checks_, {})) {
    completed_.emplace_back(std::move(callback), status);
  }
}

void ReplicaCallbacks::CompleteRemovals(Offset log_start) {
  for (auto it = removals_.begin(); it != removals_.end();) {
    if (it->second.before > log_start) {
      ++it;
      continue;
    }
    completed_.emplace_back(std::move(it->second.callback), absl::OkStatus());
    it = removals_.erase(it);
  }
}

void ReplicaCallbacks::FailRemovals(const absl::Status& status) {
  for (auto& [id, removal] : std::exchange(removals_, {})) {
    completed_.emplace_back(std::move(removal.callback), status);
  }
}

void ReplicaCallbacks::RunCompleted() {
  for (auto& [callback, status] : std::exchange(completed_, {})) callback(status);
}

}  // namespace conclave::broker
