#include "controller/core/recovery/recovered_metadata.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <functional>
#include <vector>

#include "common/base/error/error.h"
#include "common/data/feature/release.h"
#include "controller/core/base/partition_note.h"
#include "controller/core/core_harness.h"
#include "controller/core/recovery/history_check.h"

namespace conclave::controller {
namespace {

class RecoveryTest : public testing::Test, public CoreHarness {
 protected:
  explicit RecoveryTest(FeatureLevel level = kFirstLevel) : CoreHarness(level) {
    for (const int broker : {1, 2, 3}) Start(broker);
    topic_ = Create("t", {{1, 2, 3}}, {{"unclean.leader.election.enable", "true"}});
    seen_ = core.committed().history();
  }

  void Recover() {
    const auto contents = RecoverMetadata(core.committed(), QuorumId::FromRandom(5, ++recoveries_),
                                          {core.committed().position().index, ++term}, now.wall);
    core.Deactivate();
    core.Restore(*MetadataImage::FromSnapshot(contents->ToSnapshot().SerializeAsString()));
    Activate();
  }
  // Edits the partition in the committed metadata. Call this before Recover().
  void EditPartition(const std::function<void(Partition&)>& edit) {
    MetadataContents contents = core.committed().contents();
    for (auto& [id, topic] : contents.topics.Edit()) edit(topic.Edit().partitions.Edit(0));
    core.Deactivate();
    core.Restore(*MetadataImage::FromSnapshot(contents.ToSnapshot().SerializeAsString()));
  }
  void ElectUncleanly() {
    v1::ElectLeadersRequest request;
    request.set_type(v1::ELECTION_TYPE_UNCLEAN);
    request.set_topic("t");
    Do(core.ElectLeaders(request, now));
    Commit();
  }
  void ExpectFirstLeader(int broker) {
    EXPECT_EQ(P(topic_).leader, BrokerId(broker));
    EXPECT_EQ(P(topic_).isr, std::vector{BrokerId(broker)});
    EXPECT_EQ(P(topic_).leader_epoch.value() / kRecoveryEpochStep, 1);
  }
  void Report(int broker, int32_t epoch, int64_t log_end) {
    v1::BrokerHeartbeat heartbeat = HeartbeatOf(broker);
    v1::ReplicaEnd& end = *heartbeat.add_replica_ends();
    end.set_topic_id(topic_.ToBytes());
    end.set_last_epoch(epoch);
    end.set_log_end_offset(log_end);
    Open(broker);
    Beat(heartbeat);
  }
  v1::ErrorCode Register(const HistoryMark& history, TopicId found) {
    v1::RegisterBrokerRequest request = Registration(1);
    *request.mutable_history() = history.ToProto();
    request.add_topic_ids(found.ToBytes());
    return ErrorCodeOf(core.RegisterBroker(request, now).status());
  }

