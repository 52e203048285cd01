#include "tools/cli/apply/topic_planner.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(TopicPlannerTest, AddsPartitionsBeforeItChangesReplicasAndNeverRemovesPartitions) {
  v1::TopicDescription topic;
  topic.set_name("t");
  for (int i = 0; i < 2; ++i) topic.add_partitions()->add_replicas();
  Plan plan;
  TopicPlanner planner({}, nullptr, plan);
  ASSERT_TRUE(planner.Alter(topic, {"t", std::nullopt, std::nullopt, {}}).ok());
  EXPECT_TRUE(plan.changes().empty());

  ASSERT_TRUE(planner.Alter(topic, {"t", 3, 2, {}}).ok());
  ASSERT_EQ(plan.changes().size(), 2);
  EXPECT_EQ(plan.changes()[0].details[0], "partitions: 2 -> 3");
  EXPECT_EQ(plan.changes()[1].details[0], "replicas: 1 -> 2");
  EXPECT_TRUE(plan.Errors().empty());

  ASSERT_TRUE(planner.Alter(topic, {"t", 1, 1, {}}).ok());
  EXPECT_EQ(plan.Errors().size(), 1);
}

TEST(TopicPlannerTest, CreatesEachOfManyTopicsOnce) {
  std::vector<TopicSpec> topics;
  for (int i = 0; i < 120; ++i)
    topics.push_back({std::to_string(i), i % 70 == 0 ? 5000 : 1, 1, {}});
  Plan plan;
  TopicPlanner({}, nullptr, plan).Create(topics);
  ASSERT_EQ(plan.changes().size(), topics.size());
  for (size_t i = 0; i < topics.size(); ++i) EXPECT_EQ(plan.changes()[i].name, topics[i].name);
}

TEST(TopicPlannerTest, ANewTopicIsCheckedWithTheDefaultsOfTheFile) {
  Plan plan;
  plan.new_settings() = {{"default.replication.factor", "5"}, {"num.partitions", "7"}};
  TopicPlanner({}, nullptr, plan).Create({{"a", std::nullopt, std::nullopt, {}}, {"b", 1, 2, {}}});
  ASSERT_EQ(plan.changes().size(), 2);
  EXPECT_EQ(plan.changes()[0].details, (std::vector<std::string>{"partitions: 7", "replicas: 5"}));
  EXPECT_EQ(plan.changes()[1].details, (std::vector<std::string>{"partitions: 1", "replicas: 2"}));
}

TEST(TopicPlannerTest, RefusesToDeleteATopicThatTheDefaultOfTheFileProtects) {
  v1::TopicDescription topic;
  v1::ConfigEntry& protection = *topic.add_configs();
  protection.set_key("deletion.protection");
  protection.set_value("false");
  protection.set_origin(v1::CONFIG_ORIGIN_TOPIC);
  Plan plan;
  plan.new_settings() = {{"topic.deletion.protection", "true"}};
  TopicPlanner planner({}, nullptr, plan);
  planner.Delete(topic);
  EXPECT_TRUE(plan.Errors().empty());

  protection.set_origin(v1::CONFIG_ORIGIN_DEFAULT);
  planner.Delete(topic);
  EXPECT_EQ(plan.Errors().size(), 1);
}

}  // namespace
}  // namespace conclave::tools
