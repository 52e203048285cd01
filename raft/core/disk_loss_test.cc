// R20d: a controller loses its disk, and the new disk is formatted like the first one, with the
// initial voters and the same directory id.
#include <gtest/gtest.h>

#include "raft/core/test_cluster.h"

namespace conclave::raft {
namespace {

constexpr Duration kOneElection = Duration::Milliseconds(1000);

// Two of three controllers had X. One of them loses its disk while the other one is down.
TEST(RaftDiskLoss, AReformattedControllerCannotElectALeaderThatLacksCommittedEntries) {
  TestCluster c(3);
  c.Elect(1);
  c.Isolate(3);
  const LogPosition x = c.Propose(1, "x");
  c.DeliverAll();
  ASSERT_EQ(c.core(2).commit_index(), x.index);
  c.FormatAgain(2);
  c.Restart(2);
  c.Crash(1);
  c.Rejoin(3);
  c.Advance(kOneElection * 20);
  EXPECT_NE(c.core(2).role(), Role::kLeader);
  EXPECT_NE(c.core(3).role(), Role::kLeader);

  c.Restart(1);
  c.Advance(kOneElection * 5);
  for (int id : {1, 2, 3}) {
    ASSERT_GE(c.core(id).commit_index(), x.index) << "node " << id;
    EXPECT_EQ(*c.committed(id).at(x.index.value() - 1).data, "x") << "node " << id;
  }
  // Node 2 has caught up, so its vote counts again.
  c.Crash(1);
  c.Advance(kOneElection * 10);
  EXPECT_TRUE(c.core(2).leader());
}

// Node 2 has copied only a part of the log when its leader crashes.
TEST(RaftDiskLoss, AControllerThatHasNotCaughtUpCannotElectALeader) {
  TestCluster c(3, 0, [](Config& config) { config.max_append_bytes = 1; });
  c.Elect(1);
  c.Isolate(3);
  for (int i = 0; i < 10; ++i) c.Propose(1, "x");
  c.DeliverAll();
  const LogIndex last = c.core(2).commit_index();
  c.FormatAgain(2);
  c.Restart(2);
  c.DeliverOnlyIf([](const v1::RaftMessage& message) {
    return message.append_request().entries_size() == 0 ||
           message.append_request().prev_index() < 5;
  });
  c.Advance(Duration::Milliseconds(400));
  ASSERT_GT(c.core(2).log().last_index(), LogIndex(2));
  ASSERT_LT(c.core(2).log().last_index(), last);
  c.Crash(1);
  c.DeliverOnlyIf(nullptr);
  c.Rejoin(3);
  c.Advance(kOneElection * 20);
  EXPECT_NE(c.core(2).role(), Role::kLeader);
  EXPECT_NE(c.core(3).role(), Role::kLeader);
}

// The leader knows what the lost disk had. The new disk must not be counted as having it.
TEST(RaftDiskLoss, EntriesOnALostDiskAreNotCounted) {
  TestCluster c(3);
  c.Elect(1);
  c.Propose(1, "x");
  c.DeliverAll();
  c.Isolate(3);
  c.FormatAgain(2);
  c.Restart(2);
  const LogPosition y = c.Propose(1, "y");
  c.DeliverOnlyIf([](const v1::RaftMessage& message) {
    return !message.has_append_request() || message.append_request().entries_size() == 0;
  });
  c.Advance(Duration::Milliseconds(400));
  EXPECT_LT(c.core(1).commit_index(), y.index);
  c.DeliverOnlyIf(nullptr);
  c.Rejoin(3);
  c.Advance(kOneElection * 3);
  for (int id : {1, 2, 3}) EXPECT_GE(c.core(id).commit_index(), y.index) << "node " << id;
}

TEST(RaftDiskLoss, AVoterThatHasLostItsLastEntriesGetsThemAgain) {
  TestCluster c(3);
  c.Elect(1);
  c.Advance(kOneElection);
  const RecoveredState older = c.disk(2);
  const LogPosition x = c.Propose(1, "x");
  c.DeliverAll();
  c.Crash(2);
  c.Format(2, older);
  c.Restart(2);
  c.Advance(kOneElection);
  EXPECT_EQ(c.core(2).commit_index(), x.index);
}

TEST(RaftDiskLoss, AControllerThatLosesItsDiskAgainWhileJoiningCatchesUp) {
  TestCluster c(3, 0, [](Config& config) { config.max_append_bytes = 1; });
  c.Elect(1);
  for (int i = 0; i < 10; ++i) c.Propose(1, "x");
  c.DeliverAll();
  c.FormatAgain(2);
  c.Restart(2);
  c.DeliverOnlyIf([](const v1::RaftMessage& message) {
    return message.append_request().entries_size() == 0 ||
           message.append_request().prev_index() < 5;
  });
  c.Advance(kOneElection);
  ASSERT_EQ(c.core(2).log().last_index(), LogIndex(5));
  c.FormatAgain(2);
  c.Restart(2);
  c.DeliverOnlyIf(nullptr);
  c.Advance(kOneElection);
  EXPECT_EQ(c.core(2).commit_index(), c.core(1).commit_index());
}

constexpr Duration kFirstElectionWait = Duration::Seconds(10);

void WaitForAllVoters(Config& config) { config.first_election_wait = kFirstElectionWait; }

// Nodes 1 and 2 commit "x". All nodes stop, and the disk of node 2 loses the entry.
LogPosition LoseASyncedEntry(TestCluster& c) {
  c.Elect(1);
  c.Advance(kOneElection);
  c.Crash(3);
  const RecoveredState old_copy = c.disk(2);
  const LogPosition x = c.Propose(1, "x");
  c.DeliverAll();
  EXPECT_EQ(c.core(1).commit_index(), x.index);
  c.Crash(1);
  c.Crash(2);
  c.Format(2, old_copy);
  return x;
}

TEST(RaftFirstElection, TheMostCompleteLogWinsAlthoughItsVoterStartsLast) {
  // The wait begins with the majority, so it does not matter how long one voter was alone.
  for (const Duration alone : {Duration(), kFirstElectionWait * 3}) {
    TestCluster c(3, 0, WaitForAllVoters);
    const LogPosition x = LoseASyncedEntry(c);
    c.Restart(3);
    c.Advance(alone);
    c.Restart(2);
    c.Advance(kOneElection * 3);
    c.Restart(1);
    // The refusals of node 1 arrive, but it cannot win yet. The others must not outvote it.
    c.DeliverOnlyIf([](const v1::RaftMessage& message) {
      return message.from().node_id() != 1 || !message.has_pre_vote_request();
    });
    c.Advance(kOneElection * 3);
    c.DeliverOnlyIf(nullptr);
    c.Advance(kOneElection * 2);
    EXPECT_EQ(c.core(1).role(), Role::kLeader);
    for (int id : {1, 2, 3})
      EXPECT_EQ(c.core(id).OutcomeOf(x), ProposalOutcome::kCommitted) << "node " << id;
  }
}

TEST(RaftFirstElection, AMajorityIsEnoughAfterTheWait) {
  TestCluster c(3, 0, WaitForAllVoters);
  LoseASyncedEntry(c);
  c.Restart(2);
  c.Restart(3);
  c.Advance(kFirstElectionWait);
  EXPECT_FALSE(c.core(2).leader());
  EXPECT_TRUE(c.core(2).waits_for_all_voters());
  c.Advance(kOneElection * 3);
  EXPECT_TRUE(c.core(2).leader());
  EXPECT_FALSE(c.core(2).waits_for_all_voters());
}

TEST(RaftFirstElection, NobodyWaitsIfAllVotersStartOrALeaderFails) {
  for (const int voters : {1, 3, 5}) {
    TestCluster c(voters, 0, WaitForAllVoters);
    c.Elect(1);
    c.Advance(kOneElection);
    for (int id = 1; id <= voters; ++id) c.Crash(id);
    for (int id = 1; id <= voters; ++id) c.Restart(id);
    c.Elect(1);
    if (voters == 1) continue;
    c.Crash(1);
    c.Elect(2);
  }
}

TEST(RaftFirstElection, AMajorityFoundsANewClusterAtOnce) {
  TestCluster c(3, 0, WaitForAllVoters);
  c.Crash(3);
  c.Elect(1);
}

}  // namespace
}  // namespace conclave::raft
