#include <gtest/gtest.h>

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

constexpr int kPartitions = 3;
constexpr uint64_t kReserve = 1 << 20;

// A broker keeps its session but cannot serve as a leader. The controller balances the leaders
// every few seconds, and each broker is the preferred leader of one partition.
class ImpairedLeaderScenario : public Scenario {
 protected:
  explicit ImpairedLeaderScenario(int wrong_address = -1) : Scenario(OptionsWith(wrong_address)) {}

  static ControlPlane::Options OptionsWith(int wrong_address) {
    ControlPlane::Options options = OptionsOf(3, /*has_journal=*/true);
    options.leader_balance_interval = Duration::Seconds(3);
    options.free_bytes_min = kReserve;
    options.broker_with_wrong_address = wrong_address;
    return options;
  }

  void SetUp() override { ASSERT_EQ(cluster_.CreateTopic("t", kPartitions, 3), ""); }

  void FillDisk(int broker) {
    plane().DiskOf(broker).SetCapacity(plane().DiskOf(broker).used_bytes() + kReserve / 2);
  }
  void FreeDisk(int broker) {
    plane().DiskOf(broker).SetCapacity(std::numeric_limits<uint64_t>::max());
  }

  bool OthersLeadEverything(int broker) {
    for (int i = 0; i < kPartitions; ++i) {
      const int leader = cluster_.LeaderOf("t", i);
      if (leader < 0 || leader == broker) return false;
    }
    return true;
  }

  // Keeps the disk of the leader `impaired` busy until another replica leads. That one must then
  // acknowledge records within 2 s, and go on doing so.
  void ExpectQuickAcknowledgementsWithout(int impaired) {
    for (int i = 0; i < 30 && cluster_.StateOf("t", 0)->leader == BrokerId(impaired); ++i) {
      Send(impaired, "during " + std::to_string(i));
      cluster_.RunUntil(Duration::Seconds(1),
                        [&] { return cluster_.StateOf("t", 0)->leader != BrokerId(impaired); });
    }
    const MonotonicTime elected_at = cluster_.scheduler().now();
    ASSERT_TRUE(
        cluster_.RunUntil(Duration::Seconds(1), [&] { return OthersLeadEverything(impaired); }));
    ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(1),
                                  [&] { return cluster_.StateOf("t", 0)->isr.size() == 2; }));
    // While nothing is written, the old leader has all records and could join the ISR again.
    cluster_.RunFor(Duration::Milliseconds(500));
    for (int i = 0; i < 5; ++i) {
      const std::string value = "after " + std::to_string(i);
      Send(cluster_.LeaderOf("t", 0), value);
      ASSERT_TRUE(cluster_.RunUntil(Duration::Milliseconds(200),
                                    [&] { return acknowledged_.back() == value; }));
    }
    EXPECT_LE((cluster_.scheduler().now() - elected_at).milliseconds(), 2'000);
  }

  std::vector<LeaderEpoch> Epochs() {
    std::vector<LeaderEpoch> epochs;
    for (int i = 0; i < kPartitions; ++i) {
      epochs.push_back(
          plane().ImageOf(kFirstBroker).FindPartition(cluster_.IdOf("t", i))->leader_epoch);
    }
    return epochs;
  }

  void ExpectNoElectionFor(Duration duration) {
    const auto before = Epochs();
    cluster_.RunFor(duration);
    EXPECT_EQ(Epochs(), before);
  }
};

TEST_P(ImpairedLeaderScenario, ABrokerWithAFullDiskLeadsNothingUntilItHasHadSpaceForAMinute) {
  const int full = cluster_.LeaderOf("t", 0);
  SendAndWait(full, "before");
  FillDisk(full);
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(10), [&] { return OthersLeadEverything(full); }));
  SendAndWait(cluster_.LeaderOf("t", 0), "meanwhile");
  EXPECT_EQ(acknowledged_.size(), 2u);
  ExpectNoElectionFor(Duration::Seconds(90));
  FreeDisk(full);
  ExpectNoElectionFor(Duration::Seconds(55));
  EXPECT_TRUE(cluster_.RunUntil(kTimeout, [&] { return cluster_.LeaderOf("t", 0) == full; }));
  ExpectWholeAndNothingLost();
}

TEST_P(ImpairedLeaderScenario, ALeaderWhoseWritesFailIsReplacedAndReported) {
  const int failing = cluster_.LeaderOf("t", 0);
  SendAndWait(failing, "before");
  plane().DiskOf(failing).FailAppendsTo(".log");
  ExpectQuickAcknowledgementsWithout(failing);
  ExpectNoElectionFor(Duration::Seconds(90));
  const auto findings = Findings(v1::HEALTH_PROBLEM_BROKER_DISK);
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].broker_id(), failing);
  EXPECT_NE(findings[0].cause().find("t-0"), std::string::npos) << findings[0].cause();
  plane().DiskOf(failing).FailAppendsTo("");
  ExpectWholeAndNothingLost();
  EXPECT_TRUE(Findings(v1::HEALTH_PROBLEM_BROKER_DISK).empty());
}

