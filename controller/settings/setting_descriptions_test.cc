#include "controller/settings/setting_descriptions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "common/base/protobuf/printing.h"
#include "controller/core/core_harness.h"

namespace conclave::controller {
namespace {

TEST(SettingDescriptionsTest, DoesNotGuessTheFileOfASilentBroker) {
  CoreHarness harness(kSettingsLevel);
  BrokerAnswers brokers;
  for (int id = 1; id <= 3; ++id) harness.Start(id);
  for (const int id : {1, 2}) {
    v1::DescribeBrokerResponse answer;
    answer.set_broker_id(id);
    v1::BrokerSetting& setting = *answer.add_settings();
    setting.set_key("num.partitions");
    setting.set_value(id == 1 ? "5" : "1");
    setting.set_is_given(id == 1);
    brokers.emplace(BrokerId(id), answer);
  }
  const auto response = DescribeSettings(harness.core.committed(), {}, brokers, {});
  EXPECT_THAT(response.silent_nodes(), testing::ElementsAre("broker 3"));
  const auto setting =
      std::ranges::find(response.settings(), "num.partitions", &v1::SettingDescription::key);
  ASSERT_EQ(setting->values_size(), 2);
  EXPECT_EQ(MessageAsText(setting->values(0)),
            "value: \"5\" origin: CONFIG_ORIGIN_BROKER_FILE broker_ids: 1");
  EXPECT_EQ(MessageAsText(setting->values(1)),
            "value: \"1\" origin: CONFIG_ORIGIN_DEFAULT broker_ids: 2");
}

}  // namespace
}  // namespace conclave::controller
