#include "tools/cli/apply/setting_difference.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/data/config/topic_config.h"
#include "tools/cli/apply/file_table.h"

namespace conclave::tools {
namespace {

TEST(SettingDifferenceTest, SetsChangedValuesAndUnsetsMissingOnes) {
  const auto difference = SettingDifference::Between(
      TopicSettings(), {{"flush.ms", "5"}, {"retention.ms", "-1"}, {"segment.bytes", "2048"}},
      {{"flush.ms", "5"}, {"retention.ms", "86400000"}});
  EXPECT_EQ(difference.set, (SettingValues{{"retention.ms", "86400000"}}));
  EXPECT_THAT(difference.unset, ::testing::ElementsAre("segment.bytes"));
  EXPECT_THAT(difference.lines,
              ::testing::ElementsAre("retention.ms: -1 -> 1d", "segment.bytes: 2KiB -> (default)"));
}

TEST(SettingDifferenceTest, EveryDefaultCanBeWrittenAndReadAgain) {
  SettingValues values;
  for (const EffectiveSetting& setting : DescribeTopicConfig({}, 3, /*with_all_of_kafka=*/true)) {
    values[setting.definition->key] = setting.value;
  }
  const auto file = FileTable::Parse("[c]\n" + SettingsToToml(TopicSettings(), values), "f");
  EXPECT_EQ(CheckTopicConfigs(file.value().FlatTable("c").value()).value(), values);
}

}  // namespace
}  // namespace conclave::tools