TEST_P(ImpairedLeaderScenario, BrokersThatHaveJustRecoveredReplaceALeaderThatCannotWrite) {
  const int failing = cluster_.LeaderOf("t", 0);
  SendAndWait(failing, "before");
  for (const int other : Others(failing)) FillDisk(other);
  cluster_.RunFor(Duration::Seconds(3));
  for (const int other : Others(failing)) FreeDisk(other);
  cluster_.RunFor(Duration::Seconds(2));
  plane().DiskOf(failing).FailAppendsTo(".log");
  ExpectQuickAcknowledgementsWithout(failing);
}

TEST_P(ImpairedLeaderScenario, OneFailedWriteMovesNoLeadership) {
  const int leader = cluster_.LeaderOf("t", 0);
  plane().DiskOf(leader).FailAppendsTo(".log");
  SendAndWait(leader, "refused");
  plane().DiskOf(leader).FailAppendsTo("");
  SendAndWait(leader, "sent again");
  ExpectNoElectionFor(Duration::Seconds(30));
}

TEST_P(ImpairedLeaderScenario, AcknowledgementsResumeAtOnceAfterTheLeadersDiskIsFull) {
  const int full = cluster_.LeaderOf("t", 0);
  SendAndWait(full, "before");
  FillDisk(full);
  ExpectQuickAcknowledgementsWithout(full);
  FreeDisk(full);
  ExpectWholeAndNothingLost();
}

TEST_P(ImpairedLeaderScenario, AcknowledgementsResumeAtOnceAfterTheLeadersDiskHangs) {
  const int hanging = cluster_.LeaderOf("t", 0);
  SendAndWait(hanging, "before");
  plane().HangDisk(hanging, Duration::Seconds(25));
  ExpectQuickAcknowledgementsWithout(hanging);
  ExpectWholeAndNothingLost();
}

TEST_P(ImpairedLeaderScenario, AcknowledgementsResumeAtOnceAfterTheLeaderIsCutFromItsFollowers) {
  const int cut = cluster_.LeaderOf("t", 0);
  SendAndWait(cut, "before");
  cluster_.CutOff(cut, kFirstBroker, plane().nodes());
  ExpectQuickAcknowledgementsWithout(cut);
  plane().wire().HealAll();
  ExpectWholeAndNothingLost();
}

TEST_P(ImpairedLeaderScenario, ANewTopicDoesNotWaitForAFollowerThatIsCutFromItsLeader) {
  cluster_.CutOff(kFirstBroker, kFirstBroker + 1, kFirstBroker + 2);
  // A follower reports an unreachable leader only after its stream and several probes have failed.
  cluster_.RunFor(kTimeout);
  ASSERT_EQ(cluster_.CreateTopic("new", kPartitions, 3), "");
  int acknowledged = 0;
  for (int i = 0; i < kPartitions; ++i) {
    cluster_.Produce(cluster_.LeaderOf("new", i), "new", i, {"first"}, v1::ACKS_ALL, kTimeout,
                     [&](const absl::Status& status, const auto&) { acknowledged += status.ok(); });
  }
  EXPECT_TRUE(cluster_.RunUntil(Duration::Seconds(1), [&] { return acknowledged == kPartitions; }));
  plane().wire().HealAll();
  EXPECT_TRUE(cluster_.RunUntil(kTimeout, [this] { return cluster_.IsWhole("new"); }));
}

TEST_P(ImpairedLeaderScenario, AFollowerThatCannotWriteLeavesTheIsrUnlessTheMinimumNeedsIt) {
  const std::vector<int> followers = Others(cluster_.LeaderOf("t", 0));
  FillDisk(followers[0]);
  cluster_.RunFor(Duration::Seconds(8));
  const Partition without = *cluster_.StateOf("t", 0);
  EXPECT_FALSE(without.InIsr(BrokerId(followers[0])));
  cluster_.RunFor(kTimeout);
  EXPECT_EQ(cluster_.StateOf("t", 0)->partition_epoch, without.partition_epoch);
  plane().Kill(followers[1]);
  EXPECT_TRUE(cluster_.RunUntil(
      kTimeout, [&] { return cluster_.StateOf("t", 0)->InIsr(BrokerId(followers[0])); }));
}

