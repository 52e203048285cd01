// The fault cases of the Raft quorum that the core alone decides. R1 to R20 are the cases in
// docs/simulation.md.
#include <gtest/gtest.h>

#include "raft/core/test_cluster.h"

namespace conclave::raft {
namespace {

constexpr Duration kElectionTimeout = Duration::Milliseconds(1000);

v1::RaftMessage AskForVote(const TestCluster& c, int from, int to, Term term) {
  v1::RaftMessage ask = c.Message(from, to, term);
  ask.mutable_vote_request()->set_last_term(1);
  ask.mutable_vote_request()->set_last_index(1);
  return ask;
}

TEST(RaftFaults, R1_AVoteSurvivesAPowerLossRightAfterTheReply) {
  TestCluster c(3);
  c.Receive(3, AskForVote(c, 2, 3, Term(2)));
  ASSERT_TRUE(c.Inbox(2).at(0).vote_response().granted());
  c.Crash(3);
  c.Restart(3);
  c.Receive(3, AskForVote(c, 1, 3, Term(2)));
  EXPECT_FALSE(c.Inbox(1).at(0).vote_response().granted());
}

TEST(RaftFaults, R1_NoReplyIsSentBeforeTermAndVoteAreDurable) {
  TestCluster c(3);
  c.HoldSync(3);
  c.Receive(3, AskForVote(c, 2, 3, Term(2)));
  EXPECT_TRUE(c.Inbox(2).empty());
  c.Crash(3);
  c.Restart(3);
  EXPECT_EQ(c.disk(3).hard_state, (HardState{Term(1), std::nullopt, true}))
      << "term and vote become durable together";
  c.Receive(3, AskForVote(c, 1, 3, Term(2)));
  EXPECT_TRUE(c.Inbox(1).at(0).vote_response().granted())
      << "no other candidate has received this vote";
  c.Receive(3, AskForVote(c, 2, 3, Term(2)));
  EXPECT_FALSE(c.Inbox(2).at(0).vote_response().granted());
}

// Figure 8 of the paper, (a) to (d): S1, the leader of term 4, has replicated an entry of term 2 to
// a majority. The entry is still not committed, because S5 may replace it.
TEST(RaftFaults, R2_OldTermEntryIsNotCommittedByCounting) {
  TestCluster c(5, 0, [](Config& config) { config.max_append_bytes = 1; });
  c.Elect(1);  // (a) S1 leads term 2
  c.DeliverAll();
  for (int id : {3, 4, 5}) c.Isolate(id);
  c.Propose(1, "old");
  c.DeliverAll();  // the entry is on S1 and S2
  c.Crash(1);
  for (int id : {3, 4, 5}) c.Rejoin(id);
  for (int id : {1, 2}) c.Isolate(id);
  c.TimeOut(5);  // (b) S5 leads term 3
  c.DeliverOnlyIf([](const v1::RaftMessage& m) { return m.append_request().entries_size() == 0; });
  c.DeliverAll();
  ASSERT_EQ(c.core(5).role(), Role::kLeader);
  c.Crash(5);  // its entry of term 3 is on no other node
  c.Restart(1);
  for (int id : {1, 2}) c.Rejoin(id);
  // (c) Term 4: the old entry reaches S3. The NOOP of term 4 reaches no other node.
  c.DeliverOnlyIf([](const v1::RaftMessage& m) {
    for (const auto& entry : m.append_request().entries()) {
      if (entry.term() >= 4) return false;
    }
    return true;
  });
  c.TimeOut(1);
  c.DeliverAll();  // S1 learns about term 3
  c.Elect(1);
  c.Advance(Duration::Milliseconds(300));
  EXPECT_EQ(c.Terms(3), "1 2 2");
  EXPECT_EQ(c.core(1).term(), Term(4));
  // The entry at index 3 is on S1, S2, S3 and S4. S1 has restarted, so it does not know the commit
  // index.
  EXPECT_EQ(c.core(1).commit_index(), LogIndex(0));
  EXPECT_FALSE(c.core(1).leader_serves());
  // (e) The NOOP reaches a majority and commits the old entry as well.
  c.DeliverOnlyIf(nullptr);
  c.Advance(Duration::Milliseconds(300));
  EXPECT_EQ(c.core(1).commit_index(), LogIndex(4));
  EXPECT_TRUE(c.core(1).leader_serves());
}

TEST(RaftFaults, R3_AWipedControllerCannotElectALeader) {
  TestCluster c(3);
  c.Elect(2);
  c.Isolate(1);
  const LogPosition x = c.Propose(2, "x");
  c.DeliverAll();
  ASSERT_EQ(c.core(3).commit_index(), x.index);
  c.Wipe(3);
  c.Restart(3);
  c.Crash(2);
  c.Rejoin(1);
  c.Advance(kElectionTimeout * 20);
  EXPECT_NE(c.core(1).role(), Role::kLeader);
  EXPECT_EQ(c.core(3).role(), Role::kObserver);
  EXPECT_EQ(c.core(1).term(), Term(2));
  EXPECT_FALSE(c.rejections(3).empty()) << "it must reject messages for its old directory id";
  EXPECT_EQ(c.rejections(3)[0].reason, RejectionReason::kWrongDirectory);

  c.Restart(2);
  c.Advance(kElectionTimeout * 5);
  EXPECT_EQ(c.core(2).role(), Role::kLeader) << "no other node has X";
  EXPECT_EQ(*c.committed(1).at(x.index.value() - 1).data, "x");
}

TEST(RaftFaults, R3_AVoteOfAWipedControllerIsNotCounted) {
  TestCluster c(3);
  c.Isolate(2);
  c.Wipe(3);
  c.TimeOut(1);
  v1::RaftMessage vote = c.Message(3, 1, Term(1));  // from the new directory
  vote.mutable_pre_vote_response()->set_granted(true);
  vote.mutable_pre_vote_response()->set_round(1);
  c.Receive(1, vote);
  EXPECT_EQ(c.core(1).role(), Role::kProspective);
}

TEST(RaftFaults, R4_ARejoiningNodeKeepsLeaderAndTerm) {
  TestCluster c(3);
  c.Elect(1);
  c.Isolate(3);
  c.Advance(kElectionTimeout * 20);
  EXPECT_EQ(c.core(3).term(), Term(2));
  c.Rejoin(3);
  c.Advance(kElectionTimeout * 5);
  for (int id = 1; id <= 3; ++id) {
    EXPECT_EQ(c.core(id).leader(), c.key(1)) << "node " << id;
    EXPECT_EQ(c.core(id).term(), Term(2)) << "node " << id;
  }
}

TEST(RaftFaults, R5_ADeafLeaderIsReplaced) {
  TestCluster c(3);
  c.Elect(1);
  c.Cut(2, 1);
  c.Cut(3, 1);
  c.Advance(kElectionTimeout * 3);
  EXPECT_NE(c.core(1).role(), Role::kLeader);
  const int leader = c.core(2).role() == Role::kLeader ? 2 : 3;
  c.Propose(leader, "t");
  c.DeliverAll();
  EXPECT_EQ(c.core(leader).commit_index(), c.core(leader).log().last_index());
}

TEST(RaftFaults, R6_AReadOfADeposedLeaderIsNeverConfirmed) {
  TestCluster c(3);
  c.Elect(1);
  c.Isolate(1);  // stands for a stopped process
  c.Elect(2);
  c.Propose(2, "x");
  c.DeliverAll();
  ASSERT_TRUE(c.core(1).ReadIndex(ReadContext(1), c.now()).ok())
      << "it does not know of the new leader yet";
  c.Rejoin(1);
  c.Advance(Duration::Milliseconds(300));
  EXPECT_TRUE(c.reads(1).empty());
  ASSERT_EQ(c.failed_reads(1).size(), 1u);
}

TEST(RaftFaults, R7_AProposalIsCommittedOnlyIfIndexAndTermMatch) {
  TestCluster c(3);
  c.Elect(1);
  c.Isolate(1);
  const LogPosition lost = c.Propose(1, "lost");
  c.DeliverAll();
  c.Elect(2);
  const LogPosition kept = c.Propose(2, "kept");
  c.DeliverAll();
  EXPECT_EQ(c.core(1).OutcomeOf(lost), ProposalOutcome::kUnknown);
  c.Rejoin(1);
  c.Advance(Duration::Milliseconds(300));
  ASSERT_EQ(c.committed(1).at(lost.index.value() - 1).index, lost.index);
  EXPECT_NE(c.committed(1).at(lost.index.value() - 1).term, lost.term)
      << "an entry of the new leader";
  EXPECT_EQ(c.core(1).OutcomeOf(lost), ProposalOutcome::kLost);
  EXPECT_EQ(c.core(1).OutcomeOf(kept), ProposalOutcome::kCommitted);
  EXPECT_EQ(c.core(1).counters().truncations, 1u);
}

TEST(RaftFaults, R20c_TwoWipedControllersCannotStartASecondHistory) {
  TestCluster c(3);
  c.Elect(1);
  const LogPosition x = c.Propose(1, "x");
  c.DeliverAll();
  c.Crash(1);
  for (int id : {2, 3}) {
    c.Wipe(id);
    c.Restart(id);
  }
  c.Advance(kElectionTimeout * 20);
  for (int id : {2, 3}) {
    EXPECT_EQ(c.core(id).role(), Role::kObserver);
    EXPECT_EQ(c.core(id).term(), Term(0));
    EXPECT_EQ(c.core(id).log().last_index(), LogIndex(0));
  }
  c.Restart(1);
  c.Advance(kElectionTimeout * 20);
  EXPECT_NE(c.core(1).role(), Role::kLeader) << "one voter of three has no majority";
  EXPECT_EQ(c.disk(1).entries.back().index, x.index) << "the old log must still be there";
}

// Runs the nodes for a minute. Each sync takes `sync_time`.
void RunWithSlowDisks(TestCluster& c, const std::vector<int>& nodes, Duration sync_time) {
  const MonotonicTime end = c.now() + Duration::Seconds(60);
  while (c.now() < end) {
    for (const int id : nodes) {
      c.Sync(id);
      c.HoldSync(id);
      if (c.core(id).leader_serves()) c.Propose(id, "data");
    }
    c.Advance(sync_time);
  }
}

TEST(RaftFaults, SlowDisksElectALeaderThatStays) {
  TestCluster c(3);
  c.Elect(1);
  c.Crash(1);
  RunWithSlowDisks(c, {2, 3}, Duration::Seconds(2));
  const Term term = c.core(2).term();
  RunWithSlowDisks(c, {2, 3}, Duration::Seconds(2));
  EXPECT_EQ(c.core(2).term(), term);
  const int leader = c.core(2).leader_serves() ? 2 : 3;
  ASSERT_TRUE(c.core(leader).leader_serves());
  // When the disk is fast again, the leader notices a stall as soon as before.
  RunWithSlowDisks(c, {2, 3}, Duration::Milliseconds(20));
  c.Advance(kElectionTimeout);
  EXPECT_NE(c.core(leader).role(), Role::kLeader);
}

}  // namespace
}  // namespace conclave::raft
