#include "broker/partition/lifecycle/damaged_log_repairer.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {
namespace {

using metadata_testing::BatchOf;
using metadata_testing::PartitionOn;

const BrokerId kSelf(1);

// This is broker 1. Partition t-0 has replicas on the brokers 1 and 2. The log of this broker has
// lost records.
class DamagedLogRepairerTest : public testing::Test {
 protected:
  static constexpr char kFirstSegment[] = "data/t-0/00000000000000000000.log";

  DamagedLogRepairerTest() {
    Apply(BatchOf().Cluster(ClusterId::FromRandom(7, 7)));
    Apply(BatchOf().Register(1).Register(2));
    Apply(BatchOf().Fenced(1, 2, false).Fenced(2, 2, false));
    Apply(BatchOf()
              .Topic(PartitionWorld::Id(0).topic, "t")
              .Whole(PartitionWorld::Id(0).topic, 0, PartitionOn({1, 2})));
  }

  void Apply(const BatchOf& batch) {
    const MetadataPosition next{LogIndex(image_.position().index.value() + 1), Term(1)};
    const absl::Status applied = image_.Apply(next, batch.batch());
    ASSERT_TRUE(applied.ok()) << applied;
  }

  // Returns the next state of the partition, with another leader and ISR.
  Partition State(int leader, const std::vector<int>& isr) {
    Partition partition = PartitionOn({1, 2});
    partition.leader_epoch = LeaderEpoch(++last_epoch_);
    partition.partition_epoch = PartitionEpoch(last_epoch_);
    partition.leader = BrokerId(leader);
    partition.isr.clear();
    for (const int member : isr) partition.isr.push_back(BrokerId(member));
    return partition;
  }

  static std::unique_ptr<SimFileSystem> DiskWithDamagedLog() {
    PartitionWorld world;
    world.AppendCommitted(world.Create(0), 3);
    EXPECT_TRUE(world.directory
                    ->WriteHighWatermarks(
                        {{{PartitionWorld::Id(0).topic, PartitionWorld::Id(0).index}, Offset(3)}})
                    .ok());
    auto disk = world.TakeDiskAfterCrash();
    disk->FlipBits(kFirstSegment, 70);
    return disk;
  }

  void Repair(const Partition& partition) {
    repair_.SetOnOpened([](const PartitionId&) {});
    repair_.Repair(PartitionWorld::Id(0), partition);
    world_.RunFor(Duration::Milliseconds(1));
  }

  void OpenDamagedLog() {
    world_.Open(0, ReplicaOpener::Origin::kEarlierProcess);
    ASSERT_NE(world_.partitions.FindDamagedLog(PartitionWorld::Id(0)), nullptr);
  }

