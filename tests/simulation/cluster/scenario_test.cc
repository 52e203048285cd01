// Known faults of distributed logs, one by one, in simulated clusters. docs/simulation.md lists the
// numbered cases. After each fault, all invariants must hold and the cluster must recover.
#include "tests/simulation/cluster/scenario.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <iostream>
#include <limits>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_check.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/replication_payloads.h"
#include "conclave/internal/replication.pb.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/offsets_workload.h"
#include "tests/simulation/cluster/recorder.h"

namespace conclave::cluster_sim {
namespace {

TEST_P(Scenario, RecordsAreWrittenReplicatedAndRead) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  for (int i = 0; i < 50; ++i) Send(leader, "v" + std::to_string(i));
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return open_ == 0; }));
  EXPECT_EQ(acknowledged_.size(), 50u);
  EXPECT_EQ(cluster_.ReadAll("t", 0).size(), 50u);
  ExpectWholeAndNothingLost();
}

// The leader sends high watermarks together with the next records, and alone only if there are no
// new records.
TEST_P(Scenario, HighWatermarksAreSentTogetherWithRecords) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  const int follower = Others(leader).front();
  SendAndWait(leader, "first");
  const auto sent = [&] {
    return plane().wire().sent(ControlPlane::NameOf(leader), ControlPlane::NameOf(follower));
  };
  const uint64_t before = sent();
  constexpr int kRecords = 200;
  for (int i = 0; i < kRecords; ++i) SendAndWait(leader, "v" + std::to_string(i));
  EXPECT_LE(sent() - before, kRecords * 11 / 10);
  const auto known = [&](int node) {
    return plane().FindReplica(node, cluster_.IdOf("t", 0))->high_watermark();
  };
  ASSERT_EQ(known(leader), Offset(kRecords + 1));
  EXPECT_TRUE(cluster_.RunUntil(Duration::Milliseconds(100),
                                [&] { return known(follower) == known(leader); }));
}

// R14 (KIP-101): all replicas lose power, and the old leader returns last. Acknowledged records
// must survive on replicas that had not learned that they were committed.
TEST_P(Scenario, R14AFollowerDoesNotTruncateToItsOwnHighWatermark) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  SendAndWait(leader, "first");
  Send(leader, "second");
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return acknowledged_.size() == 2; }));
  for (int node = 0; node < plane().nodes(); ++node) plane().Crash(node);
  for (int node = 0; node < ControlPlane::kControllers; ++node) plane().Start(node);
  for (const int node : Others(leader)) plane().Start(node);
  cluster_.RunFor(Duration::Milliseconds(cluster_.random().Between(0, 10'000)));
  plane().Start(leader);
  ExpectWholeAndNothingLost();
}

// An isolated leader shrinks its ISR before its followers report it as unreachable.
class ShortLagScenario : public Scenario {
 protected:
  ShortLagScenario() : Scenario(ShortLagOptions()) {}

  static ControlPlane::Options ShortLagOptions() {
    ControlPlane::Options options = OptionsOf(3, /*has_journal=*/true);
    options.replica_lag_time_max = Duration::Seconds(3);
    return options;
  }
};

// R18 (Jepsen on Kafka 0.8): a leader that has lost its followers must not acknowledge records.
TEST_P(ShortLagScenario, R18NoAcknowledgementBelowTheMinimumIsr) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  SendAndWait(leader, "before");
  for (const int other : Others(leader)) {
    plane().wire().CutBothWays(ControlPlane::NameOf(leader), ControlPlane::NameOf(other));
  }
  for (int i = 0; i < 100; ++i) Send(leader, "alone" + std::to_string(i));
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(30), [this] {
    const Partition* state = cluster_.StateOf("t", 0);
    return state != nullptr && state->isr.size() == 1;
  }));
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(1), [this] { return open_ == 0; }));
  EXPECT_EQ(acknowledged_.size(), 1u) << "only the record from before the cut is acknowledged";
  // After the ISR has shrunk, records are refused before they are appended.
  errors_.clear();
  SendAndWait(leader, "refused");
  EXPECT_EQ(errors_.back(), v1::NOT_ENOUGH_REPLICAS);
  plane().Crash(leader);
  plane().wire().HealAll();
  cluster_.RunFor(Duration::Seconds(3));
  plane().Start(leader);
  ExpectWholeAndNothingLost();
}

