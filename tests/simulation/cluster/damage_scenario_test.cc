// Damaged disks. Damaged records must never be served or copied, no gap may go unnoticed, and the
// data must be restored from another replica.
#include <gtest/gtest.h>

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/log/segments/segment.h"
#include "broker/partition/testing/blocking_read.h"
#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/fetch_payloads.h"
#include "conclave/v1/fetch.pb.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

constexpr char kLog[] = "data/t-0";
constexpr int kRecordsBeforeDamage = 60;

class DamageScenario : public Scenario {
 protected:
  // Most scenarios run without a journal, because it could restore the damaged records.
  explicit DamageScenario(bool has_journal = false) : Scenario(/*brokers=*/3, has_journal) {}

  SimFileSystem& disk(int node) { return plane().DiskOf(node); }

  // Creates a topic with about ten records per segment, and waits until everything is synced and
  // checkpointed.
  void MakeTopic(int replicas) {
    ASSERT_EQ(cluster_.CreateTopic("t", 1, replicas, {{"segment.bytes", "1024"}}), "");
    for (int i = 0; i < kRecordsBeforeDamage; ++i) SendAndWait(cluster_.LeaderOf("t", 0), Value(i));
    ASSERT_EQ(acknowledged_.size(), static_cast<size_t>(kRecordsBeforeDamage));
    // Waits until recovery points and high watermarks are stored.
    cluster_.RunFor(Duration::Seconds(70));
  }
  static std::string Value(int i) { return "v" + std::to_string(i); }

  std::vector<Offset> Segments(int node) {
    std::vector<Offset> bases;
    const auto entries = disk(node).List(kLog);
    for (const DirectoryEntry& entry : *entries) {
      if (const auto base = log::ParseSegmentName(entry.name)) bases.push_back(*base);
    }
    return bases;
  }
  void RemoveSegment(int node, Offset base) {
    ASSERT_TRUE(disk(node).RemoveFile(log::SegmentPath(kLog, base, ".log")).ok());
    RemoveSegmentIndexes(node, base);
  }
  void RemoveSegmentIndexes(int node, Offset base) {
    for (const char* suffix : {".index", ".timeindex"}) {
      ASSERT_TRUE(disk(node).RemoveFile(log::SegmentPath(kLog, base, suffix)).ok());
    }
    ASSERT_TRUE(disk(node).SyncDirectory(kLog).ok());
  }
  // Flips bits in the middle of a closed segment.
  void FlipBits(int node, Offset base) {
    const std::string path = log::SegmentPath(kLog, base, ".log");
    const auto file = disk(node).Open(path, FileSystem::OpenMode::kReadOnly);
    ASSERT_TRUE(file.ok());
    disk(node).FlipBits(path, (*file)->size() / 2);
  }
  Offset FirstOf(const std::vector<Offset>& bases, size_t index) { return bases.at(index); }

  // Returns what a client receives from `offset` on.
  absl::StatusOr<v1::FetchPartitionResult> Fetch(int node, Offset offset) {
    v1::FetchRequest request;
    request.set_decode(true);
    v1::FetchPartition* partition = request.add_partitions();
    partition->set_topic("t");
    partition->set_offset(offset.value());
    std::optional<absl::StatusOr<v1::FetchResponse>> answer;
    CallMethod(cluster_.transport(), ControlPlane::EndpointTextOf(node), fetch_methods::kFetch,
               request, {.deadline = cluster_.scheduler().now() + kTimeout}, cluster_.executor(),
               [&](absl::StatusOr<v1::FetchResponse> response) { answer = std::move(response); });
    cluster_.RunUntil(kTimeout * 2, [&] { return answer.has_value(); });
    if (!answer->ok()) return answer->status();
    return (*answer)->partitions(0);
  }

