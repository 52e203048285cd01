#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_MANAGER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_MANAGER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/checkpoints/partition_file.h"
#include "broker/partition/dirty_replica_processor.h"
#include "broker/partition/disk/data_directory.h"
#include "broker/partition/disk/delay_meter.h"
#include "broker/partition/disk/disk_hang_detector.h"
#include "broker/partition/disk/file_work_queue.h"
#include "broker/partition/disk/free_space_monitor.h"
#include "broker/partition/disk/replica_report.h"
#include "broker/partition/disk/shard_run_state.h"
#include "broker/partition/disk/sync_runner.h"
#include "broker/partition/disk/write_failure_tracker.h"
#include "broker/partition/isr_change_sender.h"
#include "broker/partition/leadership/leadership_context.h"
#include "broker/partition/leadership/leadership_lease.h"
#include "broker/partition/lifecycle/adjustable_timer.h"
#include "broker/partition/lifecycle/checkpointer.h"
#include "broker/partition/lifecycle/compactor.h"
#include "broker/partition/lifecycle/damaged_log_repairer.h"
#include "broker/partition/lifecycle/journal_space_reclaimer.h"
#include "broker/partition/lifecycle/log_creator.h"
#include "broker/partition/lifecycle/log_recovery.h"
#include "broker/partition/lifecycle/log_remover.h"
#include "broker/partition/lifecycle/partition_remover.h"
#include "broker/partition/lifecycle/producer_expiry.h"
#include "broker/partition/lifecycle/replica_opener.h"
#include "broker/partition/lifecycle/scrubber.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/file_change_runner.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica/topic_traffic.h"
#include "broker/partition/replica_reporter.h"
#include "broker/partition/replication/catch_up_rate_controller.h"
#include "broker/partition/replication/replication_receiver.h"
#include "broker/partition/replication/replication_sender.h"
#include "broker/partition/role_assigner.h"
#include "broker/partition/shared_directory.h"
#include "common/base/budget/memory_share.h"
#include "common/base/executor/executor.h"
#include "common/base/fs/file_system.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/delta.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/shard_scope.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"

namespace conclave::broker {

// Owns all partitions of one shard, from its start to its stop. It creates and removes their logs
// as the cluster's metadata demands. RoleAssigner and the other classes of this folder do the rest.
//
// Not thread-safe; use it on `Environment::executor`. All references must outlive this object.
// Destroy it after the executors have stopped.
class ReplicaManager {
 public:
  struct Options {
    ClusterId cluster_id;
    ShardScope shard;
    // The index of this shard within its broker.
    int number = 0;
    Duration replica_lag_time_max;
    // How long the logs of deleted topics stay on disk.
    Duration file_delete_delay = Duration::Seconds(60);
    Duration retention_check_interval = Duration::Seconds(60);
    // The broker refuses new records while the disk has fewer free bytes than this.
    uint64_t free_bytes_min = 0;
    // The total size of recently appended batches that stay in memory for all partitions. The
    // shards of a broker share this memory limit.
    MemoryShare tail_memory{size_t{32} << 20};
    // Limits the replication traffic to replicas outside the ISR. All shards of a broker share this
    // object.
    std::shared_ptr<CatchUpRateController> copy_pace = std::make_shared<CatchUpRateController>();
    uint64_t copy_floor = CatchUpRateController::kDefaultFloor;
    Compactor::Options compaction;
    ProducerExpiry::Options producers = {};
    Scrubber::Options scrubbing = {};
  };
  struct Environment {
    Transport& transport;
    Executor& executor;
    // Runs tasks that block on disk I/O for a long time and do not belong to one partition.
    Executor& background;
    FileSystem& fs;
    SyncRunner& syncs;
    // The threads that read records from files; at least one.
    std::vector<Executor*> readers;
    // The threads that create, truncate and delete files.
    FileWorkQueue::IoThreads file_threads;
    Random random;
    // Sends requests to the active controller, with responses on `executor`.
    FailoverCaller& controllers;
    // Called on `executor` when the disk has failed. The callee must take the directory offline.
    std::function<void(const absl::Status&)> on_failed;
    // Receives each change of the report for the controller. Called on `executor`.
    std::function<void(const ReplicaReport&)> on_report;
    // Receives the set of partitions whose leadership lease has expired, whenever the set changes.
    // Called on `executor`.
    std::function<void(const std::set<PartitionId>&)> on_unconfirmed;
  };

  ReplicaManager(Options options, Environment environment, SharedDirectory& directory);
  ~ReplicaManager();

  void AddMethods(MethodTable& table);
  // Applies the options that can change at run time: all times and limits except `tail_memory`.
  void SetOptions(const Options& options);

