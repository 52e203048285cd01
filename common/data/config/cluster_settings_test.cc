#include "common/data/config/cluster_settings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/data/config/broker_config.h"
#include "common/data/config/controller_config.h"
#include "common/data/config/group_config.h"
#include "common/data/config/topic_defaults.h"

namespace conclave {
namespace {

using ::testing::HasSubstr;

std::string RefusalOf(const SettingsSchema& schema, const char* key, const char* value) {
  return std::string(schema.Check(key, value).status().message());
}

TEST(ClusterSettingsTest, ANameInTheWrongPlaceGetsTheRightCommand) {
  EXPECT_THAT(RefusalOf(BrokerSettings(), "message.max.bytes", "5000"),
              HasSubstr("'conclave config set message.max.bytes=5000'"));
  EXPECT_THAT(RefusalOf(ControllerSettings(), "log.retention.hours", "720"),
              HasSubstr("'conclave config set log.retention.ms=720h'"));
  EXPECT_THAT(RefusalOf(BrokerSettings(), "log.retention.hours", "-1"),
              HasSubstr("log.retention.ms=-1'"));
  EXPECT_THAT(RefusalOf(BrokerSettings(), "num.io.threads", "8"), HasSubstr("does not need"));
  EXPECT_THAT(RefusalOf(ClusterSettings(), "retention.ms", "1d"),
              HasSubstr("log.retention.ms=1d'"));
  EXPECT_THAT(RefusalOf(ClusterSettings(), "rack", "a"), HasSubstr("restart the node"));
}

TEST(ClusterSettingsTest, AFileMayHaveAShorterSessionThanTheCluster) {
  EXPECT_TRUE(ControllerSettings().Check("broker.session.timeout.ms", "100").ok());
  EXPECT_FALSE(ClusterSettings().Check("broker.session.timeout.ms", "100").ok());
}

TEST(ClusterSettingsTest, ALiveSettingKeepsItsOwnFeatureLevel) {
  EXPECT_EQ(ClusterSettings().Find("num.partitions")->level, 4);
  EXPECT_EQ(ClusterSettings().Find("group.consumer.heartbeat.interval.ms")->level, 6);
}

TEST(ClusterSettingsTest, TheBrokerWinsOverTheClusterAndThatOverTheFile) {
  const char* key = "num.partitions";
  std::vector<std::string> values;
  for (const auto& each :
       ValuesOf(*ClusterSettings().Find(key), {{{key, "4"}}, {{key, "3"}}, {{key, "2"}}}))
    values.push_back(*each.value);
  EXPECT_THAT(values, testing::ElementsAre("4", "3", "2", "1"));
}

TEST(ClusterSettingsTest, OnlyValidStoredValuesReplaceThoseOfTheFile) {
  BrokerConfig file;
  file.default_partitions = 7;
  file.free_bytes_min = 9;
  const BrokerConfig live = WithLiveSettings(file, {{"offsets.retention.minutes", "2"},
                                                    {"num.partitions", "many"},
                                                    {"rack", "a"},
                                                    {"unknown", "1"}});
  EXPECT_EQ(live.offsets_retention, Duration::Seconds(120));
  EXPECT_EQ(live.default_partitions, 7);
  EXPECT_EQ(live.free_bytes_min, 9u);
  EXPECT_EQ(live.rack, "");
}

TEST(ClusterSettingsTest, TheGraceNeverExceedsTheSession) {
  ControllerConfig file;
  file.broker_session_grace = Duration::Seconds(5);
  EXPECT_EQ(WithLiveSettings(file, {{"broker.session.timeout.ms", "3000"}}).broker_session_grace,
            Duration::Seconds(3));
}

TEST(ClusterSettingsTest, DefaultsHaveTheKeysOfTopics) {
  EXPECT_EQ(TopicDefaultsOf({{"log.roll.ms", "5"}, {"num.partitions", "2"}}),
            (SettingMap{{"segment.ms", "5"}}));
  EXPECT_EQ(SessionTimeoutOfGroup({{"consumer.session.timeout.ms", "7000"}}), Duration::Seconds(7));
  EXPECT_EQ(DescribeChanges({{"a", "1"}, {"b", "1"}}, {{"b", "2"}}), "b=2, a is unset");
}

}  // namespace
}  // namespace conclave