  // Checks that the node's log contains all records and that they can be read.
  void ExpectAllOn(int node) {
    const broker::Replica* replica = plane().FindReplica(node, cluster_.IdOf("t", 0));
    ASSERT_NE(replica, nullptr);
    EXPECT_FALSE(replica->damage().has_value());
    EXPECT_EQ(replica->log().log_start(), Offset(0));
    Offset at;
    while (at < replica->log().log_end()) {
      const auto read = replica->log().Read(at, 1 << 20, replica->log().log_end());
      ASSERT_TRUE(read.ok()) << read.status();
      at = read->next_offset;
    }
    EXPECT_GE(at, Offset(kRecordsBeforeDamage));
  }
  void ExpectServed(int node, Offset offset) {
    ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return cluster_.LeaderOf("t", 0) == node; }));
    const auto after = Fetch(node, offset);
    ASSERT_TRUE(after.ok());
    EXPECT_EQ(after->error().code(), v1::NONE);
    EXPECT_GT(after->records_size(), 0);
  }
  bool IsInSync(int node) {
    const Partition* state = cluster_.StateOf("t", 0);
    return state != nullptr && state->InIsr(BrokerId(node));
  }
  void ExpectNothingSetAside(int node) {
    ASSERT_TRUE(
        cluster_.RunUntil(kTimeout, [&] { return disk(node).List("data/damaged")->empty(); }));
  }
};

TEST_P(DamageScenario, DamageInAnOldSegmentOfAFollowerIsRepairedWithoutAReader) {
  MakeTopic(3);
  const int follower = Others(cluster_.LeaderOf("t", 0)).front();
  FlipBits(follower, Segments(follower).at(1));
  v1::AlterConfigsRequest settings;
  (*settings.mutable_set())["log.scrub.interval.ms"] = "1000";
  ASSERT_EQ(Ask(follower, admin_methods::kAlterBrokerConfigs, settings).status(), absl::OkStatus());
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return !IsInSync(follower); }));
  ExpectWholeAndNothingLost();
  EXPECT_EQ(cluster_.counters().replaced, 1u);
}

// The leader still has the follower's acknowledgements, and proposes to add it again at once.
TEST_P(DamageScenario, ADamagedFollowerDoesNotReturnToTheIsrBeforeItsRepair) {
  MakeTopic(3);
  const int follower = Others(cluster_.LeaderOf("t", 0)).front();
  FlipBits(follower, Segments(follower).at(1));
  v1::AlterConfigsRequest settings;
  (*settings.mutable_set())["log.scrub.interval.ms"] = "1000";
  ASSERT_EQ(Ask(follower, admin_methods::kAlterBrokerConfigs, settings).status(), absl::OkStatus());
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return !IsInSync(follower); }));
  plane().Pause(follower);
  EXPECT_FALSE(cluster_.RunUntil(Duration::Seconds(1), [&] { return IsInSync(follower); }));
  plane().Resume(follower);
  ExpectWholeAndNothingLost();
  ExpectAllOn(follower);
}

TEST_P(DamageScenario, R23BitRotAtTheLeaderIsNeverServedAndIsRepairedFromAReplica) {
  MakeTopic(3);
  const int leader = cluster_.LeaderOf("t", 0);
  const std::vector<Offset> bases = Segments(leader);
  ASSERT_GE(bases.size(), 4u);
  FlipBits(leader, bases[1]);
  std::set<std::string> seen;
  for (Offset at = bases[1]; at < bases[2];) {
    const auto result = Fetch(leader, at);
    if (!result.ok() || result->error().code() != v1::NONE) break;
    for (const v1::Record& record : result->records()) {
      EXPECT_EQ(record.value(), Value(static_cast<int>(record.offset())));
    }
    if (result->next_offset() <= at.value()) break;
    at = Offset(result->next_offset());
  }
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return !IsInSync(leader); }));
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return cluster_.LeaderOf("t", 0) >= 0; }));
  EXPECT_NE(cluster_.LeaderOf("t", 0), leader);
  ExpectWholeAndNothingLost();
  EXPECT_EQ(cluster_.counters().replaced, 1u);
  ExpectAllOn(leader);
  ExpectNothingSetAside(leader);
}

