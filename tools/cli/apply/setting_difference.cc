#include "tools/cli/apply/setting_difference.h"

#include <cstdint>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/data/config/units.h"
#include "tools/cli/apply/file_table.h"

namespace conclave::tools {
namespace {

std::string ValueWithUnit(const SettingsSchema& schema, const std::string& key,
                          const std::string& value) {
  const SettingDefinition* definition = schema.Find(key);
  int64_t number = 0;
  if (definition == nullptr || !absl::SimpleAtoi(value, &number) || number < 0) return value;
  if (definition->unit == "ms") return DurationWithUnit(number);
  return definition->unit == "bytes" ? SizeWithUnit(number) : value;
}

bool NeedsQuotes(const std::string& value) {
  int64_t number = 0;
  if (absl::SimpleAtoi(value, &number)) return absl::StrCat(number) != value;
  return value != "true" && value != "false";
}

}  // namespace

SettingDifference SettingDifference::Between(const SettingsSchema& schema,
                                             const SettingValues& current,
                                             const SettingValues& wanted) {
  const auto shown = [&schema](const SettingValues& values, const std::string& key) {
    return values.contains(key) ? ValueWithUnit(schema, key, values.at(key)) : "(default)";
  };
  SettingDifference difference;
  const auto add_line = [&](const std::string& key) {
    difference.lines.push_back(
        absl::StrCat(key, ": ", shown(current, key), " -> ", shown(wanted, key)));
  };
  for (const auto& [key, value] : wanted) {
    if (current.contains(key) && current.at(key) == value) continue;
    difference.set[key] = value;
    add_line(key);
  }
  for (const auto& [key, value] : current) {
    if (wanted.contains(key)) continue;
    difference.unset.push_back(key);
    add_line(key);
  }
  return difference;
}

std::vector<std::string> SettingDifference::Keys() const {
  std::vector<std::string> keys = unset;
  for (const auto& [key, value] : set) keys.push_back(key);
  return keys;
}

std::string RiskOf(const std::string& topic_key) {
  for (const char* key : {"cleanup.policy", "retention.ms", "retention.bytes",
                          "delete.retention.ms", "min.compaction.lag.ms"}) {
    if (topic_key == key) return "retention";
  }
  for (const char* key : {"remote.storage.enable", "remote.log.delete.on.disable"}) {
    if (topic_key == key) return "tiering";
  }
  for (const char* key :
       {"unclean.leader.election.enable", "min.insync.replicas", "flush.policy"}) {
    if (topic_key == key) return key;
  }
  return "";
}

std::string SettingsToToml(const SettingsSchema& schema, const SettingValues& values) {
  std::string text;
  for (const auto& [key, value] : values) {
    const std::string shown = ValueWithUnit(schema, key, value);
    absl::StrAppend(&text, TomlString(key), " = ", NeedsQuotes(shown) ? TomlString(shown) : shown,
                    "\n");
  }
  return text;
}

}  // namespace conclave::tools