// The controllers can reach the leader, but the followers cannot. Without another leader, the
// partition would accept no records.
TEST_P(ShortLagScenario, ALeaderWithoutReachableFollowersHandsOver) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  SendAndWait(leader, "before");
  for (const int other : Others(leader)) {
    plane().wire().Cut(ControlPlane::NameOf(leader), ControlPlane::NameOf(other));
  }
  Send(leader, "uncertain");
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(40), [&] {
    const int next = cluster_.LeaderOf("t", 0);
    return next >= 0 && next != leader;
  })) << cluster_.violation();
  const int next = cluster_.LeaderOf("t", 0);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
    return plane().ImageOf(next).FindPartition(cluster_.IdOf("t", 0))->isr.size() == 2;
  }));
  EXPECT_EQ(cluster_.LeaderOf("t", 0), next) << "the other one follows it";
  for (int i = 0; i < 10; ++i) SendAndWait(next, "elsewhere" + std::to_string(i));
  EXPECT_GE(acknowledged_.size(), 11u);
  plane().wire().HealAll();
  ExpectWholeAndNothingLost();
}

// R20 (Jepsen on Redpanda): a leader was paused while another was elected. It must not acknowledge
// records that are not in the new leader's log.
TEST_P(Scenario, R20AZombieLeaderAcknowledgesNothingThatIsLost) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  const LeaderEpoch epoch = cluster_.StateOf("t", 0)->leader_epoch;
  for (int i = 0; i < 20; ++i) Send(leader, "before" + std::to_string(i));
  cluster_.RunFor(Duration::Microseconds(cluster_.random().Between(0, 5'000)));
  plane().Pause(leader);
  for (int i = 0; i < 20; ++i) Send(leader, "waiting" + std::to_string(i));
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(30), [&] {
    return cluster_.LeaderOf("t", 0) >= 0 && cluster_.LeaderOf("t", 0) != leader;
  }));
  EXPECT_GT(cluster_.StateOf("t", 0)->leader_epoch, epoch);
  SendAndWait(cluster_.LeaderOf("t", 0), "elsewhere");
  cluster_.RunFor(Duration::Seconds(12));
  plane().Resume(leader);
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(60), [this] { return open_ == 0; }));
  ExpectWholeAndNothingLost();
}

// R20b: a leader restarts at once and lacks unsynced records that its followers have. It must use a
// new epoch.
TEST_P(Scenario, R20bALeaderThatRestartsAtOnceWritesInANewEpoch) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  const LeaderEpoch epoch = cluster_.StateOf("t", 0)->leader_epoch;
  SendAndWait(leader, "before");
  for (int i = 0; i < 30; ++i) Send(leader, "flying" + std::to_string(i));
  cluster_.RunFor(Duration::Microseconds(cluster_.random().Between(300, 6'000)));
  plane().Crash(leader);
  cluster_.RunFor(Duration::Milliseconds(50));
  plane().Start(leader);
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(30), [&] {
    return cluster_.LeaderOf("t", 0) >= 0 && cluster_.StateOf("t", 0)->leader_epoch > epoch;
  }));
  SendAndWait(cluster_.LeaderOf("t", 0), "after");
  ExpectWholeAndNothingLost();
}

// Two brokers must continue if the third one is gone for good.
TEST_P(Scenario, TwoOfThreeBrokersAreEnough) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  SendAndWait(leader, "before");
  plane().Crash(leader);
  ASSERT_TRUE(
      cluster_.RunUntil(Duration::Seconds(30), [&] { return cluster_.LeaderOf("t", 0) >= 0; }));
  for (int i = 0; i < 20; ++i) SendAndWait(cluster_.LeaderOf("t", 0), "v" + std::to_string(i));
  EXPECT_EQ(acknowledged_.size(), 21u);
  plane().Start(leader);
  ExpectWholeAndNothingLost();
}

// R37: a topic is deleted while a broker is down. The broker must never serve the old records, nor
// use them for a new topic with the same name.
TEST_P(Scenario, R37ATopicThatIsCreatedAgainIsEmptyOnAReturningBroker) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  const int away = Others(leader).front();
  for (int i = 0; i < 10; ++i) SendAndWait(leader, "old" + std::to_string(i));
  plane().Crash(away);
  ASSERT_EQ(cluster_.PurgeTopic("t"), "");
  plane().Start(away);
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  acknowledged_.clear();
  ExpectWholeAndNothingLost();
  EXPECT_EQ(cluster_.ReadAll("t", 0), std::vector<std::optional<std::string>>{"last"});
  // The old log is also deleted from the disk.
  const auto left_in = [&](const std::string& folder) {
    const auto logs = plane().DiskOf(away).List("data/" + folder);
    return logs.ok() ? static_cast<int>(logs->size()) : -1;
  };
  EXPECT_EQ(left_in("stray"), 0);
  EXPECT_TRUE(cluster_.RunUntil(Duration::Seconds(90), [&] { return left_in("deleted") == 0; }));
}

