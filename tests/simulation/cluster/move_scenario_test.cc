// Replicas that are moved to other brokers (KIP-455) in simulated clusters.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include "common/data/metadata/partition.h"
#include "conclave/v1/admin.pb.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

class MoveScenario : public Scenario {
 protected:
  MoveScenario() : Scenario(/*brokers=*/6) {}

  std::vector<int> Holders() {
    std::vector<int> holders;
    for (const PartitionReplica& replica : cluster_.StateOf("t", 0)->replicas) {
      holders.push_back(replica.broker.value());
    }
    return holders;
  }
  std::vector<int> OthersThan(const std::vector<int>& brokers) {
    std::vector<int> others;
    for (int node = kFirstBroker; node < plane().nodes(); ++node) {
      if (std::count(brokers.begin(), brokers.end(), node) == 0) others.push_back(node);
    }
    return others;
  }
  std::string MoveTo(const std::vector<int>& brokers) {
    v1::ReassignPartitionsRequest request;
    request.set_topic("t");
    for (const int broker : brokers) request.add_brokers(broker);
    return cluster_.Reassign(request);
  }
  bool IsMoving() {
    const Partition* state = cluster_.StateOf("t", 0);
    return state == nullptr || state->IsReassigned();
  }
  bool LosesLog(int broker) {
    return cluster_.RunUntil(Duration::Seconds(5), [&] { return !HasLog(broker); });
  }
  bool HasLog(int broker) {
    return plane().FindReplica(broker, cluster_.IdOf("t", 0)) != nullptr ||
           *plane().DiskOf(broker).Exists("data/t-0");
  }
  // Sends records to the current leader until `done` returns true. Returns false if that does not
  // happen.
  bool SendUntil(const std::function<bool()>& done) {
    const MonotonicTime end = cluster_.scheduler().now() + Duration::Seconds(60);
    while (cluster_.scheduler().now() < end && cluster_.violation().empty()) {
      if (done()) return true;
      const int leader = cluster_.LeaderOf("t", 0);
      if (leader >= 0) SendAndWait(leader, "value" + std::to_string(sent_++));
      cluster_.RunFor(Duration::Milliseconds(1));
    }
    return false;
  }

  int sent_ = 0;
};

TEST_P(MoveScenario, AllReplicasMoveToOtherBrokersWhileRecordsAreWritten) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  ASSERT_TRUE(SendUntil([this] { return sent_ == 100; }));
  const std::vector<int> before = Holders();
  const std::vector<int> after = OthersThan(before);
  ASSERT_EQ(MoveTo(after), "");
  ASSERT_TRUE(SendUntil([this] { return !IsMoving(); })) << cluster_.DescribeReplicas("t", 0);
  EXPECT_EQ(Holders(), after);
  EXPECT_EQ(cluster_.StateOf("t", 0)->leader, BrokerId(after.front()));
  const size_t acknowledged = acknowledged_.size();
  ASSERT_TRUE(SendUntil([&] { return acknowledged_.size() >= acknowledged + 10; }));
  ExpectWholeAndNothingLost();
  for (const int broker : before) EXPECT_TRUE(LosesLog(broker)) << broker;
}

// The old replicas must keep serving until the move is finished.
TEST_P(MoveScenario, ABrokerThatIsDownDelaysOnlyItsOwnMove) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const std::vector<int> before = Holders();
  const std::vector<int> after = OthersThan(before);
  plane().Pause(after.back());
  ASSERT_EQ(MoveTo(after), "");
  plane().Crash(after.back());
  ASSERT_TRUE(SendUntil([this] { return acknowledged_.size() >= 200; }));
  cluster_.RunFor(Duration::Seconds(60));
  ASSERT_TRUE(IsMoving());
  for (const int broker : before) EXPECT_TRUE(HasLog(broker)) << broker;
  plane().Start(after.back());
  ASSERT_TRUE(SendUntil([this] { return !IsMoving(); })) << cluster_.DescribeReplicas("t", 0);
  EXPECT_EQ(Holders(), after);
  ExpectWholeAndNothingLost();
}

TEST_P(MoveScenario, AMoveIsCancelledByRequestingThePreviousReplicas) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const std::vector<int> before = Holders();
  const std::vector<int> after = OthersThan(before);
  plane().Pause(after.back());
  ASSERT_EQ(MoveTo(after), "");
  ASSERT_TRUE(SendUntil([this] { return acknowledged_.size() >= 50; }));
  ASSERT_TRUE(IsMoving());
  ASSERT_EQ(MoveTo(before), "");
  ASSERT_TRUE(SendUntil([this] { return !IsMoving(); })) << cluster_.DescribeReplicas("t", 0);
  EXPECT_EQ(Holders(), before);
  plane().Resume(after.back());
  ExpectWholeAndNothingLost();
  for (const int broker : after) EXPECT_TRUE(LosesLog(broker)) << broker;
}

// Each time, the old log is deleted and copied again. What the broker had acknowledged for an
// earlier log must not count for the new one.
TEST_P(MoveScenario, AReplicaThatMovesAwayAndBackLosesNothing) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 2), "");
  const std::vector<int> home = Holders();
  const std::vector<int> away = {home.front(), OthersThan(home).front()};
  for (int i = 0; i < 6; ++i) {
    const size_t acknowledged = acknowledged_.size();
    ASSERT_TRUE(SendUntil([&] { return acknowledged_.size() >= acknowledged + 5; }));
    const std::vector<int>& to = i % 2 == 0 ? away : home;
    ASSERT_EQ(MoveTo(to), "");
    if (cluster_.random().Chance(0.5)) {
      ASSERT_TRUE(SendUntil([this] { return !IsMoving(); })) << cluster_.DescribeReplicas("t", 0);
      EXPECT_EQ(Holders(), to);
    }
  }
  ASSERT_TRUE(SendUntil([this] { return !IsMoving(); })) << cluster_.DescribeReplicas("t", 0);
  ExpectWholeAndNothingLost();
}

INSTANTIATE_TEST_SUITE_P(Seeds, MoveScenario, testing::Range(1, 11));

}  // namespace
}  // namespace conclave::cluster_sim
