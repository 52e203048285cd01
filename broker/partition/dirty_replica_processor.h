#ifndef CONCLAVE_BROKER_PARTITION_DIRTY_REPLICA_PROCESSOR_H_
#define CONCLAVE_BROKER_PARTITION_DIRTY_REPLICA_PROCESSOR_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/partition/disk/delay_meter.h"
#include "broker/partition/disk/disk_hang_detector.h"
#include "broker/partition/disk/shard_run_state.h"
#include "broker/partition/disk/sync_job.h"
#include "broker/partition/disk/sync_runner.h"
#include "broker/partition/isr_change_sender.h"
#include "broker/partition/lifecycle/journal_space_reclaimer.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/file_change_runner.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica_deadlines.h"
#include "broker/partition/replication/replication_receiver.h"
#include "broker/partition/replication/replication_sender.h"
#include "common/base/executor/executor.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Does the work that is due after the state of a replica has changed: starts syncs and changes of
// files, sends records and acknowledgements to other brokers, proposes ISR changes, and completes
// requests. Also wakes up replicas at their deadlines.
//
// Not thread-safe; use it on `executor`. All references must outlive this object. Destroy it after
// the executor has stopped.
class DirtyReplicaProcessor {
 public:
  struct Outputs {
    ReplicationSender& sender;
    ReplicationReceiver& receiver;
    IsrChangeSender& isr_changes;
    JournalSpaceReclaimer& journal;
    FileChangeRunner& changes;
    DelayMeter& delays;
  };

  DirtyReplicaProcessor(LocalPartitionRegistry& partitions, DirtyReplicaQueue& pending,
                        ShardRunState& run_state, SyncRunner& syncs, DiskHangDetector& disk,
                        Outputs outputs, Executor& executor)
      : partitions_(partitions),
        pending_(pending),
        run_state_(run_state),
        syncs_(syncs),
        disk_(disk),
        outputs_(outputs),
        executor_(executor) {}

  // Processes replicas that have changed. DirtyReplicaQueue calls this.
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
  static MonotonicTime NextCheck(Replica& replica, MonotonicTime now);
  // Arranges that CheckDeadlines() runs at the earliest deadline, but not sooner than 100 ms
  // after `now`. An earlier check that is already scheduled stays.
  void ScheduleCheck(MonotonicTime now);
  void CheckDeadlines();

  LocalPartitionRegistry& partitions_;
  DirtyReplicaQueue& pending_;
  ShardRunState& run_state_;
  SyncRunner& syncs_;
  DiskHangDetector& disk_;
  const Outputs outputs_;
  Executor& executor_;
  std::function<void(Replica&)> observer_;
  std::function<void()> on_idle_;
  // Process() collects new syncs here, so that it can start them together.
  std::vector<SyncJob> new_syncs_;
  size_t running_syncs_ = 0;
  ReplicaDeadlines deadlines_;
  // The time of the next CheckDeadlines(); Never() if no check is scheduled.
  MonotonicTime next_check_ = MonotonicTime::Never();
  TimerId check_timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DIRTY_REPLICA_PROCESSOR_H_
