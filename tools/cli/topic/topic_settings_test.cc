#include "tools/cli/topic/topic_settings.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(TopicSettingsTest, AddsSettingsUpToTheFirstEqualsSign) {
  v1::NewTopic topic;
  AddSettings({"retention.ms=5", "odd=a=b", "empty="}, *topic.mutable_configs());
  EXPECT_EQ(topic.configs().size(), 3u);
  EXPECT_EQ(topic.configs().at("retention.ms"), "5");
  EXPECT_EQ(topic.configs().at("odd"), "a=b");
  EXPECT_EQ(topic.configs().at("empty"), "");
}

TEST(TopicSettingsTest, JsonHasTheValueAndTheOrigin) {
  v1::TopicDescription topic;
  v1::ConfigEntry& entry = *topic.add_configs();
  entry.set_key("retention.ms");
  entry.set_value("5");
  entry.set_origin(v1::CONFIG_ORIGIN_TOPIC);
  EXPECT_EQ(SettingsToJson(topic).text(), R"({"retention.ms":{"value":"5","origin":"topic"}})");
}

TEST(TopicSettingsTest, ATinyLimitNeedsAUnit) {
  for (const char* wrong :
       {"retention.ms=7", "retention.ms=0", "retention.bytes=100", "delete.retention.ms=1"}) {
    EXPECT_NE(PlausibleSetting().check(wrong), "") << wrong;
  }
  for (const char* right :
       {"retention.ms=7ms", "retention.ms=-1", "delete.retention.ms=0", "min.insync.replicas=2"}) {
    EXPECT_EQ(PlausibleSetting().check(right), "") << right;
  }
}

TEST(TopicSettingsTest, WarnsOfSettingsWithoutEffectAndOfSeconds) {
  using Warnings = std::vector<std::string>;
  const std::vector<std::string> given = {"retention.ms=86400", "max.compaction.lag.ms=1h"};
  EXPECT_EQ(SettingWarnings(given, "compact"),
            Warnings{"retention.ms has no effect with cleanup.policy=compact"});
  EXPECT_EQ(SettingWarnings(given, "delete").size(), 2u);
  EXPECT_EQ(SettingWarnings({"retention.ms=1m"}, "compact,delete"), Warnings());
  // A year in seconds, and twelve hours in milliseconds.
  EXPECT_EQ(SettingWarnings({"retention.ms=31536000"}, "delete").size(), 1u);
  EXPECT_EQ(SettingWarnings({"retention.ms=43200000"}, "delete"), Warnings());
  EXPECT_EQ(SettingWarnings({"retention.bytes=1024"}, "delete").size(), 1u);
}

TEST(TopicSettingsTest, WarnsOfABatchSizeThatBrokersDoNotAccept) {
  EXPECT_EQ(SettingWarnings({"max.message.bytes=100MB"}, "delete").at(0),
            "max.message.bytes=100MB counts as 32MiB, because brokers accept no larger batch");
  EXPECT_EQ(SettingWarnings({"max.message.bytes=33554433"}, "delete").size(), 1u);
  EXPECT_TRUE(SettingWarnings({"max.message.bytes=32MiB"}, "delete").empty());
}

}  // namespace
}  // namespace conclave::tools