  TopicId topic_;
  HistoryMark seen_;
  uint64_t recoveries_ = 0;
};

TEST_F(RecoveryTest, APartitionThatHasLostRecordsStillWaitsForAnOperator) {
  EditPartition([](Partition& partition) {
    partition.leader = kNoBroker;
    partition.isr.clear();
    partition.note = "possible loss";
  });
  Recover();
  for (const int broker : {1, 2, 3}) Report(broker, 0, 10);
  EXPECT_EQ(Show(topic_), "none/1000000 []");
  EXPECT_EQ(P(topic_).note, "possible loss");
}

TEST_F(RecoveryTest, ASecondRecoveryRemembersTheReplicasThatWereLostAfterTheFirst) {
  EditPartition([](Partition& partition) { partition.isr = {BrokerId(1), BrokerId(2)}; });
  Recover();
  EditPartition([](Partition& partition) { partition.stopped_uncleanly = {BrokerId(3)}; });
  Recover();
  for (const int broker : {1, 2}) Report(broker, -1, 0);
  Report(3, 0, 10);
  EXPECT_EQ(P(topic_).leader, kNoBroker);
  EXPECT_TRUE(P(topic_).note.starts_with("possible loss")) << P(topic_).note;
}

TEST_F(RecoveryTest, TheReplicaWithTheMostRecordsLeadsOnceAllHaveReported) {
  Recover();
  Report(1, 0, 90);
  Report(2, 4, 80);
  EXPECT_EQ(Show(topic_), "none/1000000 []");
  Report(3, 4, 70);
  ExpectFirstLeader(2);
  EXPECT_EQ(P(topic_).note, "");
  EXPECT_GT(core.committed().next_producer_id(), ProducerId(1'000'000'000));
}

TEST_F(RecoveryTest, AnOperatorElectsTheBestOfTheRemainingReplicasAboveAllTheirEpochs) {
  Recover();
  Report(1, 0, 90);
  Report(3, 1'400'007, 95);
  ElectUncleanly();
  EXPECT_EQ(Show(topic_), "3/1400008 [3]");
}

TEST_F(RecoveryTest, OnlyBrokersThatKnowNothingNewerMayRegister) {
  HistoryMark later = seen_, other_term = seen_, other_quorum = seen_, other_change = seen_;
  ++later.position.index;
  other_term.position = {seen_.position.index - 1, seen_.position.term + 9};
  other_quorum.quorum = QuorumId::FromRandom(9, 9);
  ++other_change.changed_unix_ms;
  for (int recoveries = 0; recoveries < 3; ++recoveries) {
    for (const HistoryMark& mark : {later, other_term, other_quorum, other_change}) {
      EXPECT_EQ(Register(mark, topic_), v1::BROKER_FENCED) << ToString(mark);
    }
    EXPECT_EQ(core.other_histories().size(), 1u);
    EXPECT_EQ(Register(seen_, topic_), v1::NONE);
    EXPECT_TRUE(core.other_histories().empty());
    Recover();
  }
}

TEST_F(RecoveryTest, LogsOfUnknownTopicsRevealALostChange) {
  const TopicId unknown = TopicId::FromRandom(8, 8);
  EXPECT_EQ(Register(HistoryMark(), topic_), v1::NONE);
  EXPECT_EQ(Register(HistoryMark(), unknown), v1::BROKER_FENCED);
  Recover();
  EXPECT_EQ(Register(seen_, unknown), v1::BROKER_FENCED);
  const HistoryMark accepted{core.committed().history().quorum, MetadataPosition()};
  EXPECT_EQ(Register(accepted, unknown), v1::NONE);
}

TEST_F(RecoveryTest, AnEmptyDiskDoesNotWinEvenIfUncleanElectionsAreEnabled) {
  Recover();
  Start(1, 2, /*generation=*/1);
  Report(2, 0, 80);
  EXPECT_EQ(P(topic_).note, RecoveryNote());
  Report(3, 0, 90);
  ExpectFirstLeader(3);
}

TEST_F(RecoveryTest, TheFirstBrokerAfterAnUncleanStopDoesNotWinEither) {
  topic_ = Create("u", {{1, 2}},
                  {{"unclean.leader.election.enable", "true"}, {"flush.policy", "replicated"}});
  Recover();
  Start(1, 2);
  Report(1, 0, 10);
  Report(2, 0, 90);
  ExpectFirstLeader(2);
}

TEST_F(RecoveryTest, NobodyIsElectedIfAllInSyncReplicasMayBeLost) {
  Recover();
  for (const int broker : {1, 2}) Start(broker, 2, /*generation=*/1);
  Report(3, 0, 10);
  EXPECT_EQ(Show(topic_), "none/1000000 []");
  EXPECT_NE(P(topic_).note.find("lost or damaged: 1, 2"), std::string::npos);
}

TEST_F(RecoveryTest, NobodyIsElectedIfTheLogsHaveTwoHistories) {
  Recover();
  Report(1, 1'000'001, 11);
  for (const int broker : {2, 3}) Report(broker, 2, 100);
  EXPECT_EQ(Show(topic_), "none/1000000 []");
  EXPECT_NE(P(topic_).note.find("earlier recovery of the quorum: 1."), std::string::npos);
}

TEST_F(RecoveryTest, NobodyIsElectedIfOnlyReplicasThatWereBehindAreLeft) {
  EditPartition([](Partition& partition) { partition.isr = {BrokerId(1)}; });
  Recover();
  Start(1, 2, /*generation=*/1);
  for (const int broker : {2, 3}) Report(broker, 0, 10);
  EXPECT_EQ(Show(topic_), "none/1000000 []");
  EXPECT_NE(P(topic_).note.find("lost or damaged: 1."), std::string::npos);
}

TEST_F(RecoveryTest, AReplicaThatWasBehindDoesNotWinByItsEpoch) {
  EditPartition([](Partition& partition) { partition.isr = {BrokerId(1), BrokerId(3)}; });
  Recover();
  Report(1, 0, 60);
  Report(2, 1, 11);
  Report(3, 0, 59);
  ExpectFirstLeader(1);
  EXPECT_TRUE(P(topic_).WasNotCompared(BrokerId(2)));
}

TEST_F(RecoveryTest, ReplicasThatWereBehindCountIfTheyCouldHaveCommitted) {
  EditPartition([](Partition& partition) { partition.isr = {BrokerId(1)}; });
  Recover();
  Report(1, 0, 60);
  for (const int broker : {2, 3}) Report(broker, 1, 90);
  ExpectFirstLeader(2);
}

TEST_F(RecoveryTest, AnOperatorElectsAReplicaThatIsBeingAddedIfItHasTheMostRecords) {
  EditPartition([](Partition& partition) { partition.adding = {BrokerId(3)}; });
  Recover();
  Report(2, 0, 10);
  Report(3, 0, 510);
  ElectUncleanly();
  ExpectFirstLeader(3);
}

TEST_F(RecoveryTest, AnOperatorElectsTheLongestOfTheReplicasThatAreBeingAdded) {
  EditPartition([](Partition& partition) {
    partition.isr = {BrokerId(1)};
    partition.adding = {BrokerId(2), BrokerId(3)};
  });
  Recover();
  Report(2, 0, 10);
  Report(3, 0, 510);
  ElectUncleanly();
  ExpectFirstLeader(3);
}

class FormerReplicaTest : public RecoveryTest {
 protected:
  FormerReplicaTest() : RecoveryTest(kFormerReplicaLevel) {}
};

TEST_F(FormerReplicaTest, AnUncleanElectionTellsAllAbsentBrokersToKeepTheirOldLogs) {
  Start(4);
  Recover();
  Report(1, 0, 10);
  ElectUncleanly();
  EXPECT_TRUE(P(topic_).WasNotCompared(BrokerId(4)));
}

TEST_F(RecoveryTest, TwoRecoveriesFromOneSourceUseDifferentLeaderEpochs) {
  const std::string source = core.committed().contents().ToSnapshot().SerializeAsString();
  std::vector<int32_t> epochs;
  for (int i = 0; i < 2; ++i) {
    core.Deactivate();
    core.Restore(*MetadataImage::FromSnapshot(source));
    now.wall = WallTime::FromUnixMillis(1'000'000 + i * 300'000);
    Recover();
    for (const int broker : {1, 2, 3}) Report(broker, 0, 10);
    epochs.push_back(P(topic_).leader_epoch.value());
  }
  EXPECT_GT(epochs[1] - epochs[0], 100);
}

TEST_F(RecoveryTest, APartitionCannotMoveBeforeItsFirstElection) {
  Recover();
  Report(1, 0, 10);
  v1::ReassignPartitionsRequest request;
  request.set_topic("t");
  request.add_brokers(1);
  EXPECT_EQ(ErrorCodeOf(core.ReassignPartitions(request, now).status()), v1::POLICY_VIOLATION);
}

TEST_F(RecoveryTest, AnOperatorsElectionPrefersAReplicaThatWasInSync) {
  EditPartition([](Partition& partition) { partition.isr = {BrokerId(1), BrokerId(2)}; });
  Recover();
  Report(2, 0, 110);
  Report(3, 1, 11);
  ElectUncleanly();
  ExpectFirstLeader(2);
}

TEST_F(RecoveryTest, AnOperatorsElectionPrefersAReplicaThatHasCaughtUpSince) {
  EditPartition([](Partition& partition) { partition.isr = {BrokerId(1), BrokerId(2)}; });
  Recover();
  Report(2, 0, 10);
  Report(3, 0, 1010);
  ElectUncleanly();
  ExpectFirstLeader(3);
}

TEST_F(FormerReplicaTest, AnAddedPartitionSkipsTheEpochsOfALostOne) {
  Recover();
  for (const int broker : {1, 2, 3}) Report(broker, 0, 10);
  v1::CreatePartitionsRequest request;
  request.set_topic("t");
  request.set_partitions(2);
  Do(core.CreatePartitions(request, now));
  Commit();
  EXPECT_GT(P(topic_, 1).leader_epoch, LeaderEpoch(kRecoveryEpochStep));
  EXPECT_EQ(P(topic_, 1).first_epoch, P(topic_, 1).leader_epoch);
}

TEST_F(RecoveryTest, TwoRecoveriesFromOneSourceUseDifferentProducerIds) {
  Recover();
  const MetadataImage& source = core.committed();
  const auto next_id = [&](uint64_t quorum) {
    return RecoverMetadata(source, QuorumId::FromRandom(6, quorum), source.position(), now.wall)
        ->next_producer_id.value();
  };
  EXPECT_GT(std::min(next_id(1), next_id(2)), source.next_producer_id().value() + 1'000'000'000);
  EXPECT_GT(std::abs(next_id(1) - next_id(2)), 1'000'000'000);
}

}  // namespace
}  // namespace conclave::controller
