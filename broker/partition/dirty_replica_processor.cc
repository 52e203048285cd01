#include "broker/partition/dirty_replica_processor.h"

#include <algorithm>
#include <optional>

namespace conclave::broker {
namespace {

// Deadlines are checked at most this often. No check runs while there are no deadlines.
constexpr Duration kCheckInterval = Duration::Milliseconds(100);

}  // namespace

void DirtyReplicaProcessor::Process(const std::vector<PartitionId>& changed) {
  executor_.CheckCurrent();
  for (const PartitionId& id : changed) {
    Replica* replica = partitions_.FindReplica(id);
    if (replica != nullptr && replica->SetPending(false)) ProcessOne(*replica);
  }
  if (!new_syncs_.empty()) syncs_.Run(std::exchange(new_syncs_, {}));
  outputs_.sender.Flush();
  outputs_.receiver.Flush();
  outputs_.isr_changes.Flush();
  if (run_state_.IsRunning()) outputs_.journal.Update();
}

void DirtyReplicaProcessor::ProcessOne(Replica& replica) {
  if (run_state_.has_failed()) return;
  if (replica.syncs().IsSyncDue() && run_state_.IsRunning()) StartSync(replica);
  if (replication::LeaderReplica* leader = replica.leader()) {
    if (auto proposal = leader->TakeProposal()) {
      outputs_.isr_changes.Propose(replica.id(), leader->leader_epoch(), *proposal);
    }
    outputs_.sender.Offer(replica);
  } else {
    outputs_.receiver.Offer(replica);
  }
  replica.ProcessPending();
  const MonotonicTime now = executor_.clock().Now();
  deadlines_.Add(replica.id(), NextCheck(replica, now));
  ScheduleCheck(now);
  // Offer() must follow NextCheck(). Otherwise both would miss a postponed file change that becomes
  // due between them, and the change would never start.
  outputs_.changes.Offer(replica);
  if (observer_) observer_(replica);
}

void DirtyReplicaProcessor::StartSync(Replica& replica) {
  auto sync = replica.syncs().BeginSync();
  if (!sync.ok()) {
    if (!replica.log().failure().ok()) run_state_.Fail(sync.status());
    return;
  }
  ++running_syncs_;
  const MonotonicTime started = executor_.clock().Now();
  if (!sync->low_priority()) disk_.SyncStarted(started);
  new_syncs_.push_back({*std::move(sync), &executor_,
                        [this, started, id = replica.id(), incarnation = replica.incarnation()](
                            const log::LogSync& done, const absl::Status& result) {
                          if (!done.low_priority())
                            disk_.SyncFinished(started, executor_.clock().Now());
                          outputs_.delays.AddSync(done.low_priority()
                                                      ? std::nullopt
                                                      : std::optional(done.finished_at() - started),
                                                  done.new_bytes());
                          FinishSync(id, incarnation, done, result);
                        }});
}

void DirtyReplicaProcessor::FinishSync(const PartitionId& id, uint64_t incarnation,
                                       const log::LogSync& sync, const absl::Status& result) {
  --running_syncs_;
  Replica* replica = partitions_.FindReplica(id);
  if (replica != nullptr && replica->incarnation() == incarnation) {
    const absl::Status finished = replica->syncs().FinishSync(sync, result);
    // If the error is not temporary, the state on disk is unknown, and a second sync could succeed
    // wrongly.
    if (!finished.ok() && !replica->log().failure().ok()) return run_state_.Fail(finished);
    pending_.Add(*replica);
  }
  // `on_idle_` may remove the replica, so no ReplicaHandle may exist here.
  if (running_syncs_ == 0 && on_idle_) on_idle_();
}

MonotonicTime DirtyReplicaProcessor::NextCheck(Replica& replica, MonotonicTime now) {
  if (replica.syncs().NeedsSync() || replica.file_changes().IsPostponed()) return now;
  const replication::LeaderReplica* leader = replica.leader();
  return leader == nullptr ? MonotonicTime::Never() : leader->NextDeadline();
}

void DirtyReplicaProcessor::ScheduleCheck(MonotonicTime now) {
  const MonotonicTime when = std::max(now + kCheckInterval, deadlines_.Earliest());
  if (when >= next_check_) return;
  if (next_check_ != MonotonicTime::Never()) executor_.Cancel(check_timer_);
  next_check_ = when;
  check_timer_ = executor_.PostAt(when, [this] {
    next_check_ = MonotonicTime::Never();
    CheckDeadlines();
  });
}

void DirtyReplicaProcessor::CheckDeadlines() {
  const MonotonicTime now = executor_.clock().Now();
  for (const PartitionId& id : deadlines_.TakeDue(now)) {
    Replica* replica = partitions_.FindReplica(id);
    if (replica == nullptr) continue;
    if (replica->syncs().IsSyncDue()) pending_.Add(*replica);
    replication::LeaderReplica* leader = replica->leader();
    if (leader != nullptr && leader->NextDeadline() <= now) {
      leader->Tick(now);
      pending_.Add(*replica);
    }
    deadlines_.Add(id, NextCheck(*replica, now));
    outputs_.changes.Offer(*replica);
  }
  ScheduleCheck(now);
}

}  // namespace conclave::broker
