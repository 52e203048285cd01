#include "controller/core/leadership/leadership_plan.h"

#include <gtest/gtest.h>

#include "common/data/metadata/testing.h"

namespace conclave::controller {
namespace {

using metadata_testing::BatchOf;
using metadata_testing::DirectoryOf;
using metadata_testing::PartitionOn;
using metadata_testing::TopicNumber;

// The image has brokers 1 to 4, unfenced and with epoch 1. Each test adds its topics.
class LeadershipPlanTest : public ::testing::Test {
 protected:
  void SetUp() override {
    Apply(BatchOf().Register(1).Register(2).Register(3).Register(4).batch());
    BatchOf unfence;
    for (int broker : {1, 2, 3, 4}) unfence.Fenced(broker, 1, false);
    Apply(unfence.batch());
    Apply(BatchOf().Topic(topic_, "t").batch());
  }

  void Apply(const v1::MetadataBatch& batch) {
    const MetadataPosition next{image_.position().index + 1, Term(1)};
    const absl::Status status = image_.Apply(next, batch);
    ASSERT_TRUE(status.ok()) << status;
  }

  void Add(const Partition& partition) {
    Apply(BatchOf().Whole(topic_, count_++, partition).batch());
  }

  void Allow(const char* key, const char* value) {
    Apply(BatchOf().TopicConfig(topic_, key, value).batch());
  }

  // Returns partition `index` after the plan; if the plan does not change the partition, its
  // current state.
  Partition After(const LeadershipPlan& plan, int index = 0) {
    BatchBuilder builder{WallTime()};
    plan.AddRecords(builder);
    for (const v1::MetadataBatch& batch : builder.Take()) {
      for (const v1::MetadataRecord& record : batch.records()) {
        if (record.has_partition() && record.partition().partition() == index) {
          return *PartitionFromRecord(record.partition());
        }
        if (record.has_partition_change() && record.partition_change().partition() == index) {
          return PartitionAfter(Now(index), record.partition_change());
        }
      }
    }
    return Now(index);
  }
  Partition Now(int index = 0) { return *image_.FindPartition({topic_, PartitionIndex(index)}); }
  PartitionId Id(int index = 0) const { return {topic_, PartitionIndex(index)}; }
  Partition Replicated(const std::vector<int>& brokers) {
    Partition partition = PartitionOn(brokers);
    partition.flush_policy = v1::FLUSH_POLICY_REPLICATED;
    return partition;
  }
  void ReportEnd(int broker, int last_epoch, int64_t log_end) {
    v1::BrokerHeartbeat heartbeat;
    v1::ReplicaEnd* end = heartbeat.add_replica_ends();
    end->set_topic_id(topic_.ToBytes());
    end->set_last_epoch(last_epoch);
    end->set_log_end_offset(log_end);
    reports_.Update(image_, BrokerId(broker), heartbeat, MonotonicTime());
  }
  static v1::DirectoryReport& AddDisk(int broker, v1::BrokerHeartbeat& heartbeat) {
    v1::DirectoryReport& disk = *heartbeat.add_directories();
    disk.set_id(DirectoryOf(BrokerId(broker)).ToBytes());
    return disk;
  }
  void ReportHangingDisk(int broker, bool hangs) {
    v1::BrokerHeartbeat heartbeat;
    v1::DirectoryReport& disk = AddDisk(broker, heartbeat);
    disk.set_hangs(hangs);
    disk.set_hangs_now(hangs);
    reports_.Update(image_, BrokerId(broker), heartbeat, MonotonicTime());
  }
  void ReportDamaged(int broker, bool open) {
    v1::BrokerHeartbeat heartbeat;
    v1::DamagedReplica* damaged = heartbeat.add_damaged();
    damaged->set_topic_id(topic_.ToBytes());
    damaged->set_what("00.log, offsets 7 to 9");
    damaged->set_open(open);
    reports_.Update(image_, BrokerId(broker), heartbeat, MonotonicTime());
  }
  // Fences the brokers one after another. Each plan is based on the result of the previous one.
  void FenceInTurn(const std::vector<int>& brokers) {
    for (const int broker : brokers) {
      LeadershipPlan plan(image_, reports_);
      plan.Fence({{BrokerId(broker), "x"}});
      ApplyPlan(plan, BatchOf().Fenced(broker, 1, true).batch());
    }
  }
  void Unfence(int broker) {
    Apply(BatchOf().Fenced(broker, 1, false).batch());
    LeadershipPlan plan(image_, reports_);
    plan.Unfence(BrokerId(broker));
    ApplyPlan(plan, {});
  }
  void StopUncleanly(int broker) {
    LeadershipPlan plan(image_, reports_);
    plan.HandleUncleanStop(BrokerId(broker), DirectoryOf(BrokerId(broker)));
    ApplyPlan(plan, {});
  }
  void ApplyPlan(const LeadershipPlan& plan, const v1::MetadataBatch& more) {
    BatchBuilder builder{WallTime()};
    plan.AddRecords(builder);
    for (const v1::MetadataRecord& record : more.records()) builder.Add(record);
    for (const v1::MetadataBatch& batch : builder.Take()) Apply(batch);
  }
  static std::vector<BrokerId> Ids(const std::vector<int>& ids) {
    return std::vector<BrokerId>(ids.begin(), ids.end());
  }

