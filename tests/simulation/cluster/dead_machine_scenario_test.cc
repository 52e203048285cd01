// A machine whose link is down breaks no connection. The cluster must still replace it quickly, and
// must not replace a broker that is only paused or slow (docs/decisions/0076-dead-machines.md).
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "common/data/feature/release.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

// Each of the three brokers leads one partition.
constexpr int kSpreadPartitions = 3;

class DeadMachineScenario : public Scenario {
 protected:
  explicit DeadMachineScenario(const ControlPlane::Options& options = OptionsOf(3, true))
      : Scenario(options) {}

  void SetUp() override {
    ASSERT_EQ(cluster_.CreateTopic("t", kSpreadPartitions, 3), "");
    victim_ = cluster_.LeaderOf("t", 0);
    SendAndWait(victim_, "before");
    // Brokers are witnesses only after a session timeout. The rest varies the phases of all timers.
    cluster_.RunFor(Duration::Milliseconds(7000 + cluster_.random().Between(0, 1000)));
    fault_at_ = cluster_.scheduler().now();
  }

  // Cuts the nodes of one machine off from all other nodes, but not from each other.
  void TakeLinkDown(const std::vector<int>& machine) {
    for (int other = 0; other < plane().nodes(); ++other) {
      if (std::ranges::count(machine, other) > 0) continue;
      for (const int node : machine) cluster_.CutOff(node, other, other + 1);
    }
  }

  bool HasLease(int broker, int partition) {
    const PartitionId id = cluster_.IdOf("t", partition);
    const broker::Replica* replica =
        plane().IsUp(broker) ? plane().FindReplica(broker, id) : nullptr;
    return replica != nullptr && replica->leader() != nullptr &&
           plane().ShardOf(broker, id).lease().Holds(*replica);
  }
  // Returns the broker besides the victim that answers as the leader, or -1.
  int OtherLeader(int partition) {
    for (const int broker : Others(victim_)) {
      if (HasLease(broker, partition)) return broker;
    }
    return -1;
  }

  // Returns the milliseconds from the fault until every partition has acknowledged a record.
  int64_t MillisecondsToRecover() {
    EXPECT_TRUE(cluster_.RunUntil(kTimeout, [this] { return OtherLeader(0) >= 0; }));
    EXPECT_FALSE(HasLease(victim_, 0)) << "two brokers answer as the leader";
    for (int partition = 0; partition < kSpreadPartitions; ++partition) {
      EXPECT_TRUE(cluster_.RunUntil(kTimeout, [&] { return OtherLeader(partition) >= 0; }));
      ++open_;
      cluster_.Produce(OtherLeader(partition), "t", partition, {"after"}, v1::ACKS_ALL, kTimeout,
                       [this](const absl::Status& status, const auto&) {
                         --open_;
                         EXPECT_TRUE(status.ok()) << status;
                       });
    }
    EXPECT_TRUE(cluster_.RunUntil(kTimeout * 2, [this] { return open_ == 0; }));
    return (cluster_.scheduler().now() - fault_at_).milliseconds();
  }

  // Checks after every event that the victim keeps its leadership and its lease.
  void ExpectLeaseHoldsFor(Duration duration) {
    EXPECT_FALSE(cluster_.RunUntil(duration, [this] { return !HasLease(victim_, 0); }))
        << "it ended " << (cluster_.scheduler().now() - fault_at_).milliseconds()
        << " ms after the fault";
  }

  int victim_ = -1;
  MonotonicTime fault_at_;
};

TEST_P(DeadMachineScenario, AllPartitionsAcknowledgeAgainAfterTwoSeconds) {
  // The brokers may watch the metadata on this controller.
  TakeLinkDown({victim_, plane().Active() == 0 ? 1 : 0});
  EXPECT_LE(MillisecondsToRecover(), 2150);
  plane().wire().HealAll();
  ExpectWholeAndNothingLost();
}

TEST_P(DeadMachineScenario, WithTheActiveControllerItTakesAnElectionLonger) {
  TakeLinkDown({victim_, plane().Active()});
  EXPECT_LE(MillisecondsToRecover(), 3500);
  plane().wire().HealAll();
  ExpectWholeAndNothingLost();
}

TEST_P(DeadMachineScenario, ABrokerThatIsKilledWithTheActiveControllerIsReplacedQuickly) {
  plane().Kill(plane().Active());
  plane().Kill(victim_);
  EXPECT_LE(MillisecondsToRecover(), 2500);
}

