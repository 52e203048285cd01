#ifndef CONCLAVE_TOOLS_CLI_APPLY_SETTING_DIFFERENCE_H_
#define CONCLAVE_TOOLS_CLI_APPLY_SETTING_DIFFERENCE_H_

#include <map>
#include <string>
#include <vector>

#include "common/data/config/setting.h"

namespace conclave::tools {

// Settings by their keys, with values in canonical form.
using SettingValues = std::map<std::string, std::string>;

// The changes that turn one set of settings into another.
struct SettingDifference {
  static SettingDifference Between(const SettingsSchema& schema, const SettingValues& current,
                                   const SettingValues& wanted);

  // Returns the keys that are set or unset.
  std::vector<std::string> Keys() const;

  SettingValues set;
  std::vector<std::string> unset;
  // One line for each change, such as "retention.ms: 7d -> 30d". It is empty if nothing changes.
  std::vector<std::string> lines;
};

// Returns the category of data-loss risk of a topic setting, such as "retention". Settings in one
// category affect each other. Returns "" for a setting that cannot cause data loss.
std::string RiskOf(const std::string& topic_key);

// Returns one line of TOML for each setting. Durations and sizes have a unit.
std::string SettingsToToml(const SettingsSchema& schema, const SettingValues& values);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_SETTING_DIFFERENCE_H_