  PartitionWorld world_{DiskWithDamagedLog()};
  MetadataImage image_;
  int last_epoch_ = 0;
  Checkpointer checkpointer_{world_.directory, world_.partitions, world_.pending,
                             world_.run_state, world_.executor,   world_.background};
  LogRemover logs_{world_.directory, Duration::Seconds(60), world_.run_state,
                   world_.file_work, world_.executor,       world_.background};
  const ShardScope shard_{kSelf, metadata_testing::DirectoryOf(kSelf)};
  PartitionRemover remover_{shard_,        image_, world_.partitions,
                            checkpointer_, logs_,  [](const PartitionId&) {}};
  DamagedLogRepairer repair_{shard_,
                             image_,
                             {world_.directory, *world_.fs, world_.file_work, world_.partitions,
                              world_.opener, remover_, logs_, world_.run_state}};
};

TEST_F(DamagedLogRepairerTest, KeepsTheLogWhileTheControllerCountsOnIt) {
  OpenDamagedLog();
  Repair(State(2, {1, 2}));
  EXPECT_NE(world_.partitions.FindDamagedLog(PartitionWorld::Id(0)), nullptr);
  Repair(State(kNoBroker.value(), {2}));
  EXPECT_NE(world_.partitions.FindDamagedLog(PartitionWorld::Id(0)), nullptr)
      << "there is no leader to copy from";
  EXPECT_EQ(repair_.repairs(), 0u);
}

TEST_F(DamagedLogRepairerTest, NeverDeletesTheLogWhenTheLeaderMayLackRecords) {
  OpenDamagedLog();
  Partition partition = State(2, {2});
  partition.note = "unclean election of broker 2";
  Repair(partition);
  EXPECT_EQ(world_.partitions.FindDamagedLog(PartitionWorld::Id(0)), nullptr);
  EXPECT_EQ(world_.directory->ListQuarantine(DataDirectory::Quarantine::kStray)->size(), 1u);
}

TEST_F(DamagedLogRepairerTest, RemovesTheLogWhenTheLeaderHasAllRecords) {
  OpenDamagedLog();
  Repair(State(2, {2}));
  EXPECT_EQ(world_.partitions.FindDamagedLog(PartitionWorld::Id(0)), nullptr);
  EXPECT_TRUE(checkpointer_.IsStale(PartitionWorld::Id(0)));
  EXPECT_EQ(repair_.repairs(), 1u);
  EXPECT_EQ(world_.directory->ListQuarantine(DataDirectory::Quarantine::kDamaged)->size(), 1u);
}

TEST_F(DamagedLogRepairerTest, KeepsTheDamagedLogUntilThisReplicaIsInSyncAgain) {
  OpenDamagedLog();
  Repair(State(2, {2}));
  Apply(BatchOf().Change(PartitionWorld::Id(0).topic, 0, State(2, {2})));
  repair_.DeleteReplacedLogs();
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(world_.directory->ListQuarantine(DataDirectory::Quarantine::kDamaged)->size(), 1u);
  world_.Create(0);
  Apply(BatchOf().Change(PartitionWorld::Id(0).topic, 0, State(2, {2, 1})));
  repair_.DeleteReplacedLogs();
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(world_.directory->ListQuarantine(DataDirectory::Quarantine::kDamaged)->size(), 0u);
}

TEST_F(DamagedLogRepairerTest, DeletesTheDamagedLogForRoomOnlyIfTwoOtherReplicasAreInSync) {
  const auto kept = [this] {
    world_.RunFor(Duration::Seconds(1));
    return world_.directory->ListQuarantine(DataDirectory::Quarantine::kDamaged)->size();
  };
  OpenDamagedLog();
  Repair(State(2, {2}));
  Apply(BatchOf().Change(PartitionWorld::Id(0).topic, 0, State(2, {2})));
  ASSERT_EQ(kept(), 1u);
  repair_.DeleteReplacedLogs(/*needs_room=*/true);
  EXPECT_EQ(kept(), 1u);

  Apply(BatchOf().Register(3));
  Partition with_three = State(2, {2, 3});
  with_three.replicas = PartitionOn({1, 2, 3}).replicas;
  Apply(BatchOf().Whole(PartitionWorld::Id(0).topic, 0, with_three));
  repair_.DeleteReplacedLogs();
  EXPECT_EQ(kept(), 1u);
  repair_.DeleteReplacedLogs(/*needs_room=*/true);
  EXPECT_EQ(kept(), 0u);
}

TEST_F(DamagedLogRepairerTest, KeepsTheOldLogForGoodIfALeaderWasElectedWithoutIt) {
  logs_.SetJudge(std::bind_front(&PartitionRemover::FateOfDeleted, &remover_));
  OpenDamagedLog();
  Repair(State(2, {2}));
  Partition elected = State(2, {2});
  elected.not_compared = {BrokerId(1)};
  Apply(BatchOf().Change(PartitionWorld::Id(0).topic, 0, elected));
  repair_.DeleteReplacedLogs();
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(world_.directory->ListQuarantine(DataDirectory::Quarantine::kStray)->size(), 1u);
}

TEST_F(DamagedLogRepairerTest, KeepsTheOldLogForGoodIfTheIncompleteCopyIsElected) {
  logs_.SetJudge(std::bind_front(&PartitionRemover::FateOfDeleted, &remover_));
  OpenDamagedLog();
  Repair(State(2, {2}));
  world_.Create(0);
  Partition elected = State(1, {1});
  elected.note = "unclean election of broker 1";
  Apply(BatchOf().Change(PartitionWorld::Id(0).topic, 0, elected));
  repair_.DeleteReplacedLogs();
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(world_.directory->ListQuarantine(DataDirectory::Quarantine::kStray)->size(), 1u);
  EXPECT_EQ(remover_.FateOfDeleted(PartitionWorld::Id(0), /*is_due=*/true),
            LogRemover::Fate::kKeep);
}

TEST_F(DamagedLogRepairerTest, OpensWhatIsLeftIfAnOperatorHasElectedThisReplica) {
  OpenDamagedLog();
  Repair(State(1, {1}));
  EXPECT_TRUE(world_.fatal.ok()) << world_.fatal;
  EXPECT_EQ(world_.partitions.FindDamagedLog(PartitionWorld::Id(0)), nullptr);
  const Replica* replica = world_.partitions.FindReplica(PartitionWorld::Id(0));
  ASSERT_NE(replica, nullptr);
  EXPECT_LT(replica->log().log_end(), Offset(3)) << "the records after the damage are lost";
}

TEST_F(DamagedLogRepairerTest, ALogMayBeRemovedWhileItIsOpened) {
  OpenDamagedLog();
  world_.files.Pause();
  Repair(State(1, {1}));
  remover_.Remove(PartitionWorld::Id(0), DataDirectory::Quarantine::kDeleted);
  world_.files.Resume();
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(world_.partitions.FindReplica(PartitionWorld::Id(0)), nullptr);
  EXPECT_FALSE(*world_.fs->Exists("data/t-0"));
}

TEST_F(DamagedLogRepairerTest, FindsADirectoryThatIsMissing) {
  repair_.FindMissingLogs();
  const DamagedLog* missing = world_.partitions.FindDamagedLog(PartitionWorld::Id(0));
  ASSERT_NE(missing, nullptr);
  EXPECT_EQ(missing->directory, "");
  EXPECT_NE(missing->what.find("up to offset 3"), std::string::npos) << missing->what;
  Repair(State(2, {2}));
  EXPECT_EQ(world_.partitions.FindDamagedLog(PartitionWorld::Id(0)), nullptr);
}

TEST_F(DamagedLogRepairerTest, AMissingLogCountsAsDamagedBeforeTheFirstElectionAfterARecovery) {
  Partition partition = State(kNoBroker.value(), {});
  partition.leader_epoch = LeaderEpoch(kRecoveryEpochStep);
  partition.stopped_uncleanly = {BrokerId(1), BrokerId(2)};
  EXPECT_FALSE(repair_.MarkIfLostInRecovery(PartitionWorld::Id(0), partition));
  MetadataContents contents = image_.contents();
  contents.recovered_from.push_back({QuorumId::FromRandom(3, 3), image_.position()});
  image_ = MetadataImage::FromSnapshot(contents.ToSnapshot().SerializeAsString()).value();
  EXPECT_TRUE(repair_.MarkIfLostInRecovery(PartitionWorld::Id(0), partition));
  EXPECT_NE(world_.partitions.FindDamagedLog(PartitionWorld::Id(0)), nullptr);
}

TEST_F(DamagedLogRepairerTest, KeepsTheCopyOfACancelledMoveIfItsSourceHasFailed) {
  logs_.SetJudge(std::bind_front(&PartitionRemover::FateOfDeleted, &remover_));
  OpenDamagedLog();
  Repair(State(2, {2}));
  Replica& copy = world_.Create(0);
  ReplicaMetadata metadata = copy.metadata();
  metadata.is_being_added = true;
  copy.SetMetadata(metadata);
  Apply(BatchOf().Change(PartitionWorld::Id(0).topic, 0, State(kNoBroker.value(), {2})));
  remover_.Remove(PartitionWorld::Id(0), DataDirectory::Quarantine::kDeleted);
  world_.RunFor(Duration::Seconds(120));
  EXPECT_EQ(world_.directory->ListQuarantine(DataDirectory::Quarantine::kStray)->size(), 1u);
}

TEST_F(DamagedLogRepairerTest, KeepsTheLogsOfAPartitionThatTheMetadataHasLost) {
  OpenDamagedLog();
  Repair(State(2, {2}));
  image_ = MetadataImage();
  Apply(BatchOf().Cluster(ClusterId::FromRandom(7, 7)));
  repair_.DeleteReplacedLogs();
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(world_.directory->ListQuarantine(DataDirectory::Quarantine::kDamaged)->size(), 1u);
  EXPECT_EQ(remover_.FateOfDeleted(PartitionWorld::Id(0), /*is_due=*/true),
            LogRemover::Fate::kKeep);
}

}  // namespace
}  // namespace conclave::broker
