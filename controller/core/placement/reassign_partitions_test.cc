#include "controller/core/placement/reassign_partitions.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "controller/core/core_harness.h"

namespace conclave::controller {
namespace {

class ReassignPartitionsTest : public ::testing::Test, protected CoreHarness {
 protected:
  void SetUp() override {
    for (int broker : {1, 2, 3, 4, 5}) Start(broker);
  }

  static v1::ReassignPartitionsRequest To(const std::vector<int>& brokers) {
    v1::ReassignPartitionsRequest request;
    request.set_topic("t");
    for (int broker : brokers) request.add_brokers(broker);
    return request;
  }
  static v1::ReassignPartitionsRequest Choose(int replicas, const std::vector<int>& without = {}) {
    v1::ReassignPartitionsRequest request;
    request.set_topic("t");
    request.set_replication_factor(replicas);
    for (int broker : without) request.add_without(broker);
    return request;
  }

  v1::ReassignPartitionsResponse Reassign(const v1::ReassignPartitionsRequest& request) {
    auto response = Do(core.ReassignPartitions(request, now));
    Commit();
    return response;
  }
  v1::ErrorCode CodeOf(const v1::ReassignPartitionsRequest& request) {
    return ErrorCodeOf(core.ReassignPartitions(request, now).status());
  }

  // Proposes an ISR as the partition's leader.
  v1::PartitionAlterationResult SetIsr(TopicId topic, const std::vector<int>& isr, int index = 0,
                                       bool hand_over = false) {
    const Partition& partition = P(topic, index);
    v1::AlterPartitionRequest request;
    request.set_broker_id(partition.leader.value());
    request.set_broker_epoch(EpochOf(partition.leader.value()).value());
    v1::PartitionAlteration& proposal = *request.add_partitions();
    proposal.set_topic_id(topic.ToBytes());
    proposal.set_partition(index);
    proposal.set_leader_epoch(partition.leader_epoch.value());
    proposal.set_partition_epoch(partition.partition_epoch.value());
    proposal.set_hand_over(hand_over);
    for (int broker : isr) {
      v1::IsrMember& member = *proposal.add_new_isr();
      member.set_broker_id(broker);
      member.set_broker_epoch(EpochOf(broker).value());
    }
    auto result = Do(core.AlterPartition(request, now)).partitions(0);
    Commit();
    return result;
  }