TEST_P(DeadMachineScenario, APauseOfOneSecondEndsNoLease) {
  for (int round = 0; round < 10; ++round) {
    std::vector<int> machine = {victim_};
    if (round % 2 == 1) machine.push_back(plane().Active());
    for (const int node : machine) plane().Pause(node);
    ExpectLeaseHoldsFor(Duration::Seconds(1));
    for (const int node : machine) plane().Resume(node);
    ExpectLeaseHoldsFor(Duration::Milliseconds(4130));
  }
}

TEST_P(DeadMachineScenario, APauseOfAllNodesTogetherCausesNoElection) {
  const LeaderEpoch epoch = cluster_.StateOf("t", 0)->leader_epoch;
  for (int node = 0; node < plane().nodes(); ++node) plane().Pause(node);
  cluster_.RunFor(Duration::Seconds(3));
  for (const int node : Others(victim_)) plane().Resume(node);
  for (int node = 0; node < kFirstBroker; ++node) plane().Resume(node);
  cluster_.RunFor(Duration::Milliseconds(400));
  plane().Resume(victim_);
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(1), [this] { return HasLease(victim_, 0); }));
  ExpectLeaseHoldsFor(Duration::Seconds(10));
  ExpectWholeAndNothingLost();
  EXPECT_EQ(cluster_.StateOf("t", 0)->leader_epoch, epoch);
}

TEST_P(DeadMachineScenario, ASlowNetworkEndsNoLease) {
  plane().wire().SetOptions(
      {.delay_min = Duration::Milliseconds(100), .delay_max = Duration::Milliseconds(300)});
  ExpectLeaseHoldsFor(Duration::Seconds(60));
}

TEST_P(DeadMachineScenario, AFailoverOfTheControllerAloneEndsNoLease) {
  TakeLinkDown({plane().Active()});
  ExpectLeaseHoldsFor(Duration::Seconds(15));
}

TEST_P(DeadMachineScenario, TheDeadMachineOfAFollowerAndTheControllerEndsNoLeaseOfAnother) {
  TakeLinkDown({Others(victim_).front(), plane().Active()});
  ExpectLeaseHoldsFor(Duration::Seconds(15));
}

TEST_P(DeadMachineScenario, ABrokerThatOneOtherBrokerHearsKeepsItsSession) {
  cluster_.CutOff(victim_, 0, kFirstBroker);
  cluster_.CutOff(victim_, Others(victim_).front(), Others(victim_).front() + 1);
  ExpectLeaseHoldsFor(Duration::Seconds(5));
  EXPECT_EQ(OtherLeader(0), -1);
}

INSTANTIATE_TEST_SUITE_P(Seeds, DeadMachineScenario, testing::Range(1, 11));

// Before a broker confirms that another one is silent, it must check the replication streams of all
// its shards.
class DeadMachineWithShardsScenario : public DeadMachineScenario {
 protected:
  DeadMachineWithShardsScenario() : DeadMachineScenario(OptionsWithShards()) {}

  static ControlPlane::Options OptionsWithShards() {
    ControlPlane::Options options = OptionsOf(3, true);
    options.min_shards = options.max_shards = 4;
    return options;
  }
};

TEST_P(DeadMachineWithShardsScenario, AllPartitionsAcknowledgeAgainAfterTwoSeconds) {
  TakeLinkDown({victim_});
  EXPECT_LE(MillisecondsToRecover(), 2150);
}

TEST_P(DeadMachineWithShardsScenario, ABrokerThatTheOtherBrokersHearKeepsItsSession) {
  cluster_.CutOff(victim_, 0, kFirstBroker);
  ExpectLeaseHoldsFor(Duration::Seconds(5));
  EXPECT_EQ(OtherLeader(0), -1);
}

INSTANTIATE_TEST_SUITE_P(Seeds, DeadMachineWithShardsScenario, testing::Range(1, 4));

class DeadMachineBelowTheLevelScenario : public DeadMachineScenario {
 protected:
  DeadMachineBelowTheLevelScenario() : DeadMachineScenario(OldOptions()) {}

  static ControlPlane::Options OldOptions() {
    ControlPlane::Options options = OptionsOf(3, true);
    options.release.highest_level = kContactLeaseLevel - 1;
    return options;
  }
};

TEST_P(DeadMachineBelowTheLevelScenario, TheLeaseAndTheSessionLastForTheSessionTimeout) {
  TakeLinkDown({victim_});
  ExpectLeaseHoldsFor(Duration::Seconds(5));
  EXPECT_EQ(OtherLeader(0), -1);
  EXPECT_LE(MillisecondsToRecover(), 6150);
}

INSTANTIATE_TEST_SUITE_P(Seeds, DeadMachineBelowTheLevelScenario, testing::Range(1, 3));

}  // namespace
}  // namespace conclave::cluster_sim
