// Tests changes of the voters, transfers of the leadership, and quorum ids.
#include "raft/core/voter_change.h"

#include <gtest/gtest.h>

#include "raft/core/test_cluster.h"

namespace conclave::raft {
namespace {

constexpr Duration kSecond = Duration::Seconds(1);

// A cluster that node 1 leads at first. The methods send their requests to this node.
class Quorum : public TestCluster {
 public:
  explicit Quorum(int voters, int observers = 0) : TestCluster(voters, observers) {
    Elect(1);
    Advance(kSecond);
  }

  VoterSet voters(int id = 1) { return core(id).log().voters(); }
  absl::Status Set(const VoterSet& voters) { return core(1).ProposeVoters(voters, now()).status(); }
  absl::Status Add(int id) { return Set(voters().With({key(id), "new:7300"})); }
  absl::Status Remove(int id) { return Set(voters().Without(NodeId(id))); }

  void MarkAsChanged() {
    ASSERT_TRUE(Set(voters().MarkedAsChanged()).ok());
    DeliverAll();
  }

  absl::StatusOr<VoterStep> Step(const VoterChange& change, MonotonicTime since = {}) {
    return NextVoterStep(core(1).GetStatus(), change, since);
  }

  // Takes all steps of the change. Returns the sizes of the proposed voter sets, such as "343".
  std::string Complete(const VoterChange& change) {
    std::string sizes;
    while (const auto next = Step(change).value().voters) {
      sizes += std::to_string(next->size());
      if (!Set(*next).ok()) break;
      DeliverAll();
    }
    EXPECT_EQ(Step(change).value().waiting_for, "");
    return sizes;
  }
};

TEST(NextVoterStepTest, MarksTheFoundingVotersOnceAndGoesFromOneVoterToThreeAndBack) {
  Quorum c(1, 2);
  EXPECT_EQ(c.Complete({.add = c.key(2)}), "12");
  EXPECT_EQ(c.Complete({.add = c.key(3)}), "3");
  EXPECT_EQ(c.core(3).role(), Role::kFollower);
  EXPECT_EQ(c.voters().Find(NodeId(3))->endpoint, "c3:7300");
  EXPECT_EQ(c.Complete({.remove = c.key(2)}), "2");
  EXPECT_EQ(c.Complete({.remove = c.key(3)}), "1");
  EXPECT_EQ(c.core(3).role(), Role::kObserver);
}

TEST(NextVoterStepTest, RemovesAWorkingVoterLastAndADeadVoterFirst) {
  Quorum c(3, 1);
  EXPECT_EQ(c.Complete({c.key(4), c.key(3)}), "343");
  c.Crash(4);
  c.Advance(kSecond * 2);
  EXPECT_EQ(c.Complete({c.key(3), c.key(4)}), "23");
}

TEST(NextVoterStepTest, WaitsUntilTheNewVoterHasCaughtUp) {
  Quorum c(3, 1);
  c.HoldSync(4);
  c.Propose(1, "a");
  c.Advance(kSecond);
  EXPECT_EQ(c.Step({.add = c.key(4)})->waiting_for,
            "the new controller 4 is still copying the metadata");
  c.Sync(4);
  c.DeliverAll();
  EXPECT_TRUE(c.Step({.add = c.key(4)})->voters);
}

TEST(NextVoterStepTest, DoesNotRelyOnAVoterThatHasJustDied) {
  Quorum c(3);
  c.Crash(3);
  c.Advance(kSecond / 10);
  const MonotonicTime since = c.now();
  c.Advance(kSecond / 4);
  EXPECT_FALSE(c.Step({.remove = c.key(2)}, since)->voters);
  c.Advance(kSecond);
  EXPECT_FALSE(c.Step({.remove = c.key(2)}, since).ok()) << "the quorum would stop";
}

TEST(NextVoterStepTest, RefusesImpossibleRequests) {
  Quorum c(1);
  EXPECT_FALSE(c.Step({}).ok());
  EXPECT_FALSE(c.Step({c.key(1), c.key(1)}).ok());
  EXPECT_FALSE(c.Step({.remove = c.key(1)}).ok());
}

TEST(NextVoterStepTest, ARemovedLeaderLeavesItsOwnAdditionToItsSuccessor) {
  Quorum c(3);
  c.MarkAsChanged();
  Status removed = c.core(1).GetStatus();
  removed.voters = removed.voters.Without(NodeId(1));
  const VoterStep step = NextVoterStep(removed, {.add = c.key(1)}, {}).value();
  EXPECT_FALSE(step.voters);
  EXPECT_NE(step.waiting_for, "");
}

TEST(NextVoterStepTest, WaitsForAFoundingVoterThatIsStillJoining) {
  Quorum c(3, 1);
  c.FormatAgain(3);
  c.Restart(3);
  c.DeliverOnlyIf([](const v1::RaftMessage& m) { return m.append_request().entries().empty(); });
  c.Advance(kSecond / 4);
  EXPECT_EQ(c.Step({.add = c.key(4)})->waiting_for, "controller 3 is still copying the metadata");
}

// With the mark in its log, node 1 could never be elected again: it needs the vote of node 2.
TEST(NextVoterStepTest, DoesNotMarkTheFoundingVotersWhileTheirMajorityNeedsAJoiningVoter) {
  Quorum c(2);
  c.FormatAgain(2);
  c.Restart(2);
  c.DeliverOnlyIf([](const v1::RaftMessage& m) { return m.append_request().entries().empty(); });
  c.Advance(kSecond / 4);
  EXPECT_FALSE(c.Step({.remove = c.key(2)})->voters);
  c.DeliverOnlyIf(nullptr);
  c.Advance(kSecond);
  EXPECT_EQ(c.Complete({.remove = c.key(2)}), "21");
}

TEST(RaftVoterChange, AnEntryOfItsOwnMustMarkTheFoundingVotersAsChanged) {
  Quorum c(3);
  const VoterSet founders = c.voters();
  EXPECT_FALSE(c.Remove(3).ok());
  EXPECT_FALSE(c.Set(founders.Without(NodeId(3)).MarkedAsChanged()).ok());
  c.MarkAsChanged();
  EXPECT_FALSE(c.Set(founders).ok());
}

TEST(RaftVoterChange, ANewAddressNeedsNoMark) {
  Quorum c(3);
  ASSERT_TRUE(c.Set(c.voters().With({c.key(2), "moved:1"})).ok());
  c.DeliverAll();
  EXPECT_EQ(c.voters(3).Find(NodeId(2))->endpoint, "moved:1");
  EXPECT_FALSE(c.voters(3).changed());
}

TEST(RaftVoterChange, OnlyOneVoterChangesAtATime) {
  Quorum c(5);
  c.MarkAsChanged();
  EXPECT_FALSE(c.Set(c.voters().Without(NodeId(4)).Without(NodeId(5))).ok());
  EXPECT_TRUE(c.Remove(5).ok());
  EXPECT_FALSE(c.Remove(4).ok());
  c.DeliverAll();
  EXPECT_TRUE(c.Remove(4).ok());
}

TEST(RaftVoterChange, ALeaderMustFirstCommitAnEntryOfItsTerm) {
  Quorum c(3);
  c.MarkAsChanged();
  c.core(1).StepDown(c.now());
  c.DeliverOnlyIf([](const v1::RaftMessage& m) { return !m.has_append_response(); });
  c.Elect(1);
  EXPECT_FALSE(c.Remove(3).ok());
  c.DeliverOnlyIf(nullptr);
  c.Advance(kSecond);
  EXPECT_TRUE(c.Remove(3).ok());
}

TEST(RaftVoterChange, TheSecondVoterVotesAlthoughItLacksTheEntryThatAddsIt) {
  Quorum c(1, 1);
  c.MarkAsChanged();
  c.Isolate(2);
  ASSERT_TRUE(c.Add(2).ok());
  c.Advance(kSecond * 3);
  ASSERT_NE(c.core(1).role(), Role::kLeader);
  EXPECT_TRUE(c.core(1).log().UncommittedVoters());
  c.Rejoin(2);
  c.Advance(kSecond * 3);
  EXPECT_TRUE(c.core(1).leader_serves());
  EXPECT_EQ(c.core(2).role(), Role::kFollower);
}

TEST(RaftVoterChange, ALeaderThatRemovesItselfDoesNotCountAndResignsAfterTheCommit) {
  Quorum c(3);
  c.MarkAsChanged();
  c.HoldSync(3);
  ASSERT_TRUE(c.Remove(1).ok());
  c.DeliverAll();
  EXPECT_EQ(c.core(1).role(), Role::kLeader);
  EXPECT_TRUE(c.core(1).log().UncommittedVoters());
  c.Sync(3);
  c.DeliverAll();
  EXPECT_EQ(c.core(1).role(), Role::kObserver);
  EXPECT_TRUE(c.core(2).leader_serves()) << "the successor does not wait for a timeout";
}

TEST(RaftVoterChange, ARemovedLeaderThatResignsInATickLeavesNoDeadlineInThePast) {
  Quorum c(2);
  c.MarkAsChanged();
  c.HoldSync(2);
  ASSERT_TRUE(c.Remove(1).ok());
  c.DeliverAll();
  c.Cut(1, 2);
  c.Propose(1, "This entry delays the transfer.");
  c.Sync(2);
  c.DeliverAll();
  ASSERT_EQ(c.core(1).role(), Role::kLeader);
  c.TimeOut(1);
  EXPECT_EQ(c.core(1).role(), Role::kObserver);
  EXPECT_GT(c.core(1).NextDeadline(), c.now());
}

TEST(RaftVoterChange, ARemovedLeaderIsElectedAgainIfOnlyItHasTheChange) {
  Quorum c(2);
  c.MarkAsChanged();
  c.Isolate(2);
  ASSERT_TRUE(c.Remove(1).ok());
  c.DeliverAll();
  c.Crash(1);
  c.Restart(1);
  c.Advance(kSecond * 3);
  EXPECT_EQ(c.core(1).counters().elections, 0u) << "its own vote does not count";
  c.Rejoin(2);
  c.Advance(kSecond * 5);
  EXPECT_EQ(c.core(1).counters().elections_won, 1u);
  EXPECT_EQ(c.core(1).role(), Role::kObserver);
  EXPECT_TRUE(c.core(2).leader_serves());
}

// This is the disruptive voter of KIP-853.
TEST(RaftVoterChange, AVoterThatMissedItsRemovalDoesNotDisturbTheOthers) {
  Quorum c(3);
  c.Isolate(3);
  c.Complete({.remove = c.key(3)});
  const Term term = c.core(1).term();
  c.Advance(kSecond * 10);
  for (int id : {1, 2}) {
    v1::RaftMessage request = c.Message(3, id, term + 5);
    request.mutable_vote_request();
    c.Receive(id, request);
    EXPECT_EQ(c.rejections(id).at(0).reason, RejectionReason::kRemovedVoter);
  }
  c.Rejoin(3);
  c.Advance(kSecond * 5);
  EXPECT_EQ(c.core(1).term(), term);
  EXPECT_EQ(c.core(3).role(), Role::kObserver);
  EXPECT_EQ(c.voters().size(), 2u);
}

TEST(RaftVoterChange, ATruncatedChangeIsUndone) {
  Quorum c(3, 1);
  c.MarkAsChanged();
  for (int id : {2, 3}) c.Cut(1, id);
  ASSERT_TRUE(c.Add(4).ok());
  c.DeliverAll();
  ASSERT_EQ(c.core(4).role(), Role::kFollower);
  c.Elect(2);
  c.Rejoin(1);
  c.Advance(kSecond * 3);
  EXPECT_EQ(c.voters(1).size(), 3u);
  EXPECT_EQ(c.core(4).role(), Role::kObserver);
}

TEST(RaftVoterChange, AnObserverWithTheNodeIdOfADeadVoterGetsTheLogAndReplacesIt) {
  Quorum c(3);
  const ReplicaKey dead = c.key(3);
  c.Wipe(3);
  c.Restart(3);
  c.Advance(kSecond * 2);
  const Status status = c.core(1).GetStatus();
  EXPECT_EQ(status.peers.at(1).state, PeerState::kUnreachable);
  EXPECT_EQ(status.peers.at(2).state, PeerState::kInSync);
  EXPECT_FALSE(c.Step({.add = c.key(3)}).ok());
  EXPECT_EQ(c.Complete({c.key(3), dead}), "323");
  EXPECT_EQ(c.core(3).role(), Role::kFollower);
}

TEST(RaftVoterChange, AReformattedDiskRejoinsOnlyBeforeTheFirstChange) {
  Quorum c(3);
  c.FormatAgain(3);
  c.Restart(3);
  c.Advance(kSecond);
  EXPECT_FALSE(c.disk(3).hard_state.joining);
  c.MarkAsChanged();
  c.FormatAgain(3);
  c.Restart(3);
  c.Advance(kSecond);
  EXPECT_EQ(c.rejections(3).at(0).reason, RejectionReason::kFormattedAgain);
  EXPECT_EQ(c.Terms(3), "1");
}

// After its restart, node 1 does not know that the mark is committed, so node 2 answers it.
TEST(RaftVoterChange, TheVoteOfAJoiningVoterCountsOnlyBeforeTheFirstChange) {
  for (const bool changed : {false, true}) {
    Quorum c(2);
    if (changed) c.MarkAsChanged();
    c.Crash(1);
    c.FormatAgain(2);
    for (int id : {1, 2}) c.Restart(id);
    c.Advance(kSecond * 5);
    EXPECT_EQ(c.core(1).counters().elections_won > 0, !changed);
  }
}

TEST(RaftVoterChange, TheAnswerOfAJoiningVoterDoesNotCommitTheMark) {
  Quorum c(2);
  c.Isolate(2);
  c.MarkAsChanged();
  v1::RaftMessage answer = c.Message(2, 1, c.core(1).term());
  answer.mutable_append_response()->set_accepted(true);
  answer.mutable_append_response()->set_match_index(3);
  answer.mutable_append_response()->set_received_index(3);
  for (const bool joining : {true, false}) {
    answer.set_joining(joining);
    c.Receive(1, answer);
    EXPECT_EQ(c.core(1).log().UncommittedVoters().has_value(), joining);
  }
}

TEST(RaftTransfer, TheSuccessorLeadsAsSoonAsItHasAllEntries) {
  Quorum c(3);
  c.HoldSync(3);
  const LogPosition a = c.Propose(1, "a");
  ASSERT_TRUE(c.core(1).TransferLeadership(c.key(3), c.now()).ok());
  c.DeliverAll();
  EXPECT_EQ(c.core(1).role(), Role::kLeader);
  EXPECT_FALSE(c.Set(c.voters().MarkedAsChanged()).ok()) << "the voters must not change now";
  c.Sync(3);
  c.DeliverAll();
  EXPECT_TRUE(c.core(3).leader_serves());
  EXPECT_EQ(c.core(3).OutcomeOf(a), ProposalOutcome::kCommitted);
}

TEST(RaftTransfer, TheSuccessorMustBeAnotherVoterThatIsInSync) {
  Quorum c(3, 1);
  c.Crash(3);
  c.Advance(kSecond * 2);
  for (int id : {1, 3, 4}) EXPECT_FALSE(c.core(1).TransferLeadership(c.key(id), c.now()).ok());
  EXPECT_FALSE(c.core(2).TransferLeadership(c.key(1), c.now()).ok());
}

TEST(RaftTransfer, TheOthersElectALeaderIfTheSuccessorDies) {
  Quorum c(3);
  c.Crash(3);
  c.Propose(1, "a");
  ASSERT_TRUE(c.core(1).TransferLeadership(c.key(3), c.now()).ok());
  c.Advance(Duration::Milliseconds(400));
  EXPECT_NE(c.core(1).role(), Role::kLeader);
  c.Advance(kSecond * 3);
  EXPECT_TRUE(c.core(1).leader());
}

TEST(RaftTransfer, OnlyTheCurrentLeaderCanRequestAnElection) {
  Quorum c(3);
  for (v1::RaftMessage message : {c.Message(2, 3, Term(2)), c.Message(1, 3, Term(1))}) {
    message.mutable_timeout_now();
    c.Receive(3, message);
  }
  EXPECT_EQ(c.core(3).counters().elections, 0u);
}

TEST(RaftQuorumId, AReplicaOfAnotherQuorumIsIgnoredEvenAfterARestart) {
  Quorum c(3);
  c.core(1).SetQuorumId(QuorumId::FromRandom(1, 1), c.now());
  c.core(3).SetQuorumId(QuorumId::FromRandom(2, 2), c.now());
  c.DeliverAll();
  c.Crash(3);
  c.Restart(3);
  const LogPosition a = c.Propose(1, "a");
  c.Advance(kSecond * 2);
  for (int id : {1, 3}) EXPECT_EQ(c.rejections(id).at(0).reason, RejectionReason::kWrongQuorum);
  EXPECT_LT(c.core(3).log().last_index(), a.index);
  EXPECT_EQ(c.core(2).commit_index(), a.index) << "a replica without an id takes part";
}

}  // namespace
}  // namespace conclave::raft
