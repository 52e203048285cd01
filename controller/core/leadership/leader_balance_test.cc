#include "controller/core/leadership/leader_balance.h"

#include <gtest/gtest.h>

#include "controller/core/core_harness.h"

namespace conclave::controller {
namespace {

class LeaderBalanceTest : public ::testing::Test, protected CoreHarness {
 protected:
  void SetUp() override {
    for (int broker : {1, 2, 3}) Start(broker);
  }

  // Lets the given number of minutes pass. Only the brokers in `alive` send heartbeats.
  void Pass(int minutes, const std::vector<int>& alive = {1, 2, 3}) {
    for (int second = 0; second < minutes * 60; second += 5) {
      Wait(5'000);
      for (int broker : alive) Beat(broker);
      Tick();
    }
  }

  void Kill(int broker) {
    Break(broker);
    Wait(1'000);
    Tick();
  }

  // Proposes an ISR with the broker, as the leader does when the broker has caught up.
  void JoinIsr(TopicId topic, const std::vector<int>& isr) {
    const Partition& partition = P(topic);
    v1::AlterPartitionRequest request;
    request.set_broker_id(partition.leader.value());
    request.set_broker_epoch(EpochOf(partition.leader.value()).value());
    v1::PartitionAlteration& proposal = *request.add_partitions();
    proposal.set_topic_id(topic.ToBytes());
    proposal.set_leader_epoch(partition.leader_epoch.value());
    proposal.set_partition_epoch(partition.partition_epoch.value());
    for (int broker : isr) {
      v1::IsrMember& member = *proposal.add_new_isr();
      member.set_broker_id(broker);
      member.set_broker_epoch(EpochOf(broker).value());
    }
    EXPECT_FALSE(Do(core.AlterPartition(request, now)).partitions(0).has_error());
    Commit();
  }
};

TEST_F(LeaderBalanceTest, ABrokerThatIsBackForLongEnoughLeadsItsPreferredPartitionsAgain) {
  const TopicId topic = Create("t", {{1, 2, 3}});
  Pass(1);
  Kill(1);
  EXPECT_EQ(Show(topic), "2/1 [2 3]");
  Start(1, 2);
  JoinIsr(topic, {1, 2, 3});
  Pass(5);
  EXPECT_EQ(Show(topic), "2/1 [1 2 3]") << "the broker was not active at two successive checks";
  Pass(5);
  EXPECT_EQ(Show(topic), "1/2 [1 2 3]");
  Pass(10);
  EXPECT_EQ(Show(topic), "1/2 [1 2 3]");
}

TEST_F(LeaderBalanceTest, APreferredReplicaIsNotElectedBeforeItIsInSync) {
  const TopicId topic = Create("t", {{1, 2, 3}});
  Kill(1);
  Start(1, 2);
  Pass(15);
  EXPECT_EQ(Show(topic), "2/1 [2 3]");
  JoinIsr(topic, {1, 2, 3});
  Pass(5);
  EXPECT_EQ(Show(topic), "1/2 [1 2 3]");
}

TEST_F(LeaderBalanceTest, ANewControllerAlsoBalancesLeaders) {
  const TopicId topic = Create("t", {{1, 2, 3}});
  Kill(1);
  Start(1, 2);
  JoinIsr(topic, {1, 2, 3});
  core.Deactivate();
  EXPECT_EQ(core.NextDeadline(), MonotonicTime::Never());
  Activate();
  Pass(6);
  EXPECT_EQ(P(topic).leader, BrokerId(1));
}

TEST(LeaderBalance, AnIntervalOfZeroDisablesTheChecks) {
  LeaderBalance balance{Duration()};
  balance.Begin(MetadataImage(), MonotonicTime());
  EXPECT_EQ(balance.NextDeadline(), MonotonicTime::Never());
}

}  // namespace
}  // namespace conclave::controller
