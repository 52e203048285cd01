#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_PROCESSOR_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_PROCESSOR_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/partition/disk/disk_watch.h"
#include "broker/partition/disk/run_state.h"
#include "broker/partition/disk/sync_job.h"
#include "broker/partition/disk/sync_runner.h"
#include "broker/partition/isr_changes.h"
#include "broker/partition/lifecycle/journal_keeper.h"
#include "broker/partition/replica/partition_states.h"
#include "broker/partition/replica/pending_replicas.h"
#include "broker/partition/replica/replica_changes.h"
#include "broker/partition/replica_deadlines.h"
#include "broker/partition/streams/replication_receiver.h"
#include "broker/partition/streams/replication_sender.h"
#include "common/base/executor/executor.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Carries out what changes of replicas require: starts syncs and changes of files, sends records
// and acknowledgements to other brokers, proposes ISR changes, and completes requests. Also wakes
// up replicas at their deadlines.
//
// Not thread-safe; use it on `executor`. All references must outlive this object. Destroy it after
// the executor has stopped.
class ReplicaProcessor {
 public:
  struct Outputs {
    ReplicationSender& sender;
    ReplicationReceiver& receiver;
    IsrChanges& isr_changes;
    JournalKeeper& journal;
    ReplicaChanges& changes;
  };

  ReplicaProcessor(PartitionStates& partitions, PendingReplicas& pending, RunState& run_state,
                   SyncRunner& syncs, DiskWatch& disk, Outputs outputs, Executor& executor)
      : partitions_(partitions),
        pending_(pending),
        run_state_(run_state),
        syncs_(syncs),
        disk_(disk),
        outputs_(outputs),
        executor_(executor) {}

  // Processes replicas that have changed. PendingReplicas calls this.
  void Process(const std::vector<PartitionId>& changed);

  // `observer` is called after the changes of a replica have been processed.
  void SetObserver(std::function<void(Replica&)> observer) { observer_ = std::move(observer); }
  // `callback` is called whenever no sync is running any more.
  void SetOnIdle(std::function<void()> callback) { on_idle_ = std::move(callback); }
  bool HasRunningSyncs() const { return running_syncs_ > 0; }

 private:
  void ProcessOne(Replica& replica);
  void StartSync(Replica& replica);
  void FinishSync(const PartitionId& id, uint64_t incarnation, const log::LogSync& sync,
                  const absl::Status& result);
  // Returns when to look at the replica again, because of postponed work or a leader's deadline.
  static MonotonicTime NextCheck(const Replica& replica, MonotonicTime now);
  // Arranges that CheckDeadlines() runs at the earliest deadline, but not sooner than 100 ms
  // after `now`. An earlier check that is already scheduled stays.
  void ScheduleCheck(MonotonicTime now);
  void CheckDeadlines();

  PartitionStates& partitions_;
  PendingReplicas& pending_;
  RunState& run_state_;
  SyncRunner& syncs_;
  DiskWatch& disk_;
  const Outputs outputs_;
  Executor& executor_;
  std::function<void(Replica&)> observer_;
  std::function<void()> on_idle_;
  // Process() collects new syncs here, so that it can start them together.
  std::vector<SyncJob> new_syncs_;
  size_t running_syncs_ = 0;
  ReplicaDeadlines deadlines_;
  // Never() if no check is scheduled.
  MonotonicTime next_check_ = MonotonicTime::Never();
  TimerId check_timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_PROCESSOR_H_
