#include "common/data/metadata/offsets_topic.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "common/base/error/error.h"
#include "common/data/config/topic_config.h"

namespace conclave {
namespace {

using Configs = std::map<std::string, std::string>;

const Configs kCreated = {{"retention.ms", "-1"}, {"segment.bytes", "104857600"}};

v1::ErrorCode CheckChange(const Configs& after, const Configs& before = kCreated,
                          const char* topic = kConsumerOffsetsTopic) {
  return ErrorCodeOf(CheckRequiredTopicConfigs(topic, before, after));
}

TEST(OffsetsTopicTest, SettingsThatLoseCommittedOffsetsAreRefused) {
  for (const Configs& bad :
       {Configs{{"retention.ms", "1000"}},
        Configs{{"retention.ms", "-1"}, {"retention.bytes", "1"}},
        Configs{{"retention.ms", "-1"}, {kUncleanLeaderElectionEnable, "true"}}}) {
    EXPECT_EQ(CheckChange(bad), v1::INVALID_CONFIG) << bad.rbegin()->first;
    EXPECT_EQ(CheckChange(bad, kCreated, "t"), v1::NONE) << bad.rbegin()->first;
  }
}

TEST(OffsetsTopicTest, ASettingThatProtectsThemCannotBeUnset) {
  const absl::Status status = CheckRequiredTopicConfigs(kConsumerOffsetsTopic, kCreated, {});
  EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_CONFIG);
  EXPECT_NE(status.message().find("must keep retention.ms=-1; with retention.ms=604800000, the "
                                  "default,"),
            std::string::npos)
      << status;
  EXPECT_EQ(CheckChange(kCreated, {{"retention.ms", "-1"}, {"retention.bytes", "-1"}}), v1::NONE)
      << "the default of retention.bytes is the required value";
}

TEST(OffsetsTopicTest, OtherSettingsMayChange) {
  EXPECT_EQ(CheckChange({{"retention.ms", "-1"}, {"segment.bytes", "1048576"}}), v1::NONE);
  EXPECT_EQ(CheckChange({{"retention.ms", "-1"}, {kMinInsyncReplicas, "1"}}), v1::NONE);
  // An earlier release accepted this retention. Changing another setting must still be possible.
  EXPECT_EQ(CheckChange({{"retention.ms", "5"}, {"segment.ms", "5"}}, {{"retention.ms", "5"}}),
            v1::NONE);
}

TEST(OffsetsTopicTest, InvalidValuesFromAnEarlierReleaseHaveNoEffect) {
  const TopicConfig config = ResolveTopicConfig(
      WithRequiredTopicConfigs(kConsumerOffsetsTopic,
                               {{"retention.ms", "5"}, {"retention.bytes", "5"}}),
      3);
  EXPECT_FALSE(config.retention_age);
  EXPECT_FALSE(config.retention_bytes);
  EXPECT_EQ(WithRequiredTopicConfigs("t", {{"retention.ms", "5"}}),
            (Configs{{"retention.ms", "5"}}));
}

TEST(OffsetsTopicTest, TheTopicIsCompactedEvenIfAnEarlierReleaseCreatedIt) {
  EXPECT_TRUE(
      ResolveTopicConfig(WithRequiredTopicConfigs(kConsumerOffsetsTopic, kCreated), 3).compaction);
  EXPECT_EQ(CheckChange({{"cleanup.policy", "delete"}}, {{"cleanup.policy", "compact"}}),
            v1::INVALID_CONFIG);
}

}  // namespace
}  // namespace conclave