  // Removes the clean-stop marker and opens all logs of the shard. Calls `done` when each
  // one is open or known to be damaged. on_report() has been called before that if there is
  // something to report. See LogRecovery::Start() for `on_journal_read`.
  void Recover(std::function<void()> done, LogRecovery::OnJournalRead on_journal_read);

  // Applies the cluster's metadata, which has changed by `delta`. It takes effect after
  // SetBrokerEpoch() and Recover().
  void OnMetadata(const MetadataImage& image, const MetadataDelta& delta);
  // Sets the epoch under which this broker is registered. The metadata must already contain this
  // registration.
  void SetBrokerEpoch(BrokerEpoch epoch);
  // The current broker epoch; nullopt before the first registration.
  std::optional<BrokerEpoch> broker_epoch() const { return epoch_; }
  BrokerId self() const { return options_.shard.broker; }
  const ShardScope& scope() const { return options_.shard; }
  const MetadataImage& image() const { return image_; }

  // `observer` is called after a change of the metadata has been applied to all partitions.
  void SetMetadataObserver(std::function<void(const MetadataDelta&)> observer) {
    metadata_observer_ = std::move(observer);
  }
  // `observer` is called after the metadata observer, with each partition whose replica, metadata
  // or lease may have changed. The observer can then check whether a Leadership has ended, or can
  // begin. The call never happens within a callback of a replica.
  void AddLeadershipObserver(std::function<void(const PartitionId&)> observer) {
    leadership_observers_.push_back(std::move(observer));
  }
  LeadershipContext& leaderships() { return leaderships_; }
  RoleAssigner& roles() { return roles_; }
  // `observer` is called after the changes of a replica have been processed.
  void SetReplicaObserver(std::function<void(Replica&)> observer) {
    processor_.SetObserver(std::move(observer));
  }

  // Returns the replica of a partition for reading; nullptr if its log is not open here.
  const Replica* Find(const PartitionId& id) const { return partitions_.FindReplica(id); }
  // Returns the replica of a partition for changing it; an empty handle if its log is not open
  // here.
  ReplicaHandle FindForUpdate(const PartitionId& id) {
    return {pending_, partitions_.FindReplica(id)};
  }
  const LocalPartitionRegistry& partitions() const { return partitions_; }
  const Compactor& compactor() const { return compactor_; }
  const ProducerExpiry& producer_expiry() const { return producer_expiry_; }
  const Scrubber& scrubber() const { return scrubber_; }
  const DamagedLogRepairer& damage_repair() const { return repair_; }
  const FreeSpaceMonitor& space() const { return opener_.space(); }
  const WriteFailureTracker& write_failures() const { return opener_.write_failures(); }
  const ReplicaReport& report() const { return reporter_.current(); }
  LeadershipLease& lease() { return lease_; }
  const LeadershipLease& lease() const { return lease_; }
  TrafficByTopic& traffic() { return opener_.traffic(); }
  // The number of the shard in the broker.
  int number() const { return options_.number; }
  CatchUpRateController& copy_pace() const { return *options_.copy_pace; }
  ReadScheduler& reads() { return reads_; }
  const ReadScheduler& reads() const { return reads_; }
  // Reports that a consumer reads from a follower of this shard.
  void NoteReader(const Replica& follower) {
    follower.watchers().NoteReader();
    receiver_.NoteReader();
  }
  const ReplicationReceiver& receiver() const { return receiver_; }
  // Detects whether the disk hangs. May be used on any thread.
  DiskHangDetector& disk() { return disk_; }
  // May be used on any thread.
  DelayMeter& delays() { return delays_; }
  // True from the time at which the partitions get their roles until the broker stops. During this
  // time, the executor never waits for the disk.
  bool is_serving() const { return has_roles_ && run_state_.IsRunning(); }

  // Stops serving all partitions, because the directory has failed. The shard acknowledges no more
  // records.
  void Fail(const absl::Status& why) { run_state_.Fail(why); }

  // Stops cleanly. Requests that arrive from now on are refused, because no replica has a role any
  // more. `done` gets the broker epoch for the clean-stop marker, which may be written if all
  // shards of the directory succeed.
  using OnClosed = std::function<void(const absl::StatusOr<BrokerEpoch>&)>;
  void Close(OnClosed done);

 private:
  // Returns true if the metadata can be applied to the partitions.
  bool IsReady() const { return recovery_.has_finished() && epoch_ && run_state_.IsRunning(); }