  std::vector<int> Holders(TopicId topic, int index = 0) const {
    std::vector<int> brokers;
    for (const PartitionReplica& replica : P(topic, index).replicas) {
      brokers.push_back(replica.broker.value());
    }
    return brokers;
  }
  static std::vector<int> Numbers(const std::vector<BrokerId>& brokers) {
    std::vector<int> numbers;
    for (const BrokerId broker : brokers) numbers.push_back(broker.value());
    return numbers;
  }
};

using Brokers = std::vector<int>;

TEST_F(ReassignPartitionsTest, OldReplicasStayUntilAllTargetReplicasAreInSync) {
  const TopicId topic = Create("t", {{1, 2, 3}});
  const auto response = Reassign(To({4, 2, 5}));
  EXPECT_EQ(response.partitions(0).adding_size(), 2);
  EXPECT_EQ(response.partitions(0).removing_size(), 2);
  EXPECT_FALSE(response.partitions(0).done());
  EXPECT_EQ(Holders(topic), (Brokers{4, 2, 5, 1, 3}));
  EXPECT_EQ(Numbers(P(topic).adding), (Brokers{4, 5}));
  EXPECT_EQ(Numbers(P(topic).removing), (Brokers{1, 3}));
  EXPECT_EQ(Show(topic), "1/1 [2 1 3]") << "the leader stays the same but gets a new epoch";
  SetIsr(topic, {1, 2, 3, 4});
  EXPECT_TRUE(P(topic).IsReassigned());
  const auto last = SetIsr(topic, {1, 2, 3, 4, 5});
  EXPECT_EQ(last.error().code(), v1::NONE);
  EXPECT_EQ(last.leader(), 4);
  EXPECT_EQ(Holders(topic), (Brokers{4, 2, 5}));
  EXPECT_FALSE(P(topic).IsReassigned());
  EXPECT_EQ(Show(topic), "4/2 [4 2 5]");
}

TEST_F(ReassignPartitionsTest, AddedReplicasRaiseTheMinimumOnlyOnceTheyAreInSync) {
  const TopicId topic = Create("t", {{1}}, {{"min.insync.replicas", "2"}});
  Reassign(Choose(3));
  EXPECT_EQ(P(topic).replicas.size(), 3u);
  EXPECT_EQ(P(topic).ReplicasForMinIsr(), 1u);
  EXPECT_EQ(Holders(topic).front(), 1);
  Brokers all = Holders(topic);
  SetIsr(topic, {1, all[1]});
  EXPECT_EQ(P(topic).ReplicasForMinIsr(), 1u);
  SetIsr(topic, all);
  EXPECT_EQ(P(topic).ReplicasForMinIsr(), 3u);
  EXPECT_EQ(P(topic).leader, BrokerId(1));
}

TEST_F(ReassignPartitionsTest,
       ALowerReplicationFactorRemovesReplicasAtOnceStartingWithThoseOutOfSync) {
  const TopicId topic = Create("t", {{1, 2, 3}});
  SetIsr(topic, {1, 3});
  const auto fewer = Reassign(Choose(2)).partitions(0);
  EXPECT_TRUE(fewer.done());
  ASSERT_EQ(fewer.removing_size(), 1);
  EXPECT_EQ(fewer.removing(0), 2);
  EXPECT_EQ(Holders(topic), (Brokers{1, 3}));
  EXPECT_EQ(Show(topic), "1/1 [1 3]") << "a new epoch makes consumers leave the removed replica";
  Reassign(Choose(1));
  EXPECT_EQ(Holders(topic), Brokers{1});
}

TEST_F(ReassignPartitionsTest, ABrokerToLeaveIsReplacedByAnother) {
  const TopicId topic = Create("t", {{1, 2, 3}, {2, 3, 1}, {3, 1, 2}});
  Reassign(Choose(0, {1}));
  const size_t places[] = {0, 2, 1};
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(Numbers(P(topic, i).removing), Brokers{1});
    EXPECT_EQ(Numbers(P(topic, i).adding), Brokers{Holders(topic, i)[places[i]]});
  }
}

TEST_F(ReassignPartitionsTest, ARepeatedRequestChangesNothing) {
  const TopicId topic = Create("t", {{1, 2, 3}});
  const auto request = Choose(4, {2});
  Reassign(request);
  const Partition before = P(topic);
  EXPECT_TRUE(before.IsReassigned());
  Reassign(request);
  EXPECT_EQ(P(topic), before);
}

TEST_F(ReassignPartitionsTest, ACancelledReassignmentLeavesNoTraces) {
  const TopicId topic = Create("t", {{1, 2}});
  Reassign(To({3, 4}));
  Reassign(To({1, 2}));
  EXPECT_EQ(Holders(topic), (Brokers{1, 2}));
  EXPECT_FALSE(P(topic).IsReassigned());
  // Replicas that are already in sync have records that count, so they stay until the target
  // replicas are in sync.
  Reassign(To({3, 4}));
  SetIsr(topic, {1, 3});
  Reassign(To({1, 2}));
  EXPECT_EQ(Holders(topic), (Brokers{1, 2, 3}));
  EXPECT_EQ(P(topic).ReplicasForMinIsr(), 2u);
  SetIsr(topic, {1, 2, 3});
  EXPECT_EQ(Holders(topic), (Brokers{1, 2}));
  EXPECT_EQ(Numbers(P(topic).isr), (Brokers{1, 2}));
}

TEST_F(ReassignPartitionsTest, AReplicaBeingAddedIsElectedOnlyAsTheLastChoice) {
  const TopicId topic = Create("t", {{1, 2}}, {{"min.insync.replicas", "1"}});
  SetIsr(topic, {1});
  Reassign(To({3, 2}));
  Break(1);
  Wait(10'000);
  Tick();
  for (int broker : {2, 3}) Beat(broker);
  ASSERT_EQ(P(topic).leader, kNoBroker);
  v1::ElectLeadersRequest unclean;
  unclean.set_topic("t");
  unclean.set_type(v1::ELECTION_TYPE_UNCLEAN);
  Do(core.ElectLeaders(unclean, now));
  Commit();
  EXPECT_EQ(P(topic).leader, BrokerId(2)) << "broker 3 has no records yet";
}

TEST_F(ReassignPartitionsTest, AReplicaBeingAddedIsElectedUncleanlyOnlyByAnOperator) {
  const TopicId topic = Create("t", {{1}}, {{"unclean.leader.election.enable", "true"}});
  Reassign(To({2}));
  Break(1);
  Wait(10'000);
  Tick();
  Beat(2);
  EXPECT_EQ(P(topic).leader, kNoBroker) << "broker 2 may have no records yet";
  Start(1, 2);
  EXPECT_EQ(P(topic).leader, BrokerId(1));
  EXPECT_TRUE(P(topic).IsReassigned());
}

TEST_F(ReassignPartitionsTest, ALeaderThatIsBeingRemovedMayHandOverToATargetReplica) {
  const TopicId topic = Create("t", {{1, 2}}, {{"min.insync.replicas", "2"}});
  SetIsr(topic, {1});
  ASSERT_TRUE(P(topic).InElr(BrokerId(2)));
  Reassign(To({2}));
  ASSERT_EQ(Holders(topic), (Brokers{2, 1}));
  SetIsr(topic, {1}, 0, /*hand_over=*/true);
  EXPECT_EQ(Holders(topic), Brokers{2});
  EXPECT_EQ(Show(topic), "2/1 [2]");
}

TEST_F(ReassignPartitionsTest, NewPartitionsGetTheTargetNumberOfReplicas) {
  Create("t", {{1}});
  Reassign(Choose(3));
  v1::CreatePartitionsRequest more;
  more.set_topic("t");
  more.set_partitions(2);
  EXPECT_EQ(Do(core.CreatePartitions(more, now)).replication_factor(), 3);
}

TEST_F(ReassignPartitionsTest, InternalTopicsCanGetMoreReplicas) {
  v1::CreateTopicsRequest create;
  create.add_topics()->set_name("__consumer_offsets");
  create.mutable_topics(0)->set_partitions(2);
  create.mutable_topics(0)->set_replication_factor(1);
  Do(core.CreateTopics(create, Requester::kCluster, now));
  Commit();
  auto request = Choose(3);
  request.set_topic("__consumer_offsets");
  EXPECT_EQ(Reassign(request).partitions(1).adding_size(), 2);
}

TEST_F(ReassignPartitionsTest, AnInvalidRequestChangesNothing) {
  const TopicId topic = Create("t", {{1, 2}, {1, 2}});
  EXPECT_EQ(CodeOf(To({1, 9})), v1::INVALID_REPLICA_ASSIGNMENT);
  EXPECT_EQ(CodeOf(To({1, 1})), v1::INVALID_REPLICA_ASSIGNMENT);
  EXPECT_EQ(CodeOf(Choose(6)), v1::INVALID_REPLICATION_FACTOR);
  EXPECT_EQ(CodeOf(Choose(-1)), v1::INVALID_REPLICATION_FACTOR);
  EXPECT_EQ(CodeOf(Choose(2, {1, 2, 3, 4})), v1::INVALID_REPLICATION_FACTOR);
  EXPECT_EQ(CodeOf(Choose(0, {44})), v1::BROKER_ID_NOT_REGISTERED);
  auto both = To({1, 2});
  both.set_replication_factor(2);
  EXPECT_EQ(CodeOf(both), v1::INVALID_REQUEST);
  auto one = To({3, 4});
  one.add_partitions(2);
  EXPECT_EQ(CodeOf(one), v1::UNKNOWN_TOPIC_OR_PARTITION);
  one.set_topic("u");
  EXPECT_EQ(CodeOf(one), v1::UNKNOWN_TOPIC_OR_PARTITION);
  auto dry = To({3, 4});
  dry.set_validate_only(true);
  EXPECT_EQ(Reassign(dry).partitions(1).adding_size(), 2);
  EXPECT_EQ(Holders(topic), (Brokers{1, 2}));
}

}  // namespace
}  // namespace conclave::controller