// No other replica can lead. The readable records must still be served, and the note must describe
// the rest.
TEST_P(DamageScenario, R23BitRotAtTheLastInSyncReplicaIsReportedAndTheRestIsServed) {
  MakeTopic(3);
  const int leader = cluster_.LeaderOf("t", 0);
  const std::vector<Offset> bases = Segments(leader);
  for (const int other : Others(leader)) plane().Crash(other);
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(60), [&] {
    const Partition* state = cluster_.StateOf("t", 0);
    return state != nullptr && state->isr.size() == 1;
  }));
  FlipBits(leader, bases[1]);
  bool refused = false;
  for (Offset at = bases[1]; at < bases[2];) {
    const auto result = Fetch(leader, at);
    ASSERT_TRUE(result.ok());
    refused = result->error().code() == v1::STORAGE_ERROR;
    if (refused) break;
    ASSERT_GT(result->next_offset(), at.value());
    at = Offset(result->next_offset());
  }
  EXPECT_TRUE(refused);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
    return cluster_.StateOf("t", 0)->note.find("is damaged") != std::string::npos;
  }));
  EXPECT_EQ(cluster_.LeaderOf("t", 0), leader);
  ExpectServed(leader, bases[2]);
  // A clean stop does not repair the log, and a start does not read closed segments. The damage
  // must still be reported.
  plane().StopBroker(leader);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return !plane().IsUp(leader); }));
  plane().Start(leader);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
    return plane().IsServing(leader) &&
           cluster_.StateOf("t", 0)->note.find("is damaged") != std::string::npos;
  }));
  // If the headers of the batches are damaged, the log cannot be opened, and the partition has no
  // leader.
  const bool opened = plane().FindReplica(leader, cluster_.IdOf("t", 0)) != nullptr;
  if (opened) ExpectServed(leader, bases[2]);
  for (const int other : Others(leader)) plane().Start(other);
  // Another replica leads as soon as it is in sync. Then the damaged one is replaced.
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(60), [&] {
    return cluster_.LeaderOf("t", 0) >= 0 && cluster_.LeaderOf("t", 0) != leader;
  }));
  ExpectWholeAndNothingLost();
  ExpectAllOn(leader);
}

TEST_P(DamageScenario, R23DamageIsForgottenAfterItsRecordsWereDeleted) {
  MakeTopic(1);
  const int leader = cluster_.LeaderOf("t", 0);
  const std::vector<Offset> bases = Segments(leader);
  FlipBits(leader, bases[1]);
  for (Offset at = bases[1]; at < bases[2];) {
    const auto result = Fetch(leader, at);
    ASSERT_TRUE(result.ok());
    if (result->error().code() != v1::NONE) break;
    at = Offset(result->next_offset());
  }
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
    return cluster_.StateOf("t", 0)->note.find("is damaged") != std::string::npos;
  }));
  bool deleted = false;
  cluster_.DeleteRecords("t", 0, bases[2],
                         [&](const absl::Status& status, const auto&) { deleted = status.ok(); });
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return deleted; }));
  EXPECT_TRUE(cluster_.RunUntil(kTimeout, [&] { return cluster_.StateOf("t", 0)->note.empty(); }))
      << cluster_.StateOf("t", 0)->note;
  EXPECT_EQ(cluster_.LeaderOf("t", 0), leader);
  // The next process finds no damage either.
  plane().Crash(leader);
  plane().Start(leader);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return cluster_.LeaderOf("t", 0) == leader; }));
  EXPECT_FALSE(plane().FindReplica(leader, cluster_.IdOf("t", 0))->damage());
  EXPECT_FALSE(*disk(leader).Exists(std::string(kLog) + "/known-damage"));
}

// The follower's leader is cut off from it, but still has the acknowledgements of the old log. If
// the damage were removed now, an empty log could become the leader.
TEST_P(DamageScenario, ADamagedFollowerIsRebuiltOnlyAfterItsLeaderKnowsOfTheDamage) {
  MakeTopic(3);
  const int leader = cluster_.LeaderOf("t", 0);
  const std::vector<int> others = Others(leader);
  const int damaged = others.front();
  plane().wire().CutBothWays(ControlPlane::NameOf(leader), ControlPlane::NameOf(damaged));
  FlipBits(damaged, Segments(damaged)[1]);
  const broker::Replica* replica = plane().FindReplica(damaged, cluster_.IdOf("t", 0));
  const Offset end = replica->log().log_end();
  for (Offset at; at < end && !replica->damage();) {
    const auto read = broker::ReadNow(*replica, at, 1, end);
    if (read.ok()) at = read->next_offset;
  }
  ASSERT_TRUE(replica->damage());
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return !IsInSync(damaged); }));
  cluster_.RunFor(Duration::Seconds(2));
  for (const int other : others) {
    if (other != damaged) plane().Crash(other);
  }
  plane().Crash(leader);
  cluster_.RunFor(Duration::Seconds(20));
  plane().wire().HealAll();
  for (int node = kFirstBroker; node < plane().nodes(); ++node) {
    if (!plane().IsUp(node)) plane().Start(node);
  }
  ExpectWholeAndNothingLost();
  ExpectAllOn(damaged);
  ExpectNothingSetAside(damaged);
}

