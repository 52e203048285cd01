#include "common/data/config/units.h"

#include <gtest/gtest.h>

#include "common/data/config/broker_config.h"
#include "common/data/config/controller_config.h"
#include "common/data/config/setting.h"
#include "common/data/config/topic_config.h"

namespace conclave {
namespace {

TEST(UnitsTest, ParsesDurationsAndSizes) {
  EXPECT_EQ(ParseDuration("7d"), 604'800'000);
  EXPECT_EQ(ParseDuration("2m", 1000), 120);
  EXPECT_EQ(ParseSize("1GiB"), 1 << 30);
  EXPECT_EQ(ParseSize("5MB"), 5'000'000);
}

TEST(UnitsTest, RefusesWhatCouldBeMisunderstood) {
  for (const char* text : {"", "7", "d", "-1d", "1M", "1.5h", "1 h", "1GiB", "999999999999999d"}) {
    EXPECT_EQ(ParseDuration(text), std::nullopt) << text;
  }
  EXPECT_EQ(ParseDuration("1500ms", 1000), std::nullopt);
  for (const char* text : {"1G", "1m", "1Gb", "7d"}) EXPECT_EQ(ParseSize(text), std::nullopt);
}

TEST(UnitsTest, PrintsTheGreatestWholeUnit) {
  EXPECT_EQ(DurationWithUnit(604'800'000), "7d");
  EXPECT_EQ(DurationWithUnit(1500), "1500ms");
  EXPECT_EQ(DurationWithUnit(0), "0ms");
  EXPECT_EQ(SizeWithUnit(3 << 20), "3MiB");
  EXPECT_EQ(ParseSize("3 MiB"), 3 << 20);
  EXPECT_EQ(ParseSize("3 0MiB"), std::nullopt);
}

TEST(UnitsTest, SettingsAreStoredInTheirOwnUnit) {
  EXPECT_EQ(TopicSettings().Check("retention.ms", "7d").value(), "604800000");
  EXPECT_EQ(TopicSettings().Check("segment.bytes", "1GiB").value(), "1073741824");
  EXPECT_EQ(BrokerSettings().Check("offsets.retention.minutes", "1d").value(), "1440");
  EXPECT_FALSE(TopicSettings().Check("segment.bytes", "2GiB").ok());
  EXPECT_FALSE(TopicSettings().Check("retention.bytes", "7d").ok());
  EXPECT_FALSE(TopicSettings().Check("min.insync.replicas", "2s").ok());
}

TEST(UnitsTest, EveryDurationAndSizeHasAUnit) {
  for (const SettingsSchema* schema :
       {&TopicSettings(), &BrokerSettings(), &ControllerSettings()}) {
    for (const SettingDefinition& definition : schema->definitions()) {
      const std::string& key = definition.key;
      if (key.ends_with(".ms")) {
        EXPECT_EQ(definition.unit, "ms") << key;
      } else if (key.find("bytes") != std::string::npos || key.ends_with(".size")) {
        EXPECT_EQ(definition.unit, "bytes") << key;
      }
    }
  }
}

}  // namespace
}  // namespace conclave