  const TopicId topic_ = TopicNumber(1);
  int count_ = 0;
  MetadataImage image_;
  ReplicaReports reports_;
};

TEST_F(LeadershipPlanTest, FencingALeaderElectsTheNextReplicaInAssignmentOrder) {
  Add(PartitionOn({1, 3, 2}));
  LeadershipPlan plan(image_, reports_);
  plan.Fence({{BrokerId(1), "x"}});
  const Partition after = After(plan);
  EXPECT_EQ(after.leader, BrokerId(3));
  EXPECT_EQ(after.leader_epoch, LeaderEpoch(1));
  EXPECT_EQ(after.partition_epoch, PartitionEpoch(1));
  EXPECT_EQ(after.isr, Ids({3, 2}));
  EXPECT_EQ(after.note, "");
}

TEST_F(LeadershipPlanTest, FencingAFollowerKeepsLeaderAndLeaderEpoch) {
  Add(PartitionOn({1, 2, 3}));
  LeadershipPlan plan(image_, reports_);
  plan.Fence({{BrokerId(2), "x"}});
  const Partition after = After(plan);
  EXPECT_EQ(after.leader, BrokerId(1));
  EXPECT_EQ(after.leader_epoch, LeaderEpoch(0));
  EXPECT_EQ(after.partition_epoch, PartitionEpoch(1));
  EXPECT_EQ(after.isr, Ids({1, 3}));
}

TEST_F(LeadershipPlanTest, TheLastMemberStaysInTheIsrWithoutALeaderAndTheNoteHasTheReason) {
  Add(PartitionOn({1}));
  LeadershipPlan plan(image_, reports_);
  plan.Fence({{BrokerId(1), "no heartbeat came"}});
  const Partition after = After(plan);
  EXPECT_EQ(after.leader, kNoBroker);
  EXPECT_EQ(after.leader_epoch, LeaderEpoch(1));
  EXPECT_EQ(after.isr, Ids({1}));
  EXPECT_NE(after.note.find("broker 1"), std::string::npos);
  EXPECT_NE(after.note.find("no heartbeat came"), std::string::npos);
}

TEST_F(LeadershipPlanTest, BrokersFencedTogetherAreNotElectedAndTheLastOneStaysInTheIsr) {
  Add(PartitionOn({1, 2, 3}));
  LeadershipPlan plan(image_, reports_);
  plan.Fence({{BrokerId(1), "x"}, {BrokerId(3), "x"}, {BrokerId(2), "x"}});
  const Partition after = After(plan);
  EXPECT_EQ(after.leader, kNoBroker);
  EXPECT_EQ(after.leader_epoch, LeaderEpoch(1));
  EXPECT_EQ(after.isr, Ids({2}));
}

TEST_F(LeadershipPlanTest, AReplicaOutOfSyncLeadsOnlyIfTheTopicAllowsIt) {
  Partition partition = PartitionOn({1, 2});
  partition.isr = Ids({1});
  Add(partition);
  {
    LeadershipPlan plan(image_, reports_);
    plan.Fence({{BrokerId(1), "x"}});
    EXPECT_EQ(After(plan).leader, kNoBroker);
  }
  Allow("unclean.leader.election.enable", "true");
  LeadershipPlan plan(image_, reports_);
  plan.Fence({{BrokerId(1), "x"}});
  const Partition after = After(plan);
  EXPECT_EQ(after.leader, BrokerId(2));
  EXPECT_EQ(after.isr, Ids({2}));
  EXPECT_NE(after.note.find("possible loss"), std::string::npos);
}

TEST_F(LeadershipPlanTest, AnUnfencedBrokerBecomesLeaderOnlyWhereItIsInSync) {
  Apply(BatchOf().Fenced(1, 1, true).batch());
  Partition mine = PartitionOn({2, 1});
  mine.isr = Ids({1});
  mine.leader = kNoBroker;
  mine.leader_epoch = LeaderEpoch(4);
  Partition others = mine;
  others.isr = Ids({2});
  Apply(BatchOf().Fenced(2, 1, true).batch());
  Add(mine);
  Add(others);
  LeadershipPlan plan(image_, reports_);
  plan.Unfence(BrokerId(1));
  EXPECT_EQ(After(plan, 0).leader, BrokerId(1));
  EXPECT_EQ(After(plan, 0).leader_epoch, LeaderEpoch(5));
  EXPECT_EQ(After(plan, 1), Now(1));
}

TEST_F(LeadershipPlanTest, AStoppingBrokerLeavesEachIsrThatKeepsItsMinimumSize) {
  Add(PartitionOn({1, 2, 3}));
  Add(PartitionOn({1, 2}));
  Add(PartitionOn({1}));
  Add(PartitionOn({2, 1, 3}));
  LeadershipPlan plan(image_, reports_);
  plan.MoveLeadersAwayFrom(BrokerId(1));
  EXPECT_EQ(After(plan, 0).leader, BrokerId(2));
  EXPECT_EQ(After(plan, 0).isr, Ids({2, 3}));
  // The minimum is 2, so the broker stays in the ISR as a follower.
  EXPECT_EQ(After(plan, 1).leader, BrokerId(2));
  EXPECT_EQ(After(plan, 1).isr, Ids({1, 2}));
  EXPECT_EQ(After(plan, 2), Now(2)) << "no other replica can lead";
  EXPECT_EQ(After(plan, 3).leader, BrokerId(2));
  EXPECT_EQ(After(plan, 3).leader_epoch, LeaderEpoch(0));
  EXPECT_EQ(After(plan, 3).isr, Ids({2, 3}));
}

TEST_F(LeadershipPlanTest, ALostDirectoryRemovesEvenTheLastReplicaFromTheIsr) {
  Add(PartitionOn({1, 2}));
  Add(PartitionOn({1}));
  const DirectoryId replacement = DirectoryOf(BrokerId(1), 9);
  LeadershipPlan plan(image_, reports_);
  plan.Fence({{BrokerId(1), "x"}});
  plan.HandleLostDirectory(BrokerId(1), DirectoryOf(BrokerId(1)), [&] { return replacement; });
  EXPECT_EQ(After(plan, 0).leader, BrokerId(2));
  EXPECT_EQ(After(plan, 0).isr, Ids({2}));
  EXPECT_EQ(After(plan, 0).replicas[0].directory, replacement);
  const Partition last = After(plan, 1);
  EXPECT_EQ(last.leader, kNoBroker);
  EXPECT_TRUE(last.isr.empty());
  EXPECT_NE(last.note.find("possible loss"), std::string::npos);
  EXPECT_NE(last.note.find("elect-leader --unclean"), std::string::npos);
  EXPECT_TRUE(CheckPartition(last).ok());
}

TEST_F(LeadershipPlanTest, ReplicasInKeptDirectoriesDoNotChange) {
  Add(PartitionOn({1, 2}));
  LeadershipPlan plan(image_, reports_);
  plan.HandleLostDirectory(BrokerId(1), DirectoryOf(BrokerId(1), 9), [] { return DirectoryId(); });
  EXPECT_EQ(After(plan), Now());
}

TEST_F(LeadershipPlanTest, AnOperatorCanAcceptTheLoss) {
  Partition lost = PartitionOn({1, 2});
  lost.isr.clear();
  lost.leader = kNoBroker;
  lost.note = "possible loss";
  Add(lost);
  LeadershipPlan none(image_, reports_);
  none.ElectAllLeaderless();
  EXPECT_EQ(After(none), Now());
  LeadershipPlan plan(image_, reports_);
  plan.AllowUncleanElection(topic_);
  EXPECT_EQ(After(plan).leader, BrokerId(1));
  EXPECT_EQ(After(plan).isr, Ids({1}));
}

TEST_F(LeadershipPlanTest, MissingLeadersAreElectedOnActivation) {
  Partition half_done = PartitionOn({1, 2});
  half_done.leader = kNoBroker;
  half_done.leader_epoch = LeaderEpoch(7);
  Add(half_done);
  LeadershipPlan plan(image_, reports_);
  plan.ElectAllLeaderless();
  EXPECT_EQ(After(plan).leader, BrokerId(1));
  EXPECT_EQ(After(plan).leader_epoch, LeaderEpoch(8));
}

// --- ELR (KIP-966). With three replicas the minimum is two.

TEST_F(LeadershipPlanTest, AReplicaThatLeavesTheIsrBelowTheMinimumJoinsTheElr) {
  Add(PartitionOn({1, 2, 3}));
  FenceInTurn({1});
  EXPECT_EQ(Now().isr, Ids({2, 3}));
  EXPECT_EQ(Now().elr, Ids({}));
  FenceInTurn({2});
  EXPECT_EQ(Now().isr, Ids({3}));
  EXPECT_EQ(Now().elr, Ids({2}));
  FenceInTurn({3});
  EXPECT_EQ(Now().isr, Ids({3}));
  EXPECT_EQ(Now().elr, Ids({2}));
  EXPECT_EQ(Now().leader, kNoBroker);
  EXPECT_NE(Now().note.find("brokers 3, 2"), std::string::npos) << Now().note;
}

TEST_F(LeadershipPlanTest, AnElrMemberLeadsIfNoIsrMemberCan) {
  Add(PartitionOn({1, 2, 3}));
  FenceInTurn({1, 2, 3});
  Unfence(1);
  EXPECT_EQ(Now().leader, kNoBroker) << "the replica left while the ISR still had its minimum size";
  Unfence(2);
  EXPECT_EQ(Now().leader, BrokerId(2));
  EXPECT_EQ(Now().isr, Ids({2}));
  EXPECT_EQ(Now().elr, Ids({3})) << "the last ISR member also has all committed records";
  EXPECT_EQ(Now().note, "");
}

TEST_F(LeadershipPlanTest, TheElrStaysEmptyIfTheMinimumIsOne) {
  Allow("min.insync.replicas", "1");
  Add(PartitionOn({1, 2, 3}));
  FenceInTurn({1, 2, 3});
  EXPECT_EQ(Now().isr, Ids({3}));
  EXPECT_EQ(Now().elr, Ids({}));
}

TEST_F(LeadershipPlanTest, ChangingTheMinimumClearsTheElrOfPartitionsWithALeader) {
  Add(PartitionOn({1, 2, 3}));
  FenceInTurn({1, 2});
  LeadershipPlan plan(image_, reports_);
  plan.ClearElrs(topic_);
  EXPECT_EQ(After(plan).elr, Ids({}));
  EXPECT_EQ(After(plan).leader, BrokerId(3));
}

TEST_F(LeadershipPlanTest, ALeaderFromTheElrClearsTheElrIfTheMinimumIsLower) {
  Add(PartitionOn({1, 2, 3}));
  FenceInTurn({1, 2, 3});
  Allow("min.insync.replicas", "1");
  Unfence(2);
  EXPECT_EQ(Now().leader, BrokerId(2));
  EXPECT_EQ(Now().elr, Ids({}));
}

// --- Unclean stops (R19)

TEST_F(LeadershipPlanTest, R19AnUncleanStopUnderFsyncChangesNothing) {
  Add(PartitionOn({1, 2, 3}));
  FenceInTurn({1, 2, 3});
  StopUncleanly(3);
  EXPECT_EQ(Now().isr, Ids({3}));
  Unfence(3);
  EXPECT_EQ(Now().leader, BrokerId(3));
}

TEST_F(LeadershipPlanTest, R19AReplicaThatStoppedUncleanlyDoesNotLeadIfThereIsACompleteOne) {
  Add(Replicated({1, 2, 3}));
  FenceInTurn({1, 2, 3});
  StopUncleanly(3);
  EXPECT_EQ(Now().isr, Ids({}));
  EXPECT_EQ(Now().elr, Ids({2}));
  EXPECT_EQ(Now().stopped_uncleanly, Ids({3}));
  ReportEnd(3, 0, 90);
  Unfence(3);
  EXPECT_EQ(Now().leader, kNoBroker);
  Unfence(2);
  EXPECT_EQ(Now().leader, BrokerId(2));
  EXPECT_EQ(Now().isr, Ids({2}));
  EXPECT_EQ(Now().stopped_uncleanly, Ids({3})) << "broker 2 may have stopped uncleanly as well";
  EXPECT_EQ(Now().flush_policy, v1::FLUSH_POLICY_REPLICATED);
}

TEST_F(LeadershipPlanTest, IfAllStoppedUncleanlyTheOneWithTheLatestLogEndLeadsOnceAllAreBack) {
  Add(Replicated({1, 2, 3}));
  FenceInTurn({1, 2, 3});
  StopUncleanly(3);
  StopUncleanly(2);
  StopUncleanly(1);
  EXPECT_EQ(Now().stopped_uncleanly, Ids({2, 3})) << "broker 1 had left the ISR before";
  EXPECT_NE(Now().note.find("possible loss"), std::string::npos);
  Unfence(3);
  ReportEnd(3, 0, 90);
  Unfence(1);
  EXPECT_EQ(Now().leader, kNoBroker);
  ReportEnd(2, 0, 100);
  Unfence(2);
  EXPECT_EQ(Now().leader, BrokerId(2));
  EXPECT_EQ(Now().isr, Ids({2}));
  EXPECT_EQ(Now().stopped_uncleanly, Ids({}));
  EXPECT_NE(Now().note.find("possible loss"), std::string::npos);
  EXPECT_NE(Now().note.find("offset 100"), std::string::npos);
}

// All brokers were killed, but only the leader's machine lost power. The other brokers return
// before the leader's session has ended.
TEST_F(LeadershipPlanTest, R19ReplicasThatReturnBeforeTheLeadersSessionEndsAreRemembered) {
  Add(Replicated({1, 2, 3}));
  for (const int follower : {2, 3}) {
    FenceInTurn({follower});
    StopUncleanly(follower);
    Unfence(follower);
  }
  EXPECT_EQ(Now().leader, BrokerId(1));
  EXPECT_EQ(Now().isr, Ids({1}));
  EXPECT_EQ(Now().stopped_uncleanly, Ids({3}))
      << "the ISR still had its minimum size, brokers 1 and 3, when broker 2 stopped";
  FenceInTurn({1});
  StopUncleanly(1);
  EXPECT_EQ(Now().leader, kNoBroker);
  EXPECT_EQ(Now().stopped_uncleanly, Ids({1, 3}));
  ReportEnd(1, 0, 90);
  ReportEnd(3, 0, 100);
  Unfence(1);
  EXPECT_EQ(Now().leader, BrokerId(3));
}

TEST_F(LeadershipPlanTest, UncleanStopsAreForgottenOnceTheIsrReachesTheMinimum) {
  Add(Replicated({1, 2, 3}));
  for (const int follower : {2, 3}) {
    FenceInTurn({follower});
    StopUncleanly(follower);
  }
  Partition partition = Now();
  EXPECT_EQ(partition.stopped_uncleanly, Ids({3}));
  ChangeIsr(partition, Ids({1, 2}), 2);
  EXPECT_EQ(partition.stopped_uncleanly, Ids({}));
}

TEST_F(LeadershipPlanTest, AGreaterLeaderEpochWinsOverAGreaterOffset) {
  Partition partition = Replicated({1, 2});
  partition.isr.clear();
  partition.stopped_uncleanly = Ids({1, 2});
  partition.leader = kNoBroker;
  partition.note = "possible loss";
  Add(partition);
  ReportEnd(1, 3, 1000);
  LeadershipPlan waits(image_, reports_);
  waits.ElectIfLeaderless(Id());
  EXPECT_EQ(After(waits).leader, kNoBroker);
  ReportEnd(2, 4, 10);
  LeadershipPlan plan(image_, reports_);
  plan.ElectIfLeaderless(Id());
  EXPECT_EQ(After(plan).leader, BrokerId(2));
}

TEST_F(LeadershipPlanTest, AnUncleanElectionDoesNotWaitForReplicasThatStoppedUncleanly) {
  Add(Replicated({1, 2, 3}));
  FenceInTurn({1, 2, 3});
  StopUncleanly(3);
  StopUncleanly(2);
  Unfence(1);
  LeadershipPlan plan(image_, reports_);
  plan.ElectUncleanly(Id());
  EXPECT_EQ(After(plan).leader, BrokerId(1));
  EXPECT_EQ(After(plan).isr, Ids({1}));
  EXPECT_EQ(After(plan).stopped_uncleanly, Ids({}));
  EXPECT_NE(After(plan).note.find("possible loss"), std::string::npos);
}

// --- Damage

TEST_F(LeadershipPlanTest, ADamagedReplicaLeavesTheIsrAndAnotherLeads) {
  Add(PartitionOn({1, 2, 3}));
  ReportDamaged(1, true);
  LeadershipPlan plan(image_, reports_);
  plan.RemoveDamagedReplicas(BrokerId(1));
  EXPECT_EQ(After(plan).leader, BrokerId(2));
  EXPECT_EQ(After(plan).isr, Ids({2, 3}));
  EXPECT_EQ(After(plan).elr, Ids({}));
}

TEST_F(LeadershipPlanTest, R27AnUnreadableReplicaLeavesTheIsrEvenAsTheLastAndTheNoteHasTheGap) {
  Add(PartitionOn({1}));
  FenceInTurn({1});
  ReportDamaged(1, false);
  LeadershipPlan plan(image_, reports_);
  plan.RemoveDamagedReplicas(BrokerId(1));
  ApplyPlan(plan, {});
  EXPECT_EQ(Now().isr, Ids({}));
  EXPECT_NE(Now().note.find("00.log, offsets 7 to 9"), std::string::npos);
  Unfence(1);
  EXPECT_EQ(Now().leader, kNoBroker);
  LeadershipPlan again(image_, reports_);
  again.RemoveDamagedReplicas(BrokerId(1));
  EXPECT_EQ(After(again), Now()) << "a repeated report must change nothing";
  LeadershipPlan forced(image_, reports_);
  forced.ElectUncleanly(Id());
  EXPECT_EQ(After(forced).leader, BrokerId(1));
}

TEST_F(LeadershipPlanTest, TheLastReplicaLeadsAgainOnceItsLogIsRepaired) {
  for (const v1::FlushPolicy policy : {v1::FLUSH_POLICY_FSYNC, v1::FLUSH_POLICY_REPLICATED}) {
    const int index = count_;
    Partition partition = PartitionOn({1});
    partition.flush_policy = policy;
    Add(partition);
    v1::BrokerHeartbeat heartbeat;
    v1::DamagedReplica* damaged = heartbeat.add_damaged();
    damaged->set_topic_id(topic_.ToBytes());
    damaged->set_partition(index);
    damaged->set_what("a segment is missing");
    reports_.Update(image_, BrokerId(1), heartbeat, MonotonicTime());
    LeadershipPlan plan(image_, reports_);
    plan.RemoveDamagedReplicas(BrokerId(1));
    ApplyPlan(plan, {});
    EXPECT_EQ(Now(index).leader, kNoBroker);
    EXPECT_EQ(Now(index).stopped_uncleanly, Ids({1}));
    LeadershipPlan again(image_, reports_);
    again.RemoveDamagedReplicas(BrokerId(1));
    EXPECT_EQ(After(again, index), Now(index)) << "a repeated report must change nothing";
    // A new controller has no reports yet.
    const ReplicaReports none;
    LeadershipPlan activation(image_, none);
    activation.ElectAllLeaderless();
    EXPECT_EQ(After(activation, index).leader, kNoBroker);
    // The missing segment was restored, and the broker has opened the log.
    heartbeat.Clear();
    v1::ReplicaEnd* end = heartbeat.add_replica_ends();
    end->set_topic_id(topic_.ToBytes());
    end->set_partition(index);
    end->set_log_end_offset(100);
    reports_.Update(image_, BrokerId(1), heartbeat, MonotonicTime());
    LeadershipPlan repaired(image_, reports_);
    repaired.ElectIfLeaderless(Id(index));
    EXPECT_EQ(After(repaired, index).leader, BrokerId(1));
    EXPECT_EQ(After(repaired, index).isr, Ids({1}));
    EXPECT_EQ(After(repaired, index).stopped_uncleanly, Ids({}));
    EXPECT_EQ(After(repaired, index).note.empty(), policy == v1::FLUSH_POLICY_FSYNC);
  }
}

TEST_F(LeadershipPlanTest, ADamagedReplicaIsNotRememberedIfAnotherCanLead) {
  Add(PartitionOn({1, 2, 3}));
  FenceInTurn({1, 2, 3});
  ReportDamaged(3, false);
  LeadershipPlan plan(image_, reports_);
  plan.RemoveDamagedReplicas(BrokerId(3));
  ApplyPlan(plan, {});
  EXPECT_EQ(Now().elr, Ids({2}));
  EXPECT_EQ(Now().stopped_uncleanly, Ids({}));
  Unfence(2);
  EXPECT_EQ(Now().leader, BrokerId(2));
}

TEST_F(LeadershipPlanTest, AReadableDamagedReplicaStaysIfNoOtherCouldLead) {
  Partition partition = PartitionOn({1, 2, 3});
  partition.isr = Ids({1});
  Add(partition);
  ReportDamaged(1, true);
  LeadershipPlan plan(image_, reports_);
  plan.RemoveDamagedReplicas(BrokerId(1));
  ApplyPlan(plan, {});
  EXPECT_EQ(Now().leader, BrokerId(1));
  EXPECT_EQ(Now().isr, Ids({1}));
  EXPECT_NE(Now().note.find("is damaged"), std::string::npos);
  LeadershipPlan again(image_, reports_);
  again.RemoveDamagedReplicas(BrokerId(1));
  EXPECT_EQ(After(again), Now()) << "a repeated report must change nothing";
  // Retention has deleted the damaged records.
  reports_.Update(image_, BrokerId(1), v1::BrokerHeartbeat(), MonotonicTime());
  LeadershipPlan removed(image_, reports_);
  removed.RemoveDamagedReplicas(BrokerId(1));
  EXPECT_EQ(After(removed).note, "");
  EXPECT_EQ(After(removed).leader, BrokerId(1));
}

TEST_F(LeadershipPlanTest, AnUncleanElectionPrefersUndamagedReplicas) {
  Partition partition = PartitionOn({1, 2});
  partition.isr.clear();
  partition.leader = kNoBroker;
  partition.note = "possible loss";
  Add(partition);
  ReportDamaged(1, false);
  LeadershipPlan plan(image_, reports_);
  plan.ElectUncleanly(Id());
  EXPECT_EQ(After(plan).leader, BrokerId(2));
}

TEST_F(LeadershipPlanTest, ABrokerWhoseDiskHangsLeadsOnlyIfNobodyElseCan) {
  Add(PartitionOn({1, 2, 3}));
  Partition alone = PartitionOn({1, 2});
  alone.isr = Ids({1});
  Add(alone);
  ReportHangingDisk(1, true);
  LeadershipPlan plan(image_, reports_);
  plan.MoveLeadersIfImpaired(BrokerId(1));
  EXPECT_EQ(After(plan, 0).leader, BrokerId(2));
  EXPECT_EQ(After(plan, 0).isr, Ids({2, 3}));
  EXPECT_EQ(After(plan, 1), Now(1));

  // If all disks hang, a change of the leader would not help.
  ReportHangingDisk(2, true);
  ReportHangingDisk(3, true);
  LeadershipPlan unchanged(image_, reports_);
  unchanged.MoveLeadersIfImpaired(BrokerId(1));
  EXPECT_EQ(After(unchanged, 0), Now(0));
}

TEST_F(LeadershipPlanTest, ALeaderStaysAsLongAsOneFollowerCanReachIt) {
  Add(PartitionOn({1, 2, 3}));
  v1::BrokerHeartbeat heartbeat;
  heartbeat.add_unreachable_brokers(1);
  for (const int follower : {2, 3}) {
    reports_.Update(image_, BrokerId(follower), heartbeat, MonotonicTime());
    LeadershipPlan plan(image_, reports_);
    plan.MoveLeadersIfImpaired(BrokerId(1));
    EXPECT_EQ(After(plan).leader, BrokerId(follower == 2 ? 1 : 2));
  }
}

TEST_F(LeadershipPlanTest, AFullDiskDoesNotMoveTheLeadershipOutOfTheIsr) {
  Partition partition = PartitionOn({1, 2});
  partition.isr = Ids({1});
  partition.elr = Ids({2});
  Add(partition);
  v1::BrokerHeartbeat heartbeat;
  AddDisk(1, heartbeat).set_refuses_records(true);
  for (const int seconds : {0, 10}) {
    reports_.Update(image_, BrokerId(1), heartbeat, MonotonicTime() + Duration::Seconds(seconds));
  }
  LeadershipPlan plan(image_, reports_);
  plan.MoveLeadersIfImpaired(BrokerId(1));
  EXPECT_EQ(After(plan), Now());
}

TEST_F(LeadershipPlanTest, AFullDiskIsBetterThanAHangingOne) {
  Add(PartitionOn({1, 2}));
  ReportHangingDisk(1, true);
  v1::BrokerHeartbeat heartbeat;
  AddDisk(2, heartbeat).set_refuses_records(true);
  reports_.Update(image_, BrokerId(2), heartbeat, MonotonicTime());
  LeadershipPlan plan(image_, reports_);
  plan.MoveLeadersIfImpaired(BrokerId(1));
  EXPECT_EQ(After(plan).leader, BrokerId(2));
}

TEST_F(LeadershipPlanTest, ThePreferredReplicaDoesNotLeadWhileItsDiskHangs) {
  Partition partition = PartitionOn({1, 2});
  partition.leader = BrokerId(2);
  Add(partition);
  for (const bool hangs : {true, false}) {
    ReportHangingDisk(1, hangs);
    LeadershipPlan plan(image_, reports_);
    plan.ElectPreferred(Id());
    EXPECT_EQ(After(plan).leader, BrokerId(hangs ? 2 : 1));
  }
}

TEST_F(LeadershipPlanTest, ThePreferredReplicaIsElectedOnlyIfItIsInSync) {
  Add(PartitionOn({1, 2}));
  FenceInTurn({1});
  Apply(BatchOf().Fenced(1, 1, false).batch());
  LeadershipPlan plan(image_, reports_);
  plan.ElectPreferred(Id());
  EXPECT_EQ(After(plan), Now()) << "not in sync";
  Partition whole = Now();
  whole.isr = Ids({1, 2});
  whole.elr.clear();
  whole.partition_epoch = whole.partition_epoch + 1;
  Apply(BatchOf().Whole(topic_, 0, whole).batch());
  LeadershipPlan moved(image_, reports_);
  moved.ElectPreferred(Id());
  EXPECT_EQ(After(moved).leader, BrokerId(1));
  EXPECT_EQ(After(moved).isr, Ids({1, 2}));
}

}  // namespace
}  // namespace conclave::controller
