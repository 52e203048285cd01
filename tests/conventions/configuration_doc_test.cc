// docs/configuration.md must contain the same descriptions of the settings as the program.
#include <gtest/gtest.h>

#include <fstream>
#include <iostream>
#include <sstream>
#include <string>

#include "common/data/config/broker_config.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/config/controller_config.h"
#include "common/data/config/group_config.h"
#include "common/data/config/setting.h"
#include "common/data/config/topic_config.h"

namespace conclave {
namespace {

std::string SettingsTable(const SettingsSchema& schema) {
  std::string table = "| key | allowed | default | |\n| --- | --- | --- | --- |\n";
  for (const SettingDefinition& d : schema.definitions()) {
    const std::string value = d.required              ? "(required)"
                              : d.default_value == "" ? "none"
                              : d.default_value       ? "`" + *d.default_value + "`"
                                                      : d.default_rule;
    const bool is_live = d.scope == SettingScope::kBrokers ||
                         d.scope == SettingScope::kControllers ||
                         d.scope == SettingScope::kAllNodes;
    table += "| `" + d.key + (is_live ? "` (live) | " : "` | ") + AllowedValues(d) + " | " + value +
             " | " + d.documentation + " |\n";
  }
  return table;
}

TEST(ConfigurationDocTest, DocumentsEverySettingCorrectly) {
  std::ifstream file("docs/configuration.md");
  std::stringstream text;
  text << file.rdbuf();
  ASSERT_FALSE(text.str().empty());
  for (const SettingsSchema* schema :
       {&ControllerSettings(), &BrokerSettings(), &TopicSettings(), &GroupSettings()}) {
    const std::string table = SettingsTable(*schema);
    EXPECT_NE(text.str().find(table), std::string::npos)
        << "docs/configuration.md lacks this table of the settings of a " << schema->scope()
        << ":\n\n"
        << table;
  }
  for (const SettingDefinition& definition : ClusterSettings().definitions())
    EXPECT_NE(text.str().find("`" + definition.key + "`"), std::string::npos) << definition.key;
}

}  // namespace
}  // namespace conclave
