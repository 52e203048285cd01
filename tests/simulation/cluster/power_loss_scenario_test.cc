// All brokers lose power, and the disk of one of them has lost records. That copy must not overrule
// the good ones.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/data/record/batch_check.h"
#include "common/network/rpc/admin_methods.h"
#include "tests/simulation/cluster/journal_damage.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

constexpr int kRecordsBeforePowerLoss = 20;
constexpr Duration kWait = Duration::Seconds(30);
constexpr Duration kLongerThanASession = Duration::Seconds(8);

class PowerLossScenario : public Scenario {
 protected:
  // Ends with all brokers down and fenced. Returns the last member of the ISR. Only its journal has
  // the records, because its segment has not been synced.
  int LosePower(int replicas = 3) {
    EXPECT_EQ(cluster_.CreateTopic("t", 1, replicas), "");
    const int leader = cluster_.LeaderOf("t", 0);
    for (int i = 0; i < kRecordsBeforePowerLoss; ++i) SendAndWait(leader, "v" + std::to_string(i));
    EXPECT_EQ(acknowledged_.size(), size_t{kRecordsBeforePowerLoss});
    for (int node = kFirstBroker; node < plane().nodes(); ++node) {
      plane().Kill(node);
      DropUnsyncedRecords(node);
      plane().DiskOf(node).Crash(cluster_.random());
    }
    cluster_.RunFor(kLongerThanASession);
    return State().isr.at(0).value();
  }
  void DropUnsyncedRecords(int node) {
    const std::string path = "data/t-0/00000000000000000000.log";
    const auto file = plane().DiskOf(node).Open(path, FileSystem::OpenMode::kExisting);
    if (!file.ok()) return;  // The broker has no replica.
    ASSERT_TRUE((*file)->Truncate(plane().DiskOf(node).DurableSize(path)).ok());
    ASSERT_TRUE((*file)->Sync().ok());
  }

  const Partition& State() { return *cluster_.StateOf("t", 0); }
  std::string Note() {
    const auto topics =
        Ask(plane().Active(), admin_methods::kDescribeTopics, v1::DescribeTopicsRequest());
    return topics.ok() ? topics->topics(0).partitions(0).note() : topics.status().ToString();
  }
  bool GetsLeaderWithin(Duration limit) {
    return cluster_.RunUntil(limit, [this] { return cluster_.LeaderOf("t", 0) >= 0; });
  }
  void StartOthers(int broker) {
    for (const int other : Others(broker)) plane().Start(other);
  }
};

TEST(JournalDamage, LeavesADiskWithoutAJournalUnchanged) {
  SimFileSystem disk;
  for (const auto damage :
       {JournalDamage::kLastGroup, JournalDamage::kCut, JournalDamage::kDeleted})
    DamageJournal(disk, damage);
  EXPECT_EQ(disk.used_bytes(), 0u);
}

TEST_P(PowerLossScenario, ADamagedLastGroupDoesNotOverruleTheOtherReplicas) {
  const int damaged = LosePower();
  DamageJournal(plane().DiskOf(damaged), JournalDamage::kLastGroup);
  plane().Start(damaged);
  EXPECT_FALSE(GetsLeaderWithin(kWait - Duration::Seconds(2)));
  EXPECT_NE(Note().find("may have lost power"), std::string::npos) << Note();
  StartOthers(damaged);
  ASSERT_TRUE(GetsLeaderWithin(Duration::Seconds(1)));
  EXPECT_NE(cluster_.LeaderOf("t", 0), damaged);
  ExpectWholeAndNothingLost();
  EXPECT_EQ(Note(), "");
}

TEST_P(PowerLossScenario, AGoodReplicaWhoseWritesFailIsAwaitedAndNotReplaced) {
  const int damaged = LosePower(/*replicas=*/2);
  DamageJournal(plane().DiskOf(damaged), JournalDamage::kLastGroup);
  for (const int other : Others(damaged)) plane().DiskOf(other).FailAppendsTo(".log");
  plane().Start(damaged);
  StartOthers(damaged);
  EXPECT_FALSE(GetsLeaderWithin(Duration::Seconds(10)));
  for (const int other : Others(damaged)) plane().DiskOf(other).FailAppendsTo("");
  ExpectWholeAndNothingLost();
}

TEST_P(PowerLossScenario, AGoodReplicaWhoseSyncFailsDuringRecoveryIsNotReplaced) {
  const int damaged = LosePower(/*replicas=*/2);
  DamageJournal(plane().DiskOf(damaged), JournalDamage::kLastGroup);
  plane().Start(damaged);
  for (const int other : Others(damaged)) {
    plane().Start(other);
    plane().LetFail(other);
    plane().DiskOf(other).FailSync(GetParam());
  }
  cluster_.RunFor(Duration::Seconds(5));
  // A sync that fails outside the recovery of a log ends the broker.
  for (const int other : Others(damaged)) {
    if (!plane().IsUp(other)) plane().Start(other);
  }
  ExpectWholeAndNothingLost();
}

TEST_P(PowerLossScenario, AReplicaWithAMissingOrShortJournalNeverLeadsByItself) {
  const int damaged = LosePower();
  DamageJournal(plane().DiskOf(damaged),
                GetParam() % 2 == 0 ? JournalDamage::kCut : JournalDamage::kDeleted);
  plane().Start(damaged);
  EXPECT_FALSE(GetsLeaderWithin(kWait * 2));
  // The new journal of this process must not hide the damage.
  plane().Kill(damaged);
  plane().Start(damaged);
  EXPECT_FALSE(GetsLeaderWithin(kWait * 2));
  StartOthers(damaged);
  ExpectWholeAndNothingLost();
  EXPECT_EQ(Note(), "");
}

