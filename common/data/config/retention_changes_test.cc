#include "common/data/config/retention_changes.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

namespace conclave {
namespace {

using Configs = std::map<std::string, std::string>;

void ExpectNeeded(const Configs& current, Configs next, const Configs& expected) {
  EXPECT_EQ(SettingsToKeepRecords(current, next), expected);
  for (const auto& [key, value] : expected) next[key] = value;
  EXPECT_EQ(SettingsToKeepRecords(current, next), Configs());
}

TEST(RetentionChangesTest, AcceptsSettingsThatKeepAtLeastTheSameRecords) {
  ExpectNeeded({}, {{"segment.ms", "1"}, {"retention.ms", "-1"}}, {});
  ExpectNeeded({{"retention.bytes", "5"}}, {{"retention.bytes", "6"}}, {});
  ExpectNeeded({{"cleanup.policy", "compact,delete"}}, {}, {});
  ExpectNeeded({{"cleanup.policy", "compact"}}, {{"retention.ms", "-1"}}, {});
}

TEST(RetentionChangesTest, FindsLowerLimitsIncludingDefaults) {
  ExpectNeeded({{"retention.ms", "-1"}}, {}, {{"retention.ms", "-1"}});
  ExpectNeeded({}, {{"retention.ms", "1"}, {"retention.bytes", "1"}},
               {{"retention.ms", "604800000"}, {"retention.bytes", "-1"}});
}

TEST(RetentionChangesTest, RestoresThePolicyTogetherWithTheLimitsThatItEnables) {
  ExpectNeeded({{"retention.ms", "-1"}}, {{"cleanup.policy", "compact"}},
               {{"cleanup.policy", "delete"}, {"retention.ms", "-1"}});
  const Configs compacted{{"cleanup.policy", "compact"},
                          {"min.compaction.lag.ms", "5"},
                          {"delete.retention.ms", "99999999999"}};
  ExpectNeeded(compacted, {{"retention.ms", "1"}}, compacted);
}

TEST(RetentionChangesTest, WarnsOfLinksIfATopicLeavesTheBucket) {
  const std::string text = DescribeAddedDeletion(
      {{"remote.storage.enable", "true"}},
      {{"remote.storage.enable", "false"}, {"remote.log.delete.on.disable", "true"}});
  EXPECT_TRUE(text.ends_with(kLinksFollowDeletions)) << text;
}

TEST(RetentionChangesTest, DescribesWhatAChangeWouldDelete) {
  EXPECT_EQ(DescribeAddedDeletion({{"cleanup.policy", "compact"}}, {}),
            "The brokers would delete records that are older than 7d (retention.ms). This includes "
            "the latest record of a key");
  EXPECT_EQ(DescribeAddedDeletion({}, {{"cleanup.policy", "compact"}}),
            "The brokers would keep only the latest record of each key (cleanup.policy)");
  EXPECT_EQ(DescribeAddedDeletion({{"cleanup.policy", "compact"}}, {{"retention.ms", "-1"}}), "");
}

}  // namespace
}  // namespace conclave