  void ReplaceDamagedLog(const PartitionId& id);
  void OnTruncated(const PartitionId& id, const absl::Status& result);
  void RefreshSetAside();
  // Wakes the fetches that wait on follower replicas, so that they check whether the follower may
  // still serve them. A broker that cannot reach the controller may follow a former leader.
  void EndFollowerReads();
  LogCreator::Events CreatorEvents();

  // Called for a log that could not be opened because of too few file descriptors or too little
  // disk space. If the partition is not assigned to this broker, moves the log away and returns
  // true. Otherwise, or before the broker is registered, returns false, and the log must be opened.
  bool SkipUnassignedLog(const DataDirectory::Found& found);
  // Completes the startup of the data directory, once all its shards have opened their logs.
  // Returns false while the directory is not ready; ApplyAll() is then called again.
  bool StartDirectory();
  // Returns the identity under which the directory stores an open or damaged log.
  log::PartitionIdentity StoredIdentityOf(const PartitionId& id) const;
  void ReportProgress();
  void OnProgressOfOthers();
  void EndRoles();
  // Passes the changes of partitions since the last call to the controller and to the observers.
  void Publish(const MetadataDelta* delta = nullptr);
  void NotifyLeadershipObservers();
  void OnLeaseChanged(const std::vector<PartitionId>& changed);
  // Applies the metadata to a partition again after its log has changed, and notifies the
  // controller and the observers.
  void Reapply(const PartitionId& id);

  void ApplyAll();
  void Apply(const MetadataDelta& delta);
  void ApplyPartition(const PartitionId& id);
  void DeletePartitionsOf(TopicId topic);

  std::optional<log::PartitionIdentity> IdentityOfNewLog(const PartitionId& id);
  void OnLogCreated(const log::PartitionIdentity& identity, LogCreator::OpenedLog log);
  void RetryFailedCreations();

  void EverySecond();
  void FreeUploadedSpace();
  void CheckRoomForOldLogs();
  void CheckRetention();
  void CloseWhenIdle();
  // Ends a clean stop of a broker whose partitions have not had a role yet. If the previous stop
  // was clean, the logs have not changed since, so the next start can rely on them, too.
  absl::StatusOr<BrokerEpoch> CloseUnused() const;

  // The options passed to the constructor. SetOptions() does not update this member.
  const Options options_;
  const Environment environment_;
  SharedDirectory& shared_;
  const std::shared_ptr<DataDirectory> directory_;
  ShardRunState run_state_;
  LocalPartitionRegistry partitions_;
  DirtyReplicaQueue pending_;
  MetadataImage image_;
  ReadScheduler reads_;
  DelayMeter delays_;
  ReplicationSender sender_;
  ReplicationReceiver receiver_;
  IsrChangeSender isr_changes_;
  DiskHangDetector disk_;
  FileWorkQueue file_work_;
  FileChangeRunner changes_;
  LogRemover logs_;
  JournalSpaceReclaimer journal_;
  DirtyReplicaProcessor processor_;
  ReplicaOpener opener_;
  LogRecovery recovery_;
  LogCreator creator_;
  Checkpointer checkpointer_;
  PartitionRemover remover_;
  DamagedLogRepairer repair_;
  ReplicaReporter reporter_;
  Compactor compactor_;
  LeadershipLease lease_;
  RoleAssigner roles_{
      options_.shard,
      image_,
      {partitions_, pending_, receiver_, checkpointer_, repair_, environment_.executor}};
  LeadershipContext leaderships_{partitions_, pending_, lease_,
                                 run_state_,  reads_,   environment_.executor};
  ProducerExpiry producer_expiry_{options_.producers, partitions_};
  Scrubber scrubber_{options_.scrubbing,
                     {partitions_, reads_, environment_.fs, environment_.executor,
                      directory_->path(), options_.shard.index, options_.shard.count}};
  AdjustableTimer retention_timer_{options_.retention_check_interval, environment_.executor,
                                   [this] { CheckRetention(); }};
  std::function<void(const MetadataDelta&)> metadata_observer_;
  std::vector<std::function<void(const PartitionId&)>> leadership_observers_;
  // The changed partitions of which the leadership observers have not been notified yet.
  std::set<PartitionId> changed_;
  std::optional<BrokerEpoch> epoch_;
  // True after the metadata has been applied to all partitions for the first time.
  bool has_roles_ = false;
  bool has_reported_logs_ = false;
  // The ShardBarrier step that all shards must reach before this shard creates a log. By then they
  // have moved away the logs of purged topics, whose names a new topic may reuse.
  uint64_t step_ = 2;
  bool is_refreshing_set_aside_ = false;
  // The callback of Close(). It is set while a clean stop waits for running work.
  OnClosed on_closed_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_MANAGER_H_