TEST_P(PowerLossScenario, TheOnlyReplicaNeedsAnOperatorIfItsJournalIsMissing) {
  const int only = LosePower(/*replicas=*/1);
  DamageJournal(plane().DiskOf(only), JournalDamage::kDeleted);
  plane().Start(only);
  EXPECT_FALSE(GetsLeaderWithin(kWait * 2));
  EXPECT_NE(Note().find("its journal is damaged"), std::string::npos) << Note();
  cluster_.ExcuseLoss("t", 0);
  EXPECT_EQ(cluster_.ElectUncleanly("t", 0), "");
  EXPECT_TRUE(GetsLeaderWithin(Duration::Seconds(1)));
}

TEST_P(PowerLossScenario, TheOnlyReplicaLeadsAtOnce) {
  plane().Start(LosePower(/*replicas=*/1));
  ASSERT_TRUE(GetsLeaderWithin(Duration::Seconds(1)));
  EXPECT_EQ(cluster_.ReadAll("t", 0).size(), size_t{kRecordsBeforePowerLoss});
  EXPECT_EQ(Note(), "");
}

TEST_P(PowerLossScenario, AReplicaThatKeptItsPowerLeadsAtOnce) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  SendAndWait(cluster_.LeaderOf("t", 0), "before");
  for (int node = kFirstBroker; node < plane().nodes(); ++node) plane().Kill(node);
  cluster_.RunFor(kLongerThanASession);
  const int eligible = State().elr.at(0).value();
  plane().Start(eligible);
  ASSERT_TRUE(GetsLeaderWithin(Duration::Seconds(1)));
  StartOthers(eligible);
  ExpectWholeAndNothingLost();
}

TEST_P(PowerLossScenario, AReplicaWhoseJournalIsMissingAfterAKillIsComparedFirst) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  for (int i = 0; i < kRecordsBeforePowerLoss; ++i)
    SendAndWait(cluster_.LeaderOf("t", 0), "v" + std::to_string(i));
  for (int node = kFirstBroker; node < plane().nodes(); ++node) plane().Kill(node);
  cluster_.RunFor(kLongerThanASession);
  const int damaged = State().isr.at(0).value();
  DropUnsyncedRecords(damaged);
  DamageJournal(plane().DiskOf(damaged), JournalDamage::kDeleted);
  plane().Start(damaged);
  EXPECT_FALSE(GetsLeaderWithin(Duration::Seconds(10)));
  StartOthers(damaged);
  ExpectWholeAndNothingLost();
}

TEST_P(PowerLossScenario, AnIntactReplicaLeadsAloneAfterTheWaitAndNothingIsSetAside) {
  const int first = LosePower();
  plane().Start(first);
  EXPECT_FALSE(GetsLeaderWithin(kWait));
  ASSERT_TRUE(GetsLeaderWithin(Duration::Seconds(2)));
  EXPECT_NE(Note().find("without comparing"), std::string::npos) << Note();
  StartOthers(first);
  ExpectWholeAndNothingLost();
  EXPECT_EQ(Note(), "");
  EXPECT_TRUE(Findings(v1::HEALTH_PROBLEM_RECORDS_SET_ASIDE).empty());
}

TEST_P(PowerLossScenario, RecordsThatALoneLeaderLacksAreSetAsideAndReported) {
  const int damaged = LosePower();
  DamageJournal(plane().DiskOf(damaged), JournalDamage::kLastGroup);
  cluster_.ExcuseLoss("t", 0);
  plane().Start(damaged);
  ASSERT_TRUE(GetsLeaderWithin(kWait * 2));
  // A further election does not make the cluster forget the first one.
  plane().Kill(damaged);
  plane().Start(damaged);
  cluster_.RunFor(Duration::Seconds(2));
  StartOthers(damaged);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return cluster_.IsWhole("t"); }));
  EXPECT_NE(Note().find("has set aside the records at offsets 19 to 19"), std::string::npos)
      << Note();
  const auto findings = Findings(v1::HEALTH_PROBLEM_RECORDS_SET_ASIDE);
  ASSERT_EQ(findings.size(), 2u);
  EXPECT_TRUE(findings[0].lasts());
  EXPECT_EQ(findings[0].partitions(0).topic(), "t");

  for (const int other : Others(damaged)) {
    SimFileSystem& disk = plane().DiskOf(other);
    const std::string directory = plane().ShardsOf(other)[0]->report().set_aside.at(0).directory;
    const auto bytes = ReadWholeFile(disk, directory + "/00000000000000000019.log", 1000);
    ASSERT_TRUE(bytes.ok()) << bytes.status();
    const auto batches = CheckBatchRun(Buffer(*bytes));
    ASSERT_TRUE(batches.ok());
    EXPECT_EQ(batches->at(0).header.base_offset, Offset(kRecordsBeforePowerLoss - 1));
    ASSERT_TRUE(disk.Rename(directory, "examined").ok());
  }
  cluster_.RunFor(Duration::Seconds(2));
  EXPECT_TRUE(Findings(v1::HEALTH_PROBLEM_RECORDS_SET_ASIDE).empty());
  EXPECT_EQ(Note(), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, PowerLossScenario, testing::Range(1, 7));

}  // namespace
}  // namespace conclave::cluster_sim