TEST_P(DamageScenario, R27AMissingMiddleSegmentIsRepairedFromAReplica) {
  MakeTopic(3);
  const int node =
      GetParam() % 2 == 0 ? cluster_.LeaderOf("t", 0) : Others(cluster_.LeaderOf("t", 0)).front();
  const std::vector<Offset> bases = Segments(node);
  plane().Crash(node);
  RemoveSegment(node, bases[2]);
  plane().Start(node);
  ExpectWholeAndNothingLost();
  ExpectAllOn(node);
  ExpectNothingSetAside(node);
}

TEST_P(DamageScenario, R27AMissingMiddleSegmentOfTheOnlyReplicaTakesThePartitionOffline) {
  MakeTopic(1);
  const int node = cluster_.LeaderOf("t", 0);
  const std::vector<Offset> bases = Segments(node);
  plane().Crash(node);
  RemoveSegment(node, bases[2]);
  plane().Start(node);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
    return plane().WhyNotWhole().empty() && cluster_.StateOf("t", 0)->isr.empty();
  })) << plane().WhyNotWhole();
  const Partition offline = *cluster_.StateOf("t", 0);
  EXPECT_EQ(offline.leader, kNoBroker);
  const std::string gap = "offsets " + ToString(bases[2]) + " to " + ToString(bases[3] - 1);
  EXPECT_NE(offline.note.find(gap), std::string::npos) << offline.note;
  // Every new process finds the damage again, also after a clean stop.
  plane().StopBroker(node);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return !plane().IsUp(node); }));
  plane().Start(node);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return plane().WhyNotWhole().empty(); }));
  cluster_.RunFor(Duration::Seconds(5));
  EXPECT_EQ(cluster_.StateOf("t", 0)->leader, kNoBroker);

  // An operator accepts the loss and elects the damaged replica.
  cluster_.ExcuseLoss("t", 0);
  EXPECT_EQ(cluster_.ElectUncleanly("t", 0), "");
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return cluster_.LeaderOf("t", 0) == node; }));
  EXPECT_NE(cluster_.StateOf("t", 0)->note.find("possible loss"), std::string::npos);
  const auto left = cluster_.ReadAll("t", 0);
  ASSERT_EQ(left.size(), static_cast<size_t>(bases[2].value()));
  for (size_t i = 0; i < left.size(); ++i) EXPECT_EQ(left[i], Value(static_cast<int>(i)));
  acknowledged_.clear();
  ExpectWholeAndNothingLost();
  // The given-up records are kept, also when nothing is damaged any more.
  const auto kept = disk(node).List("data/damaged");
  ASSERT_EQ(kept->size(), 1u);
  std::vector<Offset> kept_bases;
  const auto segments = disk(node).List("data/damaged/" + kept->front().name);
  for (const DirectoryEntry& entry : *segments) {
    if (const auto base = log::ParseSegmentName(entry.name)) kept_bases.push_back(*base);
  }
  EXPECT_EQ(kept_bases, std::vector<Offset>(bases.begin() + 3, bases.end()));
}

// Does what the message recommends: restores the segment while the broker is stopped.
class DamageWithJournalScenario : public DamageScenario {
 protected:
  DamageWithJournalScenario() : DamageScenario(/*has_journal=*/true) {}
};

