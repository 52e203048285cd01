#ifndef CONCLAVE_BROKER_PARTITION_TESTING_PARTITION_WORLD_H_
#define CONCLAVE_BROKER_PARTITION_TESTING_PARTITION_WORLD_H_

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/log/testing/log_testing.h"
#include "broker/partition/disk/data_directory.h"
#include "broker/partition/disk/delay_meter.h"
#include "broker/partition/disk/disk_hang_detector.h"
#include "broker/partition/disk/file_work_queue.h"
#include "broker/partition/disk/shard_run_state.h"
#include "broker/partition/leadership/leadership_context.h"
#include "broker/partition/leadership/leadership_lease.h"
#include "broker/partition/lifecycle/replica_opener.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/file_change_runner.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/testing/executor_syncs.h"
#include "common/base/fs/sim_file_system.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/testing.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::broker {

inline void SetTopicConfig(Replica& replica, const TopicConfig& config) {
  ReplicaMetadata metadata = replica.metadata();
  metadata.config = config;
  replica.SetMetadata(std::move(metadata));
}

// The partitions of one broker, without its network and without metadata. Everything runs in
// virtual time. For the unit tests of this folder.
class PartitionWorld {
 public:
  // `fs` has the files of an earlier process; nullptr starts with an empty data directory.
  // `tail_bytes` of the newest batches stay in memory.
  explicit PartitionWorld(std::unique_ptr<SimFileSystem> files = nullptr, size_t tail_bytes = 0)
      : fs(files != nullptr ? std::move(files) : NewDisk()),
        directory(OpenDirectory(*fs)),
        run_state(*directory, [this](const absl::Status& why) { fatal = why; }),
        pending(executor,
                [this](const std::vector<PartitionId>& ids) {
                  for (const PartitionId& id : ids) {
                    Replica* replica = partitions.FindReplica(id);
                    if (replica == nullptr || !replica->SetPending(false)) continue;
                    replica->ProcessPending();
                    changes.Offer(*replica);
                  }
                }),
        opener({.self = BrokerId(1),
                .replica_lag_time_max = Duration::Seconds(10),
                .tail_memory = MemoryShare(tail_bytes)},
               directory, *fs, partitions, pending, delays, clock) {}
  ~PartitionWorld() { partitions.TakeReplicas(); }

  static PartitionId Id(int32_t partition) {
    return {metadata_testing::TopicNumber(1), PartitionIndex(partition)};
  }
  static log::PartitionIdentity Identity(int32_t partition) {
    return {"t", metadata_testing::TopicNumber(1), PartitionIndex(partition)};
  }

  // Creates the log of a partition and opens it.
  Replica& Create(int32_t partition) {
    log::PartitionIdentity identity = Identity(partition);
    const auto created = directory->Create({&identity, 1});
    EXPECT_TRUE(created.ok()) << created.status();
    Open(partition, ReplicaOpener::Origin::kCreated);
    return *partitions.FindReplica(Id(partition));
  }
  void Open(int32_t partition, ReplicaOpener::Origin origin) {
    const std::string path = "data/t-" + std::to_string(partition);
    auto log = log::PartitionLog::Open(*fs, path, opener.OptionsFor(Id(partition), origin));
    const absl::Status added = opener.Add(path, Identity(partition), std::move(log), origin);
    EXPECT_TRUE(added.ok()) << added;
  }

  // Makes the replica the only one of its partition, appends `records` batches of one record, and
  // syncs them. They are committed then.
  void AppendCommitted(Replica& replica, int records, const log_testing::BatchSpec& spec = {}) {
    SetTopicConfig(replica, ResolveTopicConfig({}, 1));
    Lead(replica, LeaderEpoch(1));
    for (int i = 0; i < records; ++i) {
      const Buffer batch = log_testing::MakeBatch(spec);
      EXPECT_TRUE(replica.appender().AppendAsLeader(batch, log_testing::HeaderOf(batch)).ok());
    }
    Sync(replica);
    ASSERT_EQ(replica.high_watermark(), replica.log().log_end());
  }
  void Lead(Replica& replica, LeaderEpoch epoch, std::vector<BrokerId> isr = {BrokerId(1)}) {
    replication::PartitionState state;
    state.leader_epoch = epoch;
    state.replicas = state.isr = std::move(isr);
    replica.Lead(state, /*min_isr=*/1, {});
  }

  void Sync(Replica& replica) {
    auto sync = replica.syncs().BeginSync();
    ASSERT_TRUE(sync.ok()) << sync.status();
    const absl::Status result = sync->Run();
    ASSERT_TRUE(replica.syncs().FinishSync(*sync, result).ok());
  }

  void RunFor(Duration duration) { scheduler.RunFor(duration); }

  // Ends the process without a clean stop, and returns the disk for the next one.
  std::unique_ptr<SimFileSystem> TakeDiskAfterCrash() {
    partitions.TakeReplicas();
    fs->KillProcess();
    return std::move(fs);
  }

  SimScheduler scheduler;
  SimClock clock{scheduler};
  SimExecutor executor{scheduler, clock};
  SimExecutor background{scheduler, clock};
  SimExecutor disk{scheduler, clock};
  ExecutorSyncs io_threads{disk};
  SimExecutor reader{scheduler, clock};
  ReadScheduler reads{{&reader}, executor};
  // Runs all lanes of `file_work`.
  SimExecutor files{scheduler, clock};
  FileWorkQueue file_work{{&files, &files, &files}, executor};
  DiskHangDetector disk_watch{"data"};
  std::unique_ptr<SimFileSystem> fs;
  std::shared_ptr<DataDirectory> directory;
  // The error after which the process would have ended.
  absl::Status fatal;
  ShardRunState run_state;
  LocalPartitionRegistry partitions;
  DirtyReplicaQueue pending;
  DelayMeter delays;
  ReplicaOpener opener;
  FileChangeRunner changes{partitions, pending, run_state, file_work, disk_watch, clock};
  LeadershipLease lease{partitions, pending, executor, [](const auto&) {}};
  LeadershipContext leaderships{partitions, pending, lease, run_state, reads, executor};

 private:
  static std::unique_ptr<SimFileSystem> NewDisk() {
    auto disk = std::make_unique<SimFileSystem>();
    EXPECT_TRUE(disk->CreateDirectory("data").ok());
    return disk;
  }
  static std::unique_ptr<DataDirectory> OpenDirectory(FileSystem& files) {
    auto opened = DataDirectory::Open(files, "data");
    EXPECT_TRUE(opened.ok()) << opened.status();
    return *std::move(opened);
  }
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_TESTING_PARTITION_WORLD_H_
