#include "broker/replication/leader_replica.h"

#include <gtest/gtest.h>

#include <memory>

#include "common/base/error/error.h"

namespace conclave::replication {
namespace {

constexpr Duration kLag = Duration::Seconds(10);

MonotonicTime At(int64_t ms) { return MonotonicTime() + Duration::Milliseconds(ms); }

// A log with these epochs and their end offsets, in ascending order.
class FakeLeaderLog : public LeaderLog {
 public:
  EpochEnd EndOfEpoch(LeaderEpoch epoch) const override {
    EpochEnd found{kNoEpoch, Offset(0)};
    for (const EpochEnd& e : epochs) {
      if (e.epoch <= epoch) found = e;
    }
    return found;
  }
  Offset log_start() const override { return start; }
  Offset first_batch() const override { return first.value_or(start); }
  Offset tombstones_removed_below() const override { return removed_below; }
  Offset removed_below;
  std::vector<EpochEnd> epochs;
  Offset start;
  std::optional<Offset> first;
};

class LeaderReplicaTest : public ::testing::Test {
 protected:
  LeaderReplicaTest() {
    state_.leader_epoch = LeaderEpoch(5);
    state_.replicas = {BrokerId(1), BrokerId(2), BrokerId(3)};
    state_.isr = state_.replicas;
    log_.epochs = {{LeaderEpoch(3), Offset(10)}, {LeaderEpoch(4), Offset(20)}};
    Make(20, 15);
  }

  void Make(int64_t end, int64_t high_watermark) {
    LeaderReplica::Start start;
    start.state = state_;
    start.min_isr = min_isr_;
    start.log = {Offset(end), Offset(end)};
    start.high_watermark = Offset(high_watermark);
    leader_ = std::make_unique<LeaderReplica>(LeaderReplica::Config{BrokerId(1), kLag}, start, log_,
                                              At(0));
    leader_->SetBrokers({{BrokerId(1), {BrokerEpoch(11), true}},
                         {BrokerId(2), {BrokerEpoch(12), true}},
                         {BrokerId(3), {BrokerEpoch(13), true}}},
                        At(0));
  }

  LeaderReplica::Answer Position(int broker, int64_t end, int last_epoch, int64_t session = 1,
                                 int64_t durable = -1) {
    return leader_->Positioned({BrokerId(broker),
                                BrokerEpoch(10 + broker),
                                FetchSession(session),
                                LeaderEpoch(5),
                                {Offset(end), Offset(durable < 0 ? end : durable)},
                                LeaderEpoch(last_epoch)},
                               At(1));
  }
  bool Agrees(const LeaderReplica::Answer& answer) {
    return std::holds_alternative<LeaderReplica::Agreed>(answer);
  }
  void Append(int64_t end, int64_t ms = 2) {
    leader_->Appended(Offset(end), At(ms));
    leader_->Durable(Offset(end), At(ms));
  }
  void Ack(int broker, int64_t end, int64_t durable, int64_t session = 1, int64_t ms = 3) {
    leader_->Sent(BrokerId(broker), FetchSession(session), Offset(end), Offset(0), Round());
    leader_->Acknowledged(BrokerId(broker), BrokerEpoch(10 + broker), FetchSession(session),
                          LeaderEpoch(5), {Offset(end), Offset(durable)}, Round(), At(ms));
  }
  void ExpireTombstones(int broker, int64_t below) {
    leader_->TombstonesExpired(BrokerId(broker), BrokerEpoch(10 + broker), FetchSession(1),
                               LeaderEpoch(5), Offset(below));
  }
  void Record(std::vector<int> isr, int partition_epoch) {
    state_.isr.clear();
    for (int broker : isr) state_.isr.emplace_back(broker);
    state_.partition_epoch = PartitionEpoch(partition_epoch);
    leader_->MetadataChanged(state_, min_isr_, At(4));
  }

  // Starts a leader for which unsynced records count. Both followers have all records.
  void MakeUnsynced() {
    state_.flush_policy = FlushPolicy::kReplicated;
    Make(20, 15);
    leader_->SetFlushPolicy(FlushPolicy::kReplicated);
    Position(2, 20, 4);
    Position(3, 20, 4);
  }

  // The high watermark is 30, and the followers have synced up to 20.
  void CommitUnsynced() {
    MakeUnsynced();
    leader_->Appended(Offset(30), At(2));
    Ack(2, 30, 20);
    Ack(3, 30, 20);
    ASSERT_EQ(leader_->high_watermark(), Offset(30));
  }

