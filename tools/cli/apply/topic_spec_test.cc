#include "tools/cli/apply/topic_spec.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

absl::StatusOr<TopicSpec> SpecOf(const std::string& text) {
  return TopicSpec::FromTable(FileTable::Parse(text, "f").value().Tables("topic").value().at(0));
}

TEST(TopicSpecTest, RefusesMistakes) {
  for (const auto& [lines, error] : std::vector<std::pair<std::string, std::string>>{
           {"partitions = 1", "has no name"},
           {"name = '__consumer_offsets'", "the cluster manages"},
           {"name = 't'\nconfig.retention.ms = 7", "Add a unit"},
           {"name = 't'\nconfig.retension.ms = '7d'", "retention.ms"},
           {"name = 't'\nconfig.leader.replication.throttled.replicas = '*'", "reassignment"}}) {
    EXPECT_THAT(std::string(SpecOf("[[topic]]\n" + lines).status().message()),
                ::testing::HasSubstr(error));
  }
}

TEST(TopicSpecTest, ADescriptionHasOnlyOwnSettingsAndRemainingReplicas) {
  v1::TopicDescription topic;
  topic.set_name("t");
  v1::PartitionDescription& moving = *topic.add_partitions();
  for (int i = 0; i < 3; ++i) moving.add_replicas();
  moving.add_removing(1);
  for (const auto& [key, origin] :
       {std::pair("retention.ms", v1::CONFIG_ORIGIN_TOPIC),
        std::pair("flush.ms", v1::CONFIG_ORIGIN_DEFAULT),
        std::pair("leader.replication.throttled.replicas", v1::CONFIG_ORIGIN_TOPIC)}) {
    v1::ConfigEntry& entry = *topic.add_configs();
    entry.set_key(key);
    entry.set_value("500");
    entry.set_origin(origin);
  }
  const TopicSpec spec = SpecOf(TopicSpec::FromDescription(topic).value().ToToml()).value();
  EXPECT_EQ(spec.partitions, 1);
  EXPECT_EQ(spec.replicas, 2);
  EXPECT_EQ(spec.config, (SettingValues{{"retention.ms", "500"}}));

  topic.add_partitions()->add_replicas();
  EXPECT_EQ(TopicSpec::FromDescription(topic)->replicas, std::nullopt);
  topic.mutable_configs_error()->set_code(v1::TOPIC_AUTHORIZATION_FAILED);
  EXPECT_FALSE(TopicSpec::FromDescription(topic).ok());
}

}  // namespace
}  // namespace conclave::tools