// Only the journal has the newest records durably. They must not get lost while the log cannot be
// opened because of an older segment.
TEST_P(DamageWithJournalScenario, TheNewestRecordsOfADamagedLogAreKept) {
  MakeTopic(1);
  const int node = cluster_.LeaderOf("t", 0);
  for (int i = 0; i < 5; ++i) SendAndWait(node, "new" + std::to_string(i));
  const auto& log = plane().FindReplica(node, cluster_.IdOf("t", 0))->log();
  EXPECT_LT(log.synced_offset(), log.log_end());
  const Offset missing = Segments(node)[1];
  const std::string name = log::SegmentPath("", missing, ".log");
  plane().Crash(node);
  ASSERT_TRUE(disk(node).Rename(log::SegmentPath(kLog, missing, ".log"), name).ok());
  RemoveSegmentIndexes(node, missing);
  // The second process finds only what the first one has kept.
  for (int start = 1; start <= 2; ++start) {
    plane().Start(node);
    ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
      return plane().WhyNotWhole().empty() && cluster_.StateOf("t", 0)->isr.empty();
    })) << plane().WhyNotWhole();
    plane().Crash(node);
  }
  ASSERT_TRUE(disk(node).Rename(name, log::SegmentPath(kLog, missing, ".log")).ok());
  ASSERT_TRUE(disk(node).SyncDirectory(kLog).ok());
  plane().Start(node);
  ExpectWholeAndNothingLost();
  ExpectAllOn(node);
}

INSTANTIATE_TEST_SUITE_P(Seeds, DamageWithJournalScenario, testing::Range(1, 6));

TEST_P(DamageScenario, TheOnlyReplicaLeadsAgainAfterItsMissingSegmentIsRestored) {
  MakeTopic(1);
  const int node = cluster_.LeaderOf("t", 0);
  const Offset missing = Segments(node)[GetParam() % 4];
  const std::string name = log::SegmentPath("", missing, ".log");
  const auto stop = [&] {
    if (GetParam() % 2 == 0) return plane().Crash(node);
    plane().StopBroker(node);
    ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return !plane().IsUp(node); }));
  };
  stop();
  ASSERT_TRUE(disk(node).Rename(log::SegmentPath(kLog, missing, ".log"), name).ok());
  RemoveSegmentIndexes(node, missing);
  plane().Start(node);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
    return plane().WhyNotWhole().empty() && cluster_.StateOf("t", 0)->isr.empty();
  })) << plane().WhyNotWhole();
  EXPECT_EQ(cluster_.StateOf("t", 0)->leader, kNoBroker);
  EXPECT_NE(cluster_.StateOf("t", 0)->note.find("stop the broker, restore the segment"),
            std::string::npos)
      << cluster_.StateOf("t", 0)->note;
  stop();
  ASSERT_TRUE(disk(node).Rename(name, log::SegmentPath(kLog, missing, ".log")).ok());
  ASSERT_TRUE(disk(node).SyncDirectory(kLog).ok());
  plane().Start(node);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return cluster_.LeaderOf("t", 0) == node; }))
      << cluster_.StateOf("t", 0)->note;
  EXPECT_EQ(cluster_.StateOf("t", 0)->note, "");
  ExpectWholeAndNothingLost();
  ExpectAllOn(node);
}

TEST_P(DamageScenario, SeveralGapsOfTheOnlyReplicaAreGivenUpTogether) {
  MakeTopic(1);
  const int node = cluster_.LeaderOf("t", 0);
  const std::vector<Offset> bases = Segments(node);
  ASSERT_GE(bases.size(), 5u);
  plane().Crash(node);
  RemoveSegment(node, bases[0]);
  RemoveSegment(node, bases[2]);
  FlipBits(node, bases[4]);
  plane().Start(node);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
    return plane().WhyNotWhole().empty() && cluster_.StateOf("t", 0)->isr.empty();
  }));
  cluster_.ExcuseLoss("t", 0);
  EXPECT_EQ(cluster_.ElectUncleanly("t", 0), "");
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return cluster_.LeaderOf("t", 0) == node; }));
  const auto left = cluster_.ReadAll("t", 0);
  ASSERT_EQ(left.size(), static_cast<size_t>(bases[2].value()));
  EXPECT_EQ(left.back(), Value(static_cast<int>(bases[2].value()) - 1));
  acknowledged_.clear();
  ExpectWholeAndNothingLost();
}