TEST_P(ImpairedLeaderScenario, OfTwoBrokersThatCannotWriteTheOneWhoseLogWorksStaysInSync) {
  const int leader = cluster_.LeaderOf("t", 0);
  const std::vector<int> followers = Others(leader);
  ASSERT_EQ(cluster_.CreateTopic("u", 1, 3), "");
  plane().DiskOf(followers[1]).FailAppendsTo("u-0/00000000000000000000.log");
  for (int second = 0; second < 40; ++second) {
    // The broker whose log of t works leaves the ISR of t first.
    if (second == 8) plane().DiskOf(followers[0]).FailAppendsTo("t-0/00000000000000000000.log");
    if (const int leader_of_u = cluster_.LeaderOf("u", 0); leader_of_u >= 0) {
      cluster_.Produce(leader_of_u, "u", 0, {"u" + std::to_string(second)}, v1::ACKS_ALL, kTimeout,
                       [](const auto&, const auto&) {});
    }
    Send(leader, "t" + std::to_string(second));
    cluster_.RunFor(Duration::Seconds(1));
  }
  EXPECT_TRUE(cluster_.StateOf("t", 0)->InIsr(BrokerId(followers[1])));
  EXPECT_FALSE(cluster_.StateOf("t", 0)->InIsr(BrokerId(followers[0])));
}

TEST_P(ImpairedLeaderScenario, AFollowerWithAFullDiskStillDeletesOldRecords) {
  const int leader = cluster_.LeaderOf("t", 0);
  const int full = Others(leader).front();
  for (const char* value : {"a", "b", "c"}) SendAndWait(leader, value);
  FillDisk(full);
  cluster_.RunFor(Duration::Seconds(2));
  SendAndWait(leader, "refused by the follower");
  cluster_.DeleteRecords("t", 0, Offset(2), [](const auto&, const auto&) {});
  cluster_.RunFor(Duration::Seconds(5));
  EXPECT_EQ(plane().FindReplica(full, cluster_.IdOf("t", 0))->log().log_start(), Offset(2));
}

// A follower deletes its outdated log, but has no disk space to create the new one. Its log start
// offset has already moved then, so its high watermark must move, too.
TEST_P(ImpairedLeaderScenario, AFullDiskInterruptsTheResetOfAFollower) {
  const int leader = cluster_.LeaderOf("t", 0);
  const int full = Others(leader).front();
  const broker::Replica& replica = *plane().FindReplica(full, cluster_.IdOf("t", 0));
  uint64_t capacity = plane().DiskOf(full).used_bytes();
  plane().DiskOf(full).SetCapacity(capacity);
  for (const char* value : {"a", "b", "c"}) SendAndWait(leader, value);
  cluster_.DeleteRecords("t", 0, Offset(2), [](const auto&, const auto&) {});
  cluster_.RunFor(Duration::Seconds(5));
  // Add disk space in small steps, until the follower can begin the reset but cannot finish it.
  for (int i = 0; i < 100 && !replica.log().IsInterrupted(); ++i) {
    plane().DiskOf(full).SetCapacity(capacity += 16);
    cluster_.RunUntil(Duration::Seconds(5), [&] { return replica.log().IsInterrupted(); });
  }
  ASSERT_TRUE(replica.log().IsInterrupted());
  EXPECT_EQ(replica.log().log_start(), Offset(2));
  EXPECT_EQ(replica.high_watermark(), Offset(2));
  FreeDisk(full);
  EXPECT_TRUE(cluster_.RunUntil(kTimeout, [&] { return replica.high_watermark() == Offset(3); }));
}

TEST_P(ImpairedLeaderScenario, NoLeadershipMovesIfAllDisksAreFull) {
  cluster_.RunFor(Duration::Seconds(10));
  for (int broker = kFirstBroker; broker < plane().nodes(); ++broker) {
    FillDisk(broker);
    ExpectNoElectionFor(Duration::Seconds(1));
  }
  ExpectNoElectionFor(Duration::Seconds(90));
  EXPECT_TRUE(cluster_.IsWhole("t"));
  for (int broker = kFirstBroker; broker < plane().nodes(); ++broker) {
    FreeDisk(broker);
    ExpectNoElectionFor(Duration::Seconds(1));
  }
  ExpectNoElectionFor(Duration::Seconds(90));
  ExpectWholeAndNothingLost();
}

class WrongAddressScenario : public ImpairedLeaderScenario {
 protected:
  WrongAddressScenario() : ImpairedLeaderScenario(kFirstBroker) {}
};

// The broker can follow and therefore stays in the ISR, but balancing must not elect it.
TEST_P(WrongAddressScenario, ABrokerThatNoFollowerCanReachLeadsNothing) {
  ASSERT_TRUE(
      cluster_.RunUntil(Duration::Seconds(10), [&] { return OthersLeadEverything(kFirstBroker); }));
  cluster_.RunFor(Duration::Seconds(2));
  ExpectNoElectionFor(Duration::Seconds(180));
  ExpectWholeAndNothingLost();
}

INSTANTIATE_TEST_SUITE_P(Seeds, ImpairedLeaderScenario, testing::Range(1, 6));
INSTANTIATE_TEST_SUITE_P(Seeds, WrongAddressScenario, testing::Range(1, 6));

}  // namespace
}  // namespace conclave::cluster_sim
