// Tests members with slow work or wrong calls against the real coordinator, in virtual time.
#include <gtest/gtest.h>

#include "client/group/group_consumer.h"
#include "tests/integration/group_consumer_testing.h"

namespace conclave {
namespace {

using Member = GroupWorld::Member;

class SlowMemberTest : public testing::Test {
 protected:
  SlowMemberTest() {
    world_.CreateTopic(2);
    for (int p = 0; p < 2; ++p) world_.Append(50, p);
    world_.service().MoveTo(1);
    options_.auto_commit = false;
  }
  // Returns a member whose last Poll() has returned records of both partitions.
  Member& JoinAndRead() {
    Member& member = world_.Join(options_);
    world_.cluster.RunFor(Duration::Seconds(1));
    EXPECT_TRUE(world_.PollOnce(member).ok());
    EXPECT_EQ(member.total(), 100u);
    return member;
  }
  // Runs a member that needs `work` for each record. Returns how many records it has processed when
  // the group has committed all.
  size_t ProcessAll(Duration work) {
    Member& member = world_.Join(options_);
    while ((world_.Committed(0) != 50 || world_.Committed(1) != 50) && member.total() < 1000) {
      const size_t before = member.total();
      EXPECT_TRUE(world_.PollOnce(member).ok());
      world_.cluster.RunFor(work * static_cast<int64_t>(member.total() - before));
      if (!options_.auto_commit) world_.Commit(member).IgnoreError();
    }
    return member.total();
  }

  GroupWorld world_;
  client::GroupConsumerOptions options_ = world_.Options();
};

TEST_F(SlowMemberTest, ARebalanceWaitsForWorkWithinTheMaxPollInterval) {
  Member& slow = JoinAndRead();
  Member& other = world_.Join();
  other.PollOn();
  world_.cluster.RunFor(Duration::Seconds(290));
  EXPECT_TRUE(world_.Commit(slow).ok());
  ASSERT_TRUE(world_.Until([&] { return other.Owned().size() == 1; }));
  EXPECT_EQ(world_.Committed(other.Owned()[0]), 50);
}

TEST_F(SlowMemberTest, CommitFailsForARevokedPartitionAndCommitsTheOthers) {
  options_.rebalance_timeout = Duration::Seconds(10);
  Member& slow = JoinAndRead();
  Member& other = world_.Join(options_);
  ASSERT_TRUE(world_.Until([&] { return other.Owned().size() == 1; }));
  EXPECT_EQ(ErrorCodeOf(slow.events.back().status), v1::STALE_MEMBER_EPOCH);
  for (int retry = 0; retry < 2; ++retry) {
    EXPECT_EQ(ErrorCodeOf(world_.Commit(slow)), v1::STALE_MEMBER_EPOCH);
  }
  EXPECT_EQ(world_.Committed(slow.Owned()[0]), 50);
  EXPECT_EQ(world_.Committed(other.Owned()[0]), 0);
  ASSERT_TRUE(world_.PollOnce(slow).ok());
  EXPECT_TRUE(world_.Commit(slow).ok());
}

TEST_F(SlowMemberTest, APollDoesNotHideUncommittedRecordsFromCommit) {
  Member& member = JoinAndRead();
  Member& other = world_.Join(options_);
  while (other.Owned().empty()) ASSERT_TRUE(world_.PollOnce(member).ok());
  ASSERT_TRUE(world_.PollOnce(member).ok());
  EXPECT_EQ(ErrorCodeOf(world_.Commit(member)), v1::STALE_MEMBER_EPOCH);
}

TEST_F(SlowMemberTest, CommitFailsAfterClose) {
  Member& member = JoinAndRead();
  ASSERT_TRUE(world_.Close(member).ok());
  EXPECT_EQ(ErrorCodeOf(world_.Commit(member)), v1::INVALID_REQUEST);
}

TEST_F(SlowMemberTest, SlowWorkRepeatsOnlyTheFirstPoll) {
  options_.max_poll_interval = Duration::Seconds(10);
  EXPECT_LE(ProcessAll(Duration::Seconds(1)), 200u);
}

TEST_F(SlowMemberTest, ProgressesAlthoughEachRecordExceedsTheInterval) {
  options_.auto_commit = true;
  options_.max_poll_interval = Duration::Seconds(2);
  EXPECT_LE(ProcessAll(Duration::Seconds(3)), 201u);
}

TEST_F(SlowMemberTest, WrongOptionsAndArgumentsAreErrorsOfPoll) {
  EXPECT_EQ(ErrorCodeOf(world_.PollOnce(world_.Join(), 0)), v1::INVALID_REQUEST);
  options_.consumer.bootstrap.clear();
  Member& member = world_.Join(options_);
  EXPECT_EQ(ErrorCodeOf(world_.PollOnce(member)), v1::INVALID_CONFIG);
  EXPECT_TRUE(world_.Close(member).ok());
}

}  // namespace
}  // namespace conclave
