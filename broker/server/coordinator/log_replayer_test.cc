#include "broker/server/coordinator/log_replayer.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "broker/group/records.h"
#include "broker/group/runtime_types.h"
#include "broker/log/testing/blocking_changes.h"
#include "broker/partition/testing/partition_world.h"
#include "common/data/record/batch_builder.h"

namespace conclave::broker {
namespace {

constexpr LeaderEpoch kEpoch(1);

group::GroupRecord CommitOf(const std::string& name) {
  return group::RecordOfOffset(name, PartitionWorld::Id(0), {});
}

class LogReplayerTest : public testing::Test {
 protected:
  LogReplayerTest() {
    SetTopicConfig(replica_, ResolveTopicConfig({}, 1));
    replica_.Follow(BrokerId(2), kEpoch);
    replica_.follower()->Begin();
    replayer_->Update();
  }

  // Passes a record and a high watermark to the follower, as its leader would.
  void Receive(const group::GroupRecord& record, int64_t high_watermark) {
    RecordView view;
    view.key = record.key;
    view.value = record.value;
    BatchBuilder builder;
    builder.Add(view);
    replication::FollowerReplica::Data data;
    data.batches = PatchBatch(*builder.Finish(), replica_.log().log_end(), kEpoch);
    data.high_watermark = Offset(high_watermark);
    replica_.follower()->OnData(replica_.follower()->session(), kEpoch, data);
    replica_.ProcessPending();
  }

  // Lets the replayer work, and returns the concatenated names of its groups.
  std::string Groups() {
    world_.RunFor(Duration::Milliseconds(100));
    std::string names;
    for (const auto& [name, group] : replayer_->image().groups()) names += name;
    return names;
  }

  PartitionWorld world_;
  Replica& replica_ = world_.Create(0);
  int steps_ = 0;
  std::shared_ptr<CoordinatorImageReplayer<group::GroupImage>> replayer_ =
      std::make_shared<CoordinatorImageReplayer<group::GroupImage>>(
          group::kGroups, replica_, world_.partitions, world_.reads, world_.executor,
          [this] { ++steps_; });
};

TEST_F(LogReplayerTest, AFollowerAppliesOnlyCommittedRecords) {
  Receive(CommitOf("a"), 0);
  EXPECT_EQ(Groups(), "");
  Receive(CommitOf("b"), 1);
  EXPECT_EQ(Groups(), "a");
  Receive(group::OffsetTombstone("a", PartitionWorld::Id(0)), 3);
  EXPECT_EQ(Groups(), "b");
}

TEST_F(LogReplayerTest, AChangeOfRoleOrEpochReplaysNothingAgain) {
  Receive(CommitOf("a"), 1);
  ASSERT_EQ(Groups(), "a");
  replication::PartitionState state;
  state.replicas = state.isr = {BrokerId(1)};
  for (const int32_t epoch : {2, 3}) {
    state.leader_epoch = LeaderEpoch(epoch);
    replica_.Lead(state, 1, {});
    replica_.ProcessPending();
  }
  replica_.Follow(BrokerId(2), LeaderEpoch(4));
  replica_.ProcessPending();
  EXPECT_EQ(Groups(), "a");
  EXPECT_EQ(steps_, 1);
}

TEST_F(LogReplayerTest, StartsAgainAfterCommittedRecordsWereTruncated) {
  Receive(CommitOf("a"), 1);
  Receive(CommitOf("b"), 2);
  ASSERT_EQ(Groups(), "ab");
  replica_.follower()->OnDivergence(replica_.follower()->session(), kEpoch, {kEpoch, Offset(1)});
  world_.pending.Add(replica_);
  world_.RunFor(Duration::Seconds(1));
  replica_.follower()->Begin();
  Receive(CommitOf("c"), 2);
  EXPECT_EQ(Groups(), "ac");
}

TEST_F(LogReplayerTest, StartsAgainAfterTheLogWasReset) {
  Receive(CommitOf("a"), 1);
  ASSERT_EQ(Groups(), "a");
  ASSERT_TRUE(ResetNow(replica_.log(), Offset(1), {}).ok());
  Receive(CommitOf("b"), 2);
  EXPECT_EQ(Groups(), "b");
}

TEST_F(LogReplayerTest, StartsAgainOnlyIfUnreadTombstonesWereRemoved) {
  Receive(CommitOf("a"), 1);
  ASSERT_EQ(Groups(), "a");
  ASSERT_TRUE(replica_.log().ExpectRemovedTombstones(Offset(1)).ok());
  replayer_->Update();
  EXPECT_EQ(replayer_->position(), Offset(1));
  ASSERT_TRUE(replica_.log().ExpectRemovedTombstones(Offset(5)).ok());
  replayer_->Update();
  EXPECT_EQ(replayer_->position(), Offset(0));
  EXPECT_EQ(Groups(), "a");
}

TEST_F(LogReplayerTest, StartsAgainAfterACompactionBelowTheRemovedTombstonesOfTheLeader) {
  Receive(CommitOf("a"), 1);
  ASSERT_TRUE(replica_.log().ExpectRemovedTombstones(Offset(5)).ok());
  ASSERT_EQ(Groups(), "a");
  log::CompactionState state = replica_.log().compaction();
  state.end = state.clean_end = Offset(1);
  ASSERT_TRUE(replica_.log().BeginCompactionStore(state).RunNow().ok());
  replayer_->Update();
  EXPECT_EQ(replayer_->position(), Offset(0));
}

TEST_F(LogReplayerTest, SkipsUnknownKeysButStopsAtAnInvalidValue) {
  Receive({"junk", "junk"}, 1);
  Receive(CommitOf("a"), 2);
  Receive({CommitOf("b").key, "junk"}, 3);
  Receive(CommitOf("c"), 4);
  EXPECT_EQ(Groups(), "a");
  EXPECT_NE(replayer_->failure().message().find("t-0: the record at offset 2"), std::string::npos);
  EXPECT_EQ(steps_, 1);
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(steps_, 2) << "the replayer tries again";
}

TEST_F(LogReplayerTest, StopsWhenItsReplicaIsRemoved) {
  Receive(CommitOf("a"), 1);
  world_.partitions.TakeReplicas();
  EXPECT_TRUE(replayer_->IsObsolete());
  EXPECT_EQ(Groups(), "");
}

}  // namespace
}  // namespace conclave::broker