// New partitions of a topic must work like the first ones, and must not disturb them.
TEST_P(Scenario, PartitionsAreAddedWhileRecordsAreWritten) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  for (int i = 0; i < 10; ++i) SendAndWait(cluster_.LeaderOf("t", 0), "v" + std::to_string(i));
  const int away = Others(cluster_.LeaderOf("t", 0)).front();
  ASSERT_EQ(cluster_.AddPartitions("t", 7), "");
  plane().Crash(away);
  SendAndWait(cluster_.LeaderOf("t", 0), "after");
  for (int partition = 1; partition < 7; ++partition) {
    ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(30),
                                  [&] { return cluster_.LeaderOf("t", partition) >= 0; }));
    std::optional<absl::Status> produced;
    cluster_.Produce(cluster_.LeaderOf("t", partition), "t", partition, {"new"}, v1::ACKS_ALL,
                     Duration::Seconds(30),
                     [&](const absl::Status& status, const v1::ProducePartitionResult& result) {
                       produced = status.ok() ? StatusFromError(result.error()) : status;
                     });
    ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(60), [&] { return produced.has_value(); }));
    EXPECT_EQ(*produced, absl::OkStatus()) << partition;
  }
  plane().Start(away);
  ExpectWholeAndNothingLost();
  for (int partition = 1; partition < 7; ++partition) {
    EXPECT_EQ(cluster_.ReadAll("t", partition), std::vector<std::optional<std::string>>{"new"});
  }
}

// Topics are created and deleted, and processes end, while other logs are being created. All
// remaining topics must be complete and undisturbed.
TEST_P(Scenario, R37TopicsThatAreDeletedWhileTheirLogsAreCreatedLeaveNothing) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  constexpr int kMany = 150;
  for (int round = 0; round < 3; ++round) {
    ASSERT_EQ(cluster_.CreateTopic("many", kMany, 3), "");
    // Sends a record while logs are being created.
    SendAndWait(cluster_.LeaderOf("t", 0), "during" + std::to_string(round));
    if (round == 1) plane().Crash(kFirstBroker);
    ASSERT_EQ(cluster_.PurgeTopic("many"), "");
    if (round == 1) plane().Start(kFirstBroker);
  }
  ASSERT_EQ(cluster_.CreateTopic("many", kMany, 3), "");
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(60), [this] { return cluster_.IsWhole("many"); }))
      << plane().WhyNotWhole();
  ExpectWholeAndNothingLost();
  EXPECT_EQ(acknowledged_.size(), 4u);
  for (int node = kFirstBroker; node < plane().nodes(); ++node) {
    EXPECT_EQ(plane().ShardsOf(node)[0]->partitions().replica_count(), kMany + 1u);
    EXPECT_TRUE(plane().DiskOf(node).List("data/new")->empty());
  }
}

// R28: a follower whose disk was full must catch up by itself once there is free space.
TEST_P(Scenario, R28AFollowerCatchesUpAfterItsDiskWasFull) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  SendAndWait(leader, "before");
  const int full = Others(leader).front();
  plane().DiskOf(full).SetCapacity(plane().DiskOf(full).used_bytes());
  // Several batches are always on their way to the follower.
  for (int i = 0; i < 200; ++i) {
    Send(leader, "meanwhile" + std::to_string(i));
    cluster_.RunFor(Duration::Milliseconds(cluster_.random().Between(1, 100)));
  }
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
    const Partition* state = cluster_.StateOf("t", 0);
    return open_ == 0 && state != nullptr && !state->InIsr(BrokerId(full));
  }));
  EXPECT_EQ(acknowledged_.size(), 201u) << "the other two went on";
  plane().DiskOf(full).SetCapacity(std::numeric_limits<uint64_t>::max());
  ExpectWholeAndNothingLost();
}