  PartitionState state_;
  int min_isr_ = 2;
  FakeLeaderLog log_;
  std::unique_ptr<LeaderReplica> leader_;
};

TEST_F(LeaderReplicaTest, TheHighWatermarkIsTheLeastDurableOffsetOfTheIsr) {
  EXPECT_TRUE(Agrees(Position(2, 20, 4)));
  EXPECT_EQ(leader_->high_watermark(), Offset(15));  // Broker 3 has not acknowledged anything yet.
  EXPECT_TRUE(Agrees(Position(3, 20, 4)));
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  EXPECT_TRUE(leader_->IsHighWatermarkCurrent());
  Append(30);
  Ack(2, 30, 25);
  Ack(3, 30, 30);
  EXPECT_EQ(leader_->high_watermark(), Offset(25));
  Ack(2, 30, 30);
  EXPECT_EQ(leader_->high_watermark(), Offset(30));
}

TEST_F(LeaderReplicaTest, TheLeaderCountsOnlyItsOwnSyncedRecords) {
  Position(2, 20, 4);
  Position(3, 20, 4);
  leader_->Appended(Offset(30), At(2));
  Ack(2, 30, 30);
  Ack(3, 30, 30);
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  leader_->Durable(Offset(30), At(3));
  EXPECT_EQ(leader_->high_watermark(), Offset(30));
}

TEST_F(LeaderReplicaTest, AFollowerThatHasMissedTombstonesCopiesTheLogOnce) {
  log_.removed_below = Offset(12);
  EXPECT_TRUE(Agrees(Position(2, 12, 4)));
  EXPECT_EQ(std::get<LeaderReplica::BeginAt>(Position(3, 11, 4)).offset, Offset(0));
  EXPECT_TRUE(Agrees(Position(3, 0, -1, /*session=*/2)));
  EXPECT_TRUE(Agrees(Position(3, 5, 3, /*session=*/3)));
}

TEST_F(LeaderReplicaTest, AnInterruptedCopyStartsOverWithAnotherLeader) {
  log_.removed_below = Offset(12);
  EXPECT_TRUE(Agrees(Position(3, 0, -1)));
  Make(20, 15);
  EXPECT_EQ(std::get<LeaderReplica::BeginAt>(Position(3, 5, 3, /*session=*/2)).offset, Offset(0));
}

TEST_F(LeaderReplicaTest, KeepsTombstonesUntilTheyHaveExpiredAtAllFollowers) {
  Position(2, 20, 4);
  Position(3, 20, 4);
  ExpireTombstones(2, 12);
  EXPECT_FALSE(leader_->MayRemoveTombstonesBelow(Offset(1)));
  ExpireTombstones(3, 10);
  EXPECT_TRUE(leader_->MayRemoveTombstonesBelow(Offset(10)));
  EXPECT_FALSE(leader_->MayRemoveTombstonesBelow(Offset(11)));
  // A new fetch session cancels the follower's report, because it may have replaced its log.
  Position(3, 20, 4, /*session=*/2);
  ExpireTombstones(3, 10);
  EXPECT_FALSE(leader_->MayRemoveTombstonesBelow(Offset(10)));
}

TEST_F(LeaderReplicaTest, PassesOverADisconnectedFollowerOnlyIfItMustCopyTheLogAgain) {
  Position(2, 20, 4);
  Position(3, 0, -1);
  Append(40);
  log_.epochs.push_back({LeaderEpoch(5), Offset(40)});
  Ack(3, 25, 25);
  ExpireTombstones(2, 40);
  EXPECT_FALSE(leader_->MayRemoveTombstonesBelow(Offset(26)));
  leader_->StreamClosed(BrokerId(3), BrokerEpoch(13), FetchSession(1));
  EXPECT_FALSE(leader_->MayRemoveTombstonesBelow(Offset(25)));
  EXPECT_TRUE(leader_->MayRemoveTombstonesBelow(Offset(26)));
  leader_->TombstonesRemoved(Offset(26));
  EXPECT_EQ(std::get<LeaderReplica::BeginAt>(Position(3, 25, 5, /*session=*/2)).offset, Offset(0));
}

TEST_F(LeaderReplicaTest, R14_DivergenceIsAnsweredByEpoch) {
  // The follower's log ends after the leader's end of the epoch that both have.
  auto answer = Position(2, 25, 4);
  ASSERT_TRUE(std::holds_alternative<EpochEnd>(answer));
  EXPECT_EQ(std::get<EpochEnd>(answer), (EpochEnd{LeaderEpoch(4), Offset(20)}));
  // The leader does not have this epoch and answers with the one before it.
  log_.epochs = {{LeaderEpoch(2), Offset(8)}, {LeaderEpoch(4), Offset(20)}};
  answer = Position(2, 12, 3, 2);
  EXPECT_EQ(std::get<EpochEnd>(answer), (EpochEnd{LeaderEpoch(2), Offset(8)}));
  EXPECT_TRUE(Agrees(Position(2, 8, 2, 3)));
  EXPECT_EQ(leader_->FeedOf(BrokerId(2))->next, Offset(8));
  EXPECT_TRUE(Agrees(Position(3, 0, -1, 1)));
}

TEST_F(LeaderReplicaTest, IgnoresMessagesOfAnotherSessionEpochOrIncarnation) {
  Position(2, 20, 4, 1);
  Position(3, 20, 4, 1);
  Append(30);
  Position(2, 20, 4, 2);
  Ack(2, 30, 30, /*session=*/1);
  Ack(3, 30, 30);
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  leader_->Acknowledged(BrokerId(2), BrokerEpoch(12), FetchSession(2), LeaderEpoch(4),
                        {Offset(30), Offset(30)}, Round(), At(3));
  leader_->Acknowledged(BrokerId(2), BrokerEpoch(99), FetchSession(2), LeaderEpoch(5),
                        {Offset(30), Offset(30)}, Round(), At(3));
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  // Offsets that were never sent cannot be acknowledged.
  leader_->Acknowledged(BrokerId(2), BrokerEpoch(12), FetchSession(2), LeaderEpoch(5),
                        {Offset(30), Offset(30)}, Round(), At(3));
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  Ack(2, 30, 30, 2);
  EXPECT_EQ(leader_->high_watermark(), Offset(30));
}

TEST_F(LeaderReplicaTest, R18_BelowTheMinimumIsrNothingIsAcknowledged) {
  Position(2, 20, 4);
  Position(3, 20, 4);
  EXPECT_TRUE(leader_->CheckAppendToAll().ok());
  Append(30);
  leader_->AwaitCommit(AppendId(1), Offset(30));
  Record({1}, 1);
  const auto released = leader_->TakeReleased();
  ASSERT_EQ(released.size(), 1u);
  EXPECT_EQ(ErrorCodeOf(released[0].status), v1::NOT_ENOUGH_REPLICAS_AFTER_APPEND);
  EXPECT_EQ(ErrorCodeOf(leader_->CheckAppendToAll()), v1::NOT_ENOUGH_REPLICAS);
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  Record({1, 2}, 2);
  Ack(2, 30, 30);
  // Broker 3 is in a proposed ISR, so it counts.
  EXPECT_TRUE(leader_->HasProposalInFlight());
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  Ack(3, 30, 30);
  EXPECT_EQ(leader_->high_watermark(), Offset(30));
}

TEST_F(LeaderReplicaTest, AnAppendIsReleasedWhenTheHighWatermarkReachesIt) {
  Position(2, 20, 4);
  Position(3, 20, 4);
  Append(30);
  leader_->AwaitCommit(AppendId(1), Offset(25));
  leader_->AwaitCommit(AppendId(2), Offset(30));
  leader_->AwaitCommit(AppendId(3), Offset(30));
  leader_->Forget(AppendId(3));
  Ack(2, 30, 27);
  Ack(3, 30, 30);
  auto released = leader_->TakeReleased();
  ASSERT_EQ(released.size(), 1u);
  EXPECT_EQ(released[0].append, AppendId(1));
  EXPECT_TRUE(released[0].status.ok());
  leader_->Resign();
  released = leader_->TakeReleased();
  ASSERT_EQ(released.size(), 1u);
  EXPECT_EQ(ErrorCodeOf(released[0].status), v1::LEADER_CHANGED_AFTER_APPEND);
}

TEST_F(LeaderReplicaTest, AFollowerThatLagsLeavesTheIsr) {
  Position(2, 20, 4);
  Position(3, 20, 4);
  Append(30, 100);
  Ack(3, 30, 30, 1, 200);
  leader_->Tick(At(10'050));
  EXPECT_FALSE(leader_->TakeProposal());
  leader_->Tick(At(16'000));
  const auto proposal = leader_->TakeProposal();
  ASSERT_TRUE(proposal);
  ASSERT_EQ(proposal->isr.size(), 2u);
  EXPECT_EQ(proposal->isr[0].broker, BrokerId(1));
  EXPECT_EQ(proposal->isr[1], (IsrMember{BrokerId(3), BrokerEpoch(13)}));
  // The follower counts until the partition record shows that it has left.
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  Record({1, 3}, 1);
  EXPECT_EQ(leader_->high_watermark(), Offset(30));
}

TEST_F(LeaderReplicaTest, AFollowerThatIsStuckAtTheHighWatermarkReturnsOnlyWithProgress) {
  Position(2, 20, 4);
  Position(3, 20, 4);
  Append(30, 100);
  leader_->Tick(At(16'000));
  ASSERT_EQ(leader_->TakeProposal().value().isr.size(), 1u);
  state_.isr = {BrokerId(1)};
  state_.partition_epoch = PartitionEpoch(1);
  leader_->MetadataChanged(state_, min_isr_, At(16'001));
  Ack(2, 20, 20, 1, 17'000);
  EXPECT_FALSE(leader_->TakeProposal());
  Ack(2, 25, 25, 1, 18'000);
  EXPECT_TRUE(leader_->TakeProposal());
}

TEST_F(LeaderReplicaTest, AFollowerJoinsWhenItHasReachedHighWatermarkAndEpochStart) {
  state_.isr = {BrokerId(1), BrokerId(2)};
  Make(20, 15);
  Position(2, 20, 4);
  Position(3, 18, 4);
  EXPECT_FALSE(leader_->TakeProposal());
  Append(30);
  Ack(2, 30, 30);
  Ack(3, 29, 29);
  EXPECT_FALSE(leader_->TakeProposal());
  Ack(3, 30, 30);
  const auto proposal = leader_->TakeProposal();
  ASSERT_TRUE(proposal);
  EXPECT_EQ(proposal->isr.size(), 3u);
  // From here on the follower counts, because the controller may already have added it.
  Append(40);
  Ack(2, 40, 40);
  EXPECT_EQ(leader_->high_watermark(), Offset(30));
}

TEST_F(LeaderReplicaTest, R17_AnOldIncarnationIsNotProposed) {
  state_.isr = {BrokerId(1), BrokerId(2)};
  Make(20, 20);
  leader_->SetBrokers({{BrokerId(1), {BrokerEpoch(11), true}},
                       {BrokerId(2), {BrokerEpoch(12), true}},
                       {BrokerId(3), {BrokerEpoch(14), true}}},
                      At(1));
  Position(3, 20, 4);
  EXPECT_FALSE(leader_->TakeProposal());
}

TEST_F(LeaderReplicaTest, AProposalWithUnknownOutcomeIsReplacedBeforeItIsDropped) {
  state_.isr = {BrokerId(1), BrokerId(2)};
  Make(20, 20);
  Position(2, 20, 4);
  Position(3, 20, 4);
  EXPECT_EQ(leader_->TakeProposal()->isr.size(), 3u);
  leader_->ProposalOutcomeUnknown(At(5));
  EXPECT_EQ(leader_->TakeProposal()->isr.size(), 3u);
  leader_->ProposalRefused(At(6));
  // Otherwise the high watermark could pass a replica that a late request still adds to the ISR.
  const auto harmless = leader_->TakeProposal();
  ASSERT_TRUE(harmless);
  EXPECT_EQ(harmless->isr.size(), 2u);
  Append(30, 7);
  Ack(2, 30, 30, 1, 8);
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  Record({1, 2}, 1);
  EXPECT_EQ(leader_->high_watermark(), Offset(30));
}

// A deposed leader must not answer reads.
TEST_F(LeaderReplicaTest, ALeadershipCheckNeedsTheWholeIsr) {
  Position(2, 20, 4, 1);
  Position(3, 20, 4, 1);
  const auto confirm = [this](int broker, Round told, Round confirmed) {
    leader_->Sent(BrokerId(broker), FetchSession(1), Offset(20), Offset(20), told);
    leader_->Acknowledged(BrokerId(broker), BrokerEpoch(10 + broker), FetchSession(1),
                          LeaderEpoch(5), {Offset(20), Offset(20)}, confirmed, At(3));
  };
  EXPECT_EQ(leader_->BeginRound(), Round(1));
  confirm(2, Round(1), Round(1));
  EXPECT_EQ(leader_->ConfirmedRound(), Round(0));
  // An acknowledgement of a check that was never started does not count.
  confirm(3, Round(0), Round(1));
  EXPECT_EQ(leader_->ConfirmedRound(), Round(0));
  confirm(3, Round(1), Round(1));
  EXPECT_EQ(leader_->ConfirmedRound(), Round(1));
  EXPECT_EQ(leader_->BeginRound(), Round(2));
  EXPECT_EQ(leader_->ConfirmedRound(), Round(1));
  confirm(2, Round(2), Round(2));
  confirm(3, Round(2), Round(2));
  EXPECT_EQ(leader_->ConfirmedRound(), Round(2));
}

// If the ISR is below its minimum, the controller may also elect replicas of the ELR.
TEST_F(LeaderReplicaTest, ALeadershipCheckAlsoNeedsTheElr) {
  Position(2, 20, 4, 1);
  state_.elr = {BrokerId(2)};
  Record({1}, 7);
  EXPECT_EQ(leader_->BeginRound(), Round(1));
  EXPECT_EQ(leader_->ConfirmedRound(), Round(0));
  leader_->Sent(BrokerId(2), FetchSession(1), Offset(20), Offset(20), Round(1));
  leader_->Acknowledged(BrokerId(2), BrokerEpoch(12), FetchSession(1), LeaderEpoch(5),
                        {Offset(20), Offset(20)}, Round(1), At(3));
  EXPECT_EQ(leader_->ConfirmedRound(), Round(1));
}

// Otherwise records that only the leader has would be acknowledged, although a replica of the ELR
// could be elected.
TEST_F(LeaderReplicaTest, AGreaterMinimumAndASmallerIsrAreAppliedTogether) {
  min_isr_ = 1;
  Make(20, 15);
  Position(2, 20, 4);
  Position(3, 20, 4);
  Append(30);
  leader_->AwaitCommit(AppendId(1), Offset(30));
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  min_isr_ = 2;
  state_.elr = {BrokerId(2)};
  Record({1}, 7);
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  const auto released = leader_->TakeReleased();
  ASSERT_EQ(released.size(), 1u);
  EXPECT_EQ(ErrorCodeOf(released[0].status), v1::NOT_ENOUGH_REPLICAS_AFTER_APPEND);
}

TEST_F(LeaderReplicaTest, ALeaderWithoutFollowersHandsOver) {
  state_.isr = {BrokerId(1)};
  state_.elr = {BrokerId(2)};
  Make(20, 15);
  const auto tick = [this](int64_t seconds) {
    leader_->Tick(At(seconds * 1000));
    return leader_->TakeProposal();
  };
  EXPECT_FALSE(tick(5));
  const auto proposal = tick(10);
  ASSERT_TRUE(proposal);
  EXPECT_TRUE(proposal->hand_over);
  EXPECT_FALSE(tick(15)) << "one at a time";
  leader_->ProposalRefused(At(15'000));
  const auto again = tick(20);
  ASSERT_TRUE(again);
  EXPECT_TRUE(again->hand_over);
}

// Copying the log may take hours, but broker 2 could lead at once.
TEST_F(LeaderReplicaTest, ALeaderWithOnlyANewReplicaHandsOver) {
  state_.isr = {BrokerId(1)};
  state_.elr = {BrokerId(2)};
  state_.added = {BrokerId(3)};
  Make(20, 15);
  Position(3, 10, 3);
  Ack(3, 11, 11, 1, 4'900);
  leader_->Tick(At(5'000));
  EXPECT_FALSE(leader_->TakeProposal());
  Ack(3, 12, 12, 1, 9'900);
  leader_->Tick(At(10'000));
  const auto proposal = leader_->TakeProposal();
  ASSERT_TRUE(proposal);
  EXPECT_TRUE(proposal->hand_over);
}

TEST_F(LeaderReplicaTest, ALeaderWithAFollowerOrWithoutASuccessorStays) {
  state_.isr = {BrokerId(1)};
  state_.elr = {BrokerId(2)};
  Make(20, 15);
  // The follower will catch up, however long that takes.
  Position(3, 10, 3);
  for (int i = 1; i < 10; ++i) {
    Ack(3, 10 + i, 10 + i, 1, i * 5'000 - 100);
    leader_->Tick(At(i * 5'000));
    EXPECT_FALSE(leader_->TakeProposal()) << i;
  }
  leader_->SetBrokers({{BrokerId(1), {BrokerEpoch(11), true}},
                       {BrokerId(2), {BrokerEpoch(12), false}},
                       {BrokerId(3), {BrokerEpoch(13), true}}},
                      At(46'000));
  for (int i = 10; i < 20; ++i) {
    leader_->Tick(At(i * 5'000));
    EXPECT_FALSE(leader_->TakeProposal()) << "3 is not eligible, and 2 is away";
  }
}

TEST_F(LeaderReplicaTest, AFollowerThatEndsBeforeTheLogStartBeginsThere) {
  log_.epochs = {{LeaderEpoch(4), Offset(20)}};
  log_.start = Offset(12);
  const auto answer = Position(2, 11, 4);
  const auto* begin = std::get_if<LeaderReplica::BeginAt>(&answer);
  ASSERT_NE(begin, nullptr);
  EXPECT_EQ(begin->offset, Offset(12));
  // The same with an empty log.
  EXPECT_TRUE(std::holds_alternative<LeaderReplica::BeginAt>(Position(3, 0, -1)));
  EXPECT_TRUE(Agrees(Position(2, 12, -1, 2)));
  EXPECT_TRUE(Agrees(Position(3, 12, 4, 2)));
  // The follower's log ends after the leader's log start, but all its records are older than the
  // leader's.
  EXPECT_TRUE(std::holds_alternative<LeaderReplica::BeginAt>(Position(3, 14, 3, 3)));
}

// Batches are copied as a whole. This includes the batch that contains the log start.
TEST_F(LeaderReplicaTest, IfTheLogStartsInABatchAFollowerBeginsAtThatBatch) {
  log_.epochs = {{LeaderEpoch(4), Offset(20)}};
  log_.start = Offset(12);
  log_.first = Offset(10);
  for (const int64_t end : {0, 9, 11, 12}) {
    const auto answer = Position(2, end, -1, static_cast<uint64_t>(end + 1));
    const auto* begin = std::get_if<LeaderReplica::BeginAt>(&answer);
    ASSERT_NE(begin, nullptr) << end;
    EXPECT_EQ(begin->offset, Offset(10));
  }
  EXPECT_TRUE(Agrees(Position(2, 10, -1, 20)));
  EXPECT_TRUE(Agrees(Position(3, 10, 4, 2))) << "it goes on where it ended";
}

TEST_F(LeaderReplicaTest, WithReplicatedTheHighWatermarkIsTheLeastLogEndOfTheIsr) {
  MakeUnsynced();
  Ack(2, 30, 20);
  Ack(3, 30, 20);
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  // The leader itself may be the last one that gets the records, and has synced nothing.
  leader_->Appended(Offset(30), At(2));
  EXPECT_EQ(leader_->high_watermark(), Offset(30));
}

TEST_F(LeaderReplicaTest, UnsyncedRecordsCountOnlyWhileReplicatedIsInEffect) {
  leader_->SetFlushPolicy(FlushPolicy::kReplicated);
  Position(2, 20, 4);
  Position(3, 20, 4);
  leader_->Appended(Offset(30), At(2));
  Ack(2, 30, 20);
  Ack(3, 30, 20);
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  state_.flush_policy = FlushPolicy::kReplicated;
  Record({1, 2, 3}, 1);
  EXPECT_EQ(leader_->high_watermark(), Offset(30));
}

TEST_F(LeaderReplicaTest, FsyncIsProposedWhenTheIsrIsSyncedUpToTheHighWatermark) {
  ASSERT_NO_FATAL_FAILURE(CommitUnsynced());
  leader_->SetFlushPolicy(FlushPolicy::kFsync);
  EXPECT_EQ(leader_->high_watermark(), Offset(30)) << "it never falls";
  leader_->Appended(Offset(40), At(2));
  Ack(2, 40, 30);
  Ack(3, 40, 29);
  EXPECT_EQ(leader_->high_watermark(), Offset(30)) << "unsynced records count no more";
  leader_->Durable(Offset(30), At(3));
  EXPECT_FALSE(leader_->TakeProposal().has_value());
  Ack(3, 40, 30);
  const auto proposal = leader_->TakeProposal();
  ASSERT_TRUE(proposal.has_value());
  EXPECT_TRUE(proposal->synced);
  EXPECT_EQ(proposal->isr.size(), 3u);
  state_.flush_policy = FlushPolicy::kFsync;
  Record({1, 2, 3}, 1);
  EXPECT_FALSE(leader_->HasProposalInFlight());
  Ack(2, 40, 40);
  Ack(3, 40, 40);
  leader_->Durable(Offset(40), At(5));
  EXPECT_EQ(leader_->high_watermark(), Offset(40));
  EXPECT_FALSE(leader_->TakeProposal().has_value());
}

// It is unknown what replicas outside of the ISR have synced, but a replica of the ELR may become
// the leader. Acknowledged records must be synced on the minimum number of replicas.
TEST_F(LeaderReplicaTest, FsyncIsNotProposedWhileTheIsrIsBelowItsMinimum) {
  ASSERT_NO_FATAL_FAILURE(CommitUnsynced());
  leader_->SetFlushPolicy(FlushPolicy::kFsync);
  Record({1}, 1);
  leader_->Durable(Offset(30), At(3));
  EXPECT_FALSE(leader_->TakeProposal().has_value());
  Ack(2, 30, 30);
  const auto grown = leader_->TakeProposal();
  ASSERT_TRUE(grown.has_value());
  EXPECT_EQ(grown->isr.size(), 2u);
  EXPECT_FALSE(grown->synced);
  Record({1, 2}, 2);
  const auto told = leader_->TakeProposal();
  ASSERT_TRUE(told.has_value());
  EXPECT_TRUE(told->synced);
}

TEST_F(LeaderReplicaTest, AProposalWithUnsyncedRecordsDoesNotReportSynced) {
  ASSERT_NO_FATAL_FAILURE(CommitUnsynced());
  leader_->SetFlushPolicy(FlushPolicy::kFsync);
  leader_->Appended(Offset(40), At(3));
  Ack(2, 40, 40);
  leader_->Tick(At(4) + kLag);  // Broker 3 has not answered.
  const auto proposal = leader_->TakeProposal();
  ASSERT_TRUE(proposal.has_value());
  EXPECT_EQ(proposal->isr.size(), 2u);
  EXPECT_FALSE(proposal->synced);
}

// KIP-107: records count as deleted when no replica in the ISR has them any more.
TEST_F(LeaderReplicaTest, TheLogStartOfTheIsrIsTheLeastReportedOne) {
  const auto moved = [this](int broker, int64_t start, int64_t session = 1, int epoch = 5) {
    leader_->LogStartMoved(BrokerId(broker), BrokerEpoch(10 + broker), FetchSession(session),
                           LeaderEpoch(epoch), Offset(start));
  };
  Position(2, 20, 4);
  Position(3, 20, 4);
  log_.start = Offset(12);
  EXPECT_EQ(leader_->LogStartOfIsr(), Offset(0));
  EXPECT_EQ(leader_->BehindLogStart(Offset(12)), (std::vector{BrokerId(2), BrokerId(3)}));
  moved(2, 14);
  // Messages of another session or leader epoch.
  moved(3, 12, 2);
  moved(3, 12, 1, 4);
  EXPECT_EQ(leader_->LogStartOfIsr(), Offset(0));
  EXPECT_EQ(leader_->BehindLogStart(Offset(12)), std::vector{BrokerId(3)});
  moved(3, 11);
  EXPECT_EQ(leader_->LogStartOfIsr(), Offset(11));
  moved(3, 13);
  EXPECT_EQ(leader_->LogStartOfIsr(), Offset(12)) << "the leader's own counts";
  moved(3, 5);
  EXPECT_EQ(leader_->LogStartOfIsr(), Offset(12)) << "it does not fall";
}

TEST_F(LeaderReplicaTest, AFollowerWithDeletedRecordsDoesNotJoinTheIsr) {
  state_.isr = {BrokerId(1), BrokerId(2)};
  Make(20, 15);
  log_.start = Offset(12);
  Position(2, 20, 4);
  EXPECT_TRUE(Agrees(Position(3, 20, 4)));
  EXPECT_FALSE(leader_->TakeProposal().has_value());
  leader_->LogStartMoved(BrokerId(3), BrokerEpoch(13), FetchSession(1), LeaderEpoch(5), Offset(12));
  Ack(3, 20, 20);
  const auto proposal = leader_->TakeProposal();
  ASSERT_TRUE(proposal.has_value());
  EXPECT_EQ(proposal->isr.size(), 3u);
  EXPECT_TRUE(leader_->BehindLogStart(Offset(12)) == std::vector{BrokerId(2)})
      << "who is in the ISR is waited for";
}

// Acknowledgements of the old log must not bring the new, empty log into the ISR.
TEST_F(LeaderReplicaTest, AFollowerThatLostRecordsGetsAFullCopyOutsideOfTheIsr) {
  int64_t session = 0;
  const auto ask = [&] {
    return leader_->Positioned({BrokerId(3),
                                BrokerEpoch(13),
                                FetchSession(++session),
                                LeaderEpoch(5),
                                {Offset(20), Offset(20)},
                                LeaderEpoch(4),
                                Offset(),
                                /*needs_full_copy=*/true},
                               At(1));
  };
  const auto refused = [&](const LeaderReplica::Answer& answer) {
    const auto* status = std::get_if<absl::Status>(&answer);
    return status != nullptr && ErrorCodeOf(*status) == v1::INELIGIBLE_REPLICA;
  };
  Position(2, 20, 4);
  Position(3, 20, 4, ++session);
  EXPECT_TRUE(refused(ask())) << "in the ISR";
  state_.elr = {BrokerId(3)};
  Record({1, 2}, 2);
  EXPECT_TRUE(refused(ask())) << "eligible";
  state_.elr.clear();
  Record({1, 2}, 3);
  EXPECT_FALSE(leader_->TakeProposal());
  Position(3, 20, 4, ++session);
  ASSERT_TRUE(leader_->TakeProposal());
  EXPECT_TRUE(refused(ask())) << "proposed";
  leader_->ProposalOutcomeUnknown(At(2));
  EXPECT_TRUE(refused(ask())) << "perhaps proposed";
  Record({1, 2}, 4);
  leader_->TakeProposal();
  const LeaderReplica::Answer answer = ask();
  const auto* begin = std::get_if<LeaderReplica::BeginAt>(&answer);
  ASSERT_NE(begin, nullptr);
  EXPECT_EQ(begin->offset, Offset(0));
  // Neither the old acknowledgements nor the empty log bring the follower into the ISR.
  Ack(3, 20, 20, session);
  EXPECT_FALSE(leader_->TakeProposal());
  Position(3, 0, -1, ++session);
  EXPECT_FALSE(leader_->TakeProposal());
  Ack(3, 20, 20, session);
  EXPECT_TRUE(leader_->TakeProposal());
}

// The controller may still apply the proposal after the setting has changed back.
TEST_F(LeaderReplicaTest, UnsyncedRecordsDoNotCountWhileASyncedProposalIsInFlight) {
  // All replicas are synced up to `durable`, and the leader reports that. Then the setting changes
  // back, and new records arrive that are not synced.
  const auto tell_synced_and_go_on = [&](int64_t durable, int64_t end) {
    leader_->SetFlushPolicy(FlushPolicy::kFsync);
    leader_->Durable(Offset(durable), At(2));
    for (const int follower : {2, 3}) Ack(follower, durable, durable);
    const auto told = leader_->TakeProposal();
    EXPECT_TRUE(told && told->synced);
    leader_->SetFlushPolicy(FlushPolicy::kReplicated);
    leader_->Appended(Offset(end), At(2));
    for (const int follower : {2, 3}) Ack(follower, end, durable);
    EXPECT_EQ(leader_->high_watermark(), Offset(durable));
  };
  MakeUnsynced();
  tell_synced_and_go_on(20, 30);
  // The first attempt may still be applied.
  leader_->ProposalOutcomeUnknown(At(3));
  const auto proposal = leader_->TakeProposal();
  ASSERT_TRUE(proposal);
  EXPECT_FALSE(proposal->synced);
  leader_->ProposalRefused(At(3));
  EXPECT_EQ(leader_->high_watermark(), Offset(20));
  Record({1, 2, 3}, 2);
  EXPECT_EQ(leader_->high_watermark(), Offset(30));

  // After a final refusal, the proposal no longer matters.
  tell_synced_and_go_on(30, 40);
  leader_->ProposalRefused(At(5));
  EXPECT_EQ(leader_->high_watermark(), Offset(40));
}

TEST_F(LeaderReplicaTest, AHandoverWaitsForEarlyAcknowledgementsAndAllowsNoMore) {
  Position(2, 20, 4);
  Position(3, 20, 4);
  Append(30);
  EXPECT_TRUE(leader_->IsReadyForHandover());
  EXPECT_TRUE(leader_->TryAcknowledgeEarly(Offset(30)));
  leader_->PrepareHandover(At(2));
  Append(40);
  EXPECT_FALSE(leader_->TryAcknowledgeEarly(Offset(40)));
  Ack(2, 30, 30);
  EXPECT_FALSE(leader_->IsReadyForHandover());
  Ack(3, 30, 30);
  EXPECT_TRUE(leader_->IsReadyForHandover());
  leader_->Tick(At(2) + LeaderReplica::kHandoverTime);
  EXPECT_TRUE(leader_->TryAcknowledgeEarly(Offset(40)));
}

TEST_F(LeaderReplicaTest, AMoveEndsOnlyAfterEarlyAcknowledgementsAreCommitted) {
  Position(2, 20, 4);
  Append(30);
  EXPECT_TRUE(leader_->TryAcknowledgeEarly(Offset(30)));
  state_.removes_replicas = true;
  Record({1, 2}, 1);
  EXPECT_FALSE(leader_->TryAcknowledgeEarly(Offset(30)));
  Position(3, 20, 4);
  Ack(3, 30, 30);
  EXPECT_FALSE(leader_->TakeProposal());
  Ack(2, 30, 30);
  EXPECT_TRUE(leader_->TakeProposal());
}

TEST_F(LeaderReplicaTest, StaysWhileALargeMessageIsReachingAFollower) {
  state_.elr = {BrokerId(2)};
  Position(2, 15, 4);
  Record({1}, 1);
  for (int64_t ms = 1000; ms <= 60'000; ms += 1000) {
    leader_->Receiving(BrokerId(2), At(ms));
    leader_->Tick(At(ms));
    ASSERT_FALSE(leader_->TakeProposal());
  }
  leader_->Tick(At(70'000));
  leader_->Tick(At(80'000));
  EXPECT_TRUE(leader_->TakeProposal().value().hand_over);
}

// Broker 3 is outside the ISR, and has been one append behind the high watermark for a while.
class JoiningFollowerTest : public LeaderReplicaTest {
 protected:
  JoiningFollowerTest() {
    Record({1, 2}, 1);
    Position(2, 20, 4);
    Position(3, 19, 4);
    for (int64_t end = 21; end <= 24; ++end) {
      Append(end, end);
      Ack(2, end, end, 1, end);
      if (end < 24) Ack(3, end - 1, end - 1, 1, end);
    }
    EXPECT_EQ(leader_->high_watermark(), Offset(23));
    EXPECT_FALSE(leader_->TakeProposal());
  }
};

TEST_F(JoiningFollowerTest, JoinsBecauseTheHighWatermarkWaits) {
  Ack(3, 23, 23, 1, 25);
  EXPECT_EQ(leader_->TakeProposal().value().isr.size(), 3u);
}

TEST_F(JoiningFollowerTest, DelaysCommitsOnlyForALimitedTime) {
  ASSERT_EQ(leader_->NextDeadline(), At(2023));
  leader_->Tick(At(2023));
  EXPECT_EQ(leader_->high_watermark(), Offset(24));
}

TEST_F(JoiningFollowerTest, DelaysNothingAfterItsStreamHasEnded) {
  leader_->StreamClosed(BrokerId(3), BrokerEpoch(13), FetchSession(1));
  EXPECT_EQ(leader_->high_watermark(), Offset(24));
}

}  // namespace
}  // namespace conclave::replication
