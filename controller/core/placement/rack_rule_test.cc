#include "controller/core/placement/rack_rule.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/core/core_harness.h"

namespace conclave::controller {

namespace {

// Brokers 1 and 2 are in rack a, 3 and 4 in rack b, and 5 and 6 in rack c.
class RackRuleTest : public ::testing::Test, protected CoreHarness {
 protected:
  RackRuleTest() {
    for (int id = 1; id <= 6; ++id) {
      auto request = Registration(id);
      request.set_rack(std::string(1, static_cast<char>('a' + (id - 1) / 2)));
      Do(core.RegisterBroker(request, now));
      Commit();
      Open(id);
      Beat(id);
    }
  }
  void Fence(int id) {
    Break(id);
    Wait(1'000);
    Tick();
    ASSERT_TRUE(core.committed().FindBroker(BrokerId(id))->fenced);
  }
  void Reassign(int replicas, std::optional<int> without) {
    v1::ReassignPartitionsRequest request;
    request.set_topic("t");
    request.set_replication_factor(replicas);
    if (without) request.add_without(*without);
    Do(core.ReassignPartitions(request, now));
    Commit();
  }
  // Creates enough equal partitions that the load would favour a wrong rack.
  TopicId CreateOn(const std::vector<int>& brokers) {
    return Create("t", std::vector(12, brokers));
  }
};

TEST_F(RackRuleTest, HealthNamesPartitionsThatCouldUseAnotherRack) {
  Create("t", {{1, 3, 5}, {1, 2, 3}});
  Create("four", {{1, 2, 3, 5}});
  const v1::HealthFinding finding = FindRackProblems(core.committed()).at(0);
  ASSERT_EQ(finding.partitions_size(), 1);
  EXPECT_THAT(finding.partitions(0).partitions(), testing::ElementsAre(1));
  for (int id : {5, 6}) Fence(id);
  EXPECT_TRUE(FindRackProblems(core.committed()).empty());
}

TEST_F(RackRuleTest, TheReplacementOfTheFirstReplicaGoesToTheFreeRack) {
  CreateOn({1, 3, 5});
  Reassign(0, 1);
  EXPECT_TRUE(FindRackViolations(core.committed()).empty());
}

TEST_F(RackRuleTest, TheRackOfAReplicaOnAFencedBrokerCounts) {
  CreateOn({1, 3, 5});
  Fence(3);
  Reassign(0, 5);
  EXPECT_TRUE(FindRackViolations(core.committed()).empty());
}

TEST_F(RackRuleTest, FewerReplicasKeepAllRacks) {
  const TopicId topic = CreateOn({1, 2, 3, 5});
  Reassign(3, std::nullopt);
  EXPECT_EQ(P(topic).replicas.size(), 3u);
  EXPECT_TRUE(FindRackViolations(core.committed()).empty());
}

}  // namespace

}  // namespace conclave::controller