TEST_P(DamageScenario, AMissingFirstSegmentOfTheOnlyReplicaCanBeGivenUp) {
  MakeTopic(1);
  const int node = cluster_.LeaderOf("t", 0);
  const std::vector<Offset> bases = Segments(node);
  plane().Crash(node);
  RemoveSegment(node, bases[0]);
  plane().Start(node);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
    return plane().WhyNotWhole().empty() && cluster_.StateOf("t", 0)->isr.empty();
  }));
  EXPECT_EQ(cluster_.ElectUncleanly("t", 0), "");
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return cluster_.LeaderOf("t", 0) == node; }));
  const auto left = cluster_.ReadAll("t", 0);
  ASSERT_EQ(left.size(), static_cast<size_t>(kRecordsBeforeDamage));
  EXPECT_FALSE(left.front().has_value());
  EXPECT_EQ(left.at(static_cast<size_t>(bases[1].value())),
            Value(static_cast<int>(bases[1].value())));
  EXPECT_EQ(left.back(), Value(kRecordsBeforeDamage - 1));
}

// Without this, the metadata would count an empty log as in sync.
TEST_P(DamageScenario, ABrokerThatLostALogCopiesItAgain) {
  MakeTopic(3);
  const int leader = cluster_.LeaderOf("t", 0);
  plane().Crash(leader);
  ASSERT_TRUE(disk(leader).Rename(kLog, "t-0").ok());
  ASSERT_TRUE(disk(leader).SyncDirectory("/").ok());
  ASSERT_TRUE(disk(leader).SyncDirectory("data").ok());
  plane().Start(leader);
  ExpectWholeAndNothingLost();
  ExpectAllOn(leader);
}

// All complete replicas are gone. The log of the last one ends before the records that it had
// synced, so it must not lead.
TEST_P(DamageScenario, ALogThatEndsBeforeItsCheckpointedHighWatermarkDoesNotLead) {
  MakeTopic(3);
  const int last = cluster_.LeaderOf("t", 0);
  for (const int other : Others(last)) plane().Crash(other);
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(60), [&] {
    const Partition* state = cluster_.StateOf("t", 0);
    return state != nullptr && state->isr.size() == 1;
  }));
  const std::vector<Offset> bases = Segments(last);
  plane().Crash(last);
  RemoveSegment(last, bases.back());
  plane().Start(last);
  ASSERT_TRUE(cluster_.RunUntil(
      kTimeout, [&] { return plane().IsServing(last) && cluster_.StateOf("t", 0)->isr.empty(); }));
  EXPECT_EQ(cluster_.StateOf("t", 0)->leader, kNoBroker);
  // One of the others left the ISR while it was below its minimum.
  for (const int other : Others(last)) plane().Start(other);
  ExpectWholeAndNothingLost();
  ExpectAllOn(last);
}

// The last in-sync replica is killed a few seconds after its last records, before any checkpoint.
// After the recovery point, a damaged batch looks like an incomplete write after a power loss. But
// the machine did not lose power, so the other replicas must keep their records.
TEST_P(DamageScenario, R23AnInvalidLastBatchIsDamageIfTheMachineDidNotRestart) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3, {{"segment.bytes", "1024"}}), "");
  for (int i = 0; i < kRecordsBeforeDamage; ++i) SendAndWait(cluster_.LeaderOf("t", 0), Value(i));
  ASSERT_EQ(acknowledged_.size(), static_cast<size_t>(kRecordsBeforeDamage));
  const int last = cluster_.LeaderOf("t", 0);
  size_t in_sync = 3;
  for (const int other : Others(last)) {
    if (!IsInSync(other)) continue;
    plane().Kill(other);
    --in_sync;
    ASSERT_TRUE(cluster_.RunUntil(kTimeout,
                                  [&] { return cluster_.StateOf("t", 0)->isr.size() == in_sync; }));
  }
  const std::vector<Offset> bases = Segments(last);
  ASSERT_GE(bases.size(), 3u);
  plane().Kill(last);
  FlipBits(last, bases[1]);
  plane().Start(last);
  ASSERT_TRUE(cluster_.RunUntil(
      kTimeout, [&] { return plane().IsServing(last) && cluster_.StateOf("t", 0)->isr.empty(); }));
  EXPECT_EQ(cluster_.StateOf("t", 0)->leader, kNoBroker);
  for (const int other : Others(last)) {
    if (!plane().IsUp(other)) plane().Start(other);
  }
  ExpectWholeAndNothingLost();
  ExpectAllOn(last);
}

INSTANTIATE_TEST_SUITE_P(Seeds, DamageScenario, testing::Range(1, 11));

}  // namespace
}  // namespace conclave::cluster_sim
