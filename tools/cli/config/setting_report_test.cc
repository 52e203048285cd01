#include "tools/cli/config/setting_report.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

using ::testing::ElementsAre;

v1::DescribeSettingsResponse ThreeBrokers() {
  v1::DescribeSettingsResponse response;
  v1::SettingDescription& setting = *response.add_settings();
  setting.set_key("lag");
  setting.set_unit("ms");
  setting.set_scope(v1::SETTING_SCOPE_BROKERS);
  for (const int id : {1, 2}) {
    v1::SettingValue& value = *setting.add_values();
    value.set_value(id == 1 ? "60000" : "10000");
    value.set_origin(id == 1 ? v1::CONFIG_ORIGIN_BROKER_FILE : v1::CONFIG_ORIGIN_DEFAULT);
    value.add_broker_ids(id);
  }
  setting.mutable_values(1)->add_broker_ids(3);
  return response;
}

TEST(SettingReportTest, NamesTheNodesIfTheirValuesDiffer) {
  SettingReport report(ThreeBrokers());
  EXPECT_THAT(report.Rows(),
              ElementsAre(ElementsAre("lag", "1m", "file", "broker 1", "no"),
                          ElementsAre("lag", "10s", "default", "brokers 2,3", "no")));
  report.KeepChanged();
  EXPECT_THAT(report.Rows(), ElementsAre(ElementsAre("lag", "1m", "file", "broker 1", "no")));
}

TEST(SettingReportTest, NoticesAnUnknownBroker) {
  EXPECT_TRUE(SettingReport(ThreeBrokers()).KeepBroker(3));
  EXPECT_FALSE(SettingReport(ThreeBrokers()).KeepBroker(4));
}

}  // namespace
}  // namespace conclave::tools
