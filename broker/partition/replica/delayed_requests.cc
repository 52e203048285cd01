#include "broker/partition/replica/delayed_requests.h"

#include "absl/strings/str_cat.h"
#include "broker/partition/replica/replica.h"
#include "common/base/error/error.h"
#include "glog/logging.h"

namespace conclave::broker {

replication::LeaderReplica& DelayedRequests::leader() const {
  return *CHECK_NOTNULL(replica_.leader());
}

replication::AppendId DelayedRequests::AwaitCommit(Offset end, Callback done) {
  const replication::AppendId append(++last_id_);
  commits_.emplace(append, std::move(done));
  leader().AwaitCommit(append, end);
  return append;
}

void DelayedRequests::Cancel(replication::AppendId append) {
  commits_.erase(append);
  if (replica_.leader() != nullptr) leader().Forget(append);
}

void DelayedRequests::ConfirmLeadership(Callback done) {
  CHECK(checks_.emplace(leader().BeginRound(), std::move(done)).second) << replica_.name();
}

RemovalId DelayedRequests::RemoveRecords(Offset before, Callback done) {
  replica_.trimmer().RequestStart(before);
  return removals_.try_emplace(RemovalId(++last_id_), before, std::move(done)).first->first;
}

void DelayedRequests::RunCompleted() {
  if (replica_.leader() != nullptr) CompleteRequests();
  for (auto& [done, result] : std::exchange(completed_, {})) done(result);
}

void DelayedRequests::FailAll(const std::string& why) {
  CompleteRequests();
  const std::string named = absl::StrCat(replica_.name(), ": ", why);
  leader().FailWaitingAppends(
      MakeError(v1::LEADER_CHANGED_AFTER_APPEND,
                named + ". The records were not committed yet: they may be kept or lost. An "
                        "idempotent producer may send them again"));
  CompleteCommits();
  replica_.appender().FailWaiting(MakeError(v1::NOT_LEADER_OR_FOLLOWER, named));
  CompleteChecks(leader().round(), MakeError(v1::NOT_LEADER_OR_FOLLOWER, named));
  FailRemovals(MakeError(v1::NETWORK_EXCEPTION,
                         named + ". Not all in-sync replicas have deleted the records "
                                 "yet. Send the request to the new leader"));
  replica_.watchers().MarkChanged();
}

void DelayedRequests::CompleteRequests() {
  CompleteCommits();
  // Below the minimum ISR, the replicas that must answer the check may be gone for a long time.
  if (!leader().HasMinimumIsr() && !checks_.empty()) {
    CompleteChecks(
        leader().round(),
        MakeError(v1::NOT_ENOUGH_REPLICAS, replica_.name(),
                  " has fewer in-sync replicas than min.insync.replicas, so another broker may "
                  "have become its leader. Try again when 'conclave topic describe' shows "
                  "enough in-sync replicas"));
  }
  CompleteChecks(leader().ConfirmedRound(), absl::OkStatus());
  // Below the minimum ISR, a replica outside the ISR may become the leader. It may still have the
  // deleted records.
  if (!removals_.empty() && leader().CheckAppendToAll().ok()) {
    CompleteRemovals(leader().LogStartOfIsr(), absl::OkStatus());
  }
}

void DelayedRequests::CompleteCommits() {
  for (auto& released : leader().TakeReleased()) {
    if (auto waiting = commits_.extract(released.append))
      AddCompleted(std::move(waiting.mapped()), std::move(released.status));
  }
}

void DelayedRequests::CompleteChecks(replication::Round up_to, const absl::Status& result) {
  while (!checks_.empty() && checks_.begin()->first <= up_to)
    AddCompleted(std::move(checks_.extract(checks_.begin()).mapped()), result);
}

void DelayedRequests::CompleteRemovals(Offset up_to, const absl::Status& result) {
  for (auto next = removals_.begin(); next != removals_.end();) {
    if (const auto removal = next++; removal->second.first <= up_to)
      AddCompleted(std::move(removals_.extract(removal).mapped().second), result);
  }
}

}  // namespace conclave::broker
