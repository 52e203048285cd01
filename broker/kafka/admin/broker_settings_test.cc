#include "broker/kafka/admin/broker_settings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace conclave::kafka {
namespace {

TEST(KafkaBrokerSettingsTest, ShowsEachValueWithItsSource) {
  v1::DescribeBrokerResponse broker;
  (*broker.mutable_cluster_settings())["num.partitions"] = "3";
  (*broker.mutable_own_settings())["num.partitions"] = "4";
  const auto settings = DescribeBrokerSettings(broker, 1);
  ASSERT_EQ(std::ranges::count(settings, "num.partitions", &DescribedSetting::key), 1);
  const auto found = std::ranges::find(settings, "num.partitions", &DescribedSetting::key);
  EXPECT_EQ(found->source, ConfigSource::kDynamicBroker);
  EXPECT_EQ(found->synonyms.at(1).source, ConfigSource::kCluster);
  EXPECT_FALSE(found->is_read_only);
  EXPECT_TRUE(std::ranges::find(settings, "rack", &DescribedSetting::key)->is_read_only);
  EXPECT_EQ(DescribeClusterSettings(broker).at(0).value, "3");
}

TEST(KafkaBrokerSettingsTest, ARatioHasTheTextThatJavaWrites) {
  for (const auto& [stored, shown] : SettingMap{{"0", "0.0"},
                                                {"1", "1.0"},
                                                {"0.001", "0.001"},
                                                {"1e-04", "1.0E-4"},
                                                {"0.00025", "2.5E-4"},
                                                {"0.1234567", "0.1234567"}}) {
    const auto settings = DescribeTopicSettings({{"min.cleanable.dirty.ratio", stored}}, {}, 1);
    EXPECT_EQ(
        std::ranges::find(settings, "min.cleanable.dirty.ratio", &DescribedSetting::key)->value,
        shown);
  }
}

}  // namespace
}  // namespace conclave::kafka
