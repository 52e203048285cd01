#include "tests/simulation/operator/setting_values.h"

#include <gtest/gtest.h>

#include <set>

#include "common/data/config/cluster_settings.h"
#include "common/data/config/group_config.h"
#include "common/data/config/topic_config.h"

namespace conclave::operator_sim {
namespace {

TEST(SettingValuesTest, EachLiveSettingIsDrawnWithValidValues) {
  Random random(1);
  for (const SettingsSchema* schema : {&TopicSettings(), &GroupSettings(), &ClusterSettings()}) {
    std::set<std::string> drawn;
    for (int i = 0; i < 10'000; ++i) drawn.insert(DrawSetting(*schema, random).key);
    for (const SettingDefinition& setting : schema->definitions()) {
      EXPECT_TRUE(drawn.contains(setting.key)) << setting.key;
      EXPECT_FALSE(ValuesToTry(setting).empty()) << "add " << setting.key << " to ChosenValues()";
      for (const std::string& value : ValuesToTry(setting))
        EXPECT_EQ(CheckSetting(setting, value).status(), absl::OkStatus());
    }
  }
}

}  // namespace
}  // namespace conclave::operator_sim