// R28: the broker must create as many partitions as it can, and the others once there are free
// descriptors.
TEST_P(Scenario, R28PartitionsAreCreatedLaterIfDescriptorsAreMissing) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  const int limited = Others(leader).front();
  SimFileSystem& disk = plane().DiskOf(limited);
  // A log needs three descriptors, and a few more while it is created.
  disk.SetOpenFilesMax(disk.open_files() + 30);
  ASSERT_EQ(cluster_.CreateTopic("many", 20, 3), "");
  cluster_.RunFor(Duration::Seconds(5));
  const size_t made = plane().ShardsOf(limited)[0]->partitions().replica_count();
  EXPECT_GT(made, 5u);
  EXPECT_LT(made, 21u);
  SendAndWait(leader, "meanwhile");
  disk.SetOpenFilesMax(std::numeric_limits<size_t>::max());
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(60), [this] { return cluster_.IsWhole("many"); }))
      << plane().WhyNotWhole();
  ExpectWholeAndNothingLost();
}

// R28: the remains of a topic that could not be created completely must not disturb the next topic
// with the same name.
TEST_P(Scenario, R28AnIncompleteTopicDoesNotDisturbTheNextOneOfItsName) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  const int limited = Others(leader).front();
  SimFileSystem& disk = plane().DiskOf(limited);
  disk.SetOpenFilesMax(disk.open_files() + 30);
  for (int i = 0; i < 3; ++i) {
    ASSERT_EQ(cluster_.CreateTopic("many", 20, 3), "");
    cluster_.RunFor(Duration::Milliseconds(cluster_.random().Between(1, 3000)));
    ASSERT_EQ(cluster_.PurgeTopic("many"), "");
    cluster_.RunFor(Duration::Milliseconds(cluster_.random().Between(1, 1000)));
  }
  SendAndWait(leader, "meanwhile");
  disk.SetOpenFilesMax(std::numeric_limits<size_t>::max());
  ASSERT_EQ(cluster_.CreateTopic("many", 20, 3), "");
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(60), [this] { return cluster_.IsWhole("many"); }))
      << plane().WhyNotWhole();
  ExpectWholeAndNothingLost();
}

// R28: a broker has too few descriptors for all its logs. It must work again once the topic that
// used them is deleted.
TEST_P(Scenario, R28ABrokerWithoutDescriptorsWorksAgainAfterATopicIsDeleted) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  SendAndWait(leader, "before");
  const int limited = Others(leader).front();
  SimFileSystem& disk = plane().DiskOf(limited);
  const size_t enough = disk.open_files() + 12;
  ASSERT_EQ(cluster_.CreateTopic("many", 20, 3), "");
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return cluster_.IsWhole("many"); }));
  plane().Crash(limited);
  disk.SetOpenFilesMax(enough);
  plane().Start(limited);
  cluster_.RunFor(Duration::Seconds(20));
  EXPECT_FALSE(plane().IsServing(limited));
  ASSERT_EQ(cluster_.PurgeTopic("many"), "");
  ExpectWholeAndNothingLost();
}

// Retention deletes records while a follower is away. The follower must be rebuilt from the new log
// start, with each remaining record once.
TEST_P(Scenario, AFollowerThatEndsBeforeTheLeadersLogStartIsRebuilt) {
  ASSERT_EQ(
      cluster_.CreateTopic("t", 1, 3, {{"segment.bytes", "1024"}, {"retention.bytes", "3000"}}),
      "");
  const int leader = cluster_.LeaderOf("t", 0);
  SendAndWait(leader, "first");
  const int away = Others(leader).front();
  plane().Crash(away);
  for (int i = 0; i < 100; ++i) SendAndWait(leader, "v" + std::to_string(i));
  const auto start_at = [&](int node) {
    return plane().FindReplica(node, cluster_.IdOf("t", 0))->log().log_start();
  };
  ASSERT_TRUE(
      cluster_.RunUntil(Duration::Seconds(90), [&] { return start_at(leader) > Offset(20); }));
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
    return start_at(Others(leader).back()) == start_at(leader);
  })) << "the other follower removes what the leader has removed";
  plane().Start(away);
  // No record is appended meanwhile, and the next checkpoint is far away.
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(15), [this] { return cluster_.IsWhole("t"); }));
  EXPECT_EQ(start_at(away), start_at(leader));
  EXPECT_EQ(cluster_.counters().rebuilt, 1u);
  EXPECT_EQ(cluster_.ReadAll("t", 0).size(), 101u);
  EXPECT_EQ(cluster_.ReadAll("t", 0).back(), "v99");
}

// A client pretends to be a newer process of a follower. It must not take the follower's place.
TEST_P(Scenario, AForgedReplicationStreamReplacesNoFollower) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  class Ended : public MessageHandler<replication_methods::LeaderMessage> {
   public:
    void OnMessage(replication_methods::LeaderMessage) override { received_message = true; }
    void OnClosed(absl::Status status) override { ended = std::move(status); }
    bool received_message = false;
    std::optional<absl::Status> ended;
  } forger;
  v1::FollowerMessage message;
  v1::FollowerHello* hello = message.mutable_hello();
  hello->set_cluster_id(plane().cluster_id().ToBytes());
  hello->set_broker_id(Others(leader).front());
  hello->set_broker_epoch(int64_t{1} << 62);
  hello->set_leader_id(leader);
  v1::FollowerPosition* position = message.add_positions();
  position->set_topic_id(cluster_.IdOf("t", 0).topic.ToBytes());
  position->set_leader_epoch(cluster_.StateOf("t", 0)->leader_epoch.value());
  position->set_session(1000);
  position->set_last_epoch(-1);
  auto stream =
      std::make_unique<TypedClientStream<v1::FollowerMessage, replication_methods::LeaderMessage>>(
          cluster_.transport(), ControlPlane::EndpointTextOf(leader),
          replication_methods::kReplicateWithPayloads, CallOptions{}, cluster_.executor(), &forger);
  stream->Send(message);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return forger.ended.has_value(); }));
  EXPECT_EQ(ErrorCodeOf(*forger.ended),
            plane().options().is_secured ? v1::CLUSTER_AUTHORIZATION_FAILED : v1::METADATA_BEHIND);
  EXPECT_FALSE(forger.received_message);
  for (int i = 0; i < 10; ++i) SendAndWait(leader, "v" + std::to_string(i));
  ExpectWholeAndNothingLost();
}

// A new coordinator must skip records in its log that no coordinator has written.
TEST_P(Scenario, InvalidRecordsInTheOffsetsTopicAreSkipped) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  Recorder recorder(cluster_);
  OffsetsWorkload offsets(cluster_, cluster_.random(), recorder, "t");
  offsets.Start();
  const auto more = [&](uint64_t count) {
    const uint64_t goal = offsets.counters().committed + count;
    return cluster_.RunUntil(kTimeout * 2,
                             [&, goal] { return offsets.counters().committed >= goal; });
  };
  ASSERT_TRUE(more(5));
  for (int partition = 0; partition < 50; ++partition) {
    const int leader = cluster_.LeaderOf("__consumer_offsets", partition);
    ASSERT_GE(leader, 0) << partition;
    const broker::ReplicaHandle replica =
        plane().ShardsOf(leader)[0]->FindForUpdate(cluster_.IdOf("__consumer_offsets", partition));
    BatchBuilder builder;
    RecordView record;
    record.key = record.value = "junk";
    builder.Add(record);
    const Buffer junk = *builder.Finish();
    ASSERT_TRUE(replica->appender().AppendAsLeader(junk, *CheckBatch(junk)).ok());
  }
  ASSERT_TRUE(more(5));
  for (int node = kFirstBroker; node < plane().nodes(); ++node) {
    plane().Crash(node);
    plane().Start(node);
  }
  ASSERT_TRUE(more(5)) << "the coordinators that came after read the log";
  offsets.Stop();
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return offsets.idle(); }));
  EXPECT_EQ(recorder.Check(), "");
  cluster_.executor().Stop();
}

// After a clean stop no acknowledged record is missing, and the broker leads nothing when its
// process ends.
TEST_P(Scenario, ACleanStopMovesLeadershipFirst) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  for (int i = 0; i < 20; ++i) Send(leader, "before" + std::to_string(i));
  plane().StopBroker(leader);
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(30), [&] { return !plane().IsUp(leader); }));
  EXPECT_NE(cluster_.LeaderOf("t", 0), leader);
  EXPECT_TRUE(*plane().DiskOf(leader).Exists("data/clean-stop"));
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return open_ == 0; }));
  plane().Start(leader);
  ExpectWholeAndNothingLost();
}

INSTANTIATE_TEST_SUITE_P(Seeds, Scenario, testing::Range(1, 21));
INSTANTIATE_TEST_SUITE_P(Seeds, ShortLagScenario, testing::Range(1, 21));

}  // namespace
}  // namespace conclave::cluster_sim
