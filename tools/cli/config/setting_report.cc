#include "tools/cli/config/setting_report.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/data/config/group_config.h"
#include "common/data/config/units.h"
#include "tools/cli/topic/topic_settings.h"

namespace conclave::tools {
namespace {

const char* ScopeName(v1::SettingScope scope) {
  switch (scope) {
    case v1::SETTING_SCOPE_UNSPECIFIED:
      return "group";
    case v1::SETTING_SCOPE_TOPICS:
      return "topics";
    case v1::SETTING_SCOPE_ALL_NODES:
      return "all nodes";
    case v1::SETTING_SCOPE_CONTROLLERS:
    case v1::SETTING_SCOPE_CONTROLLER_FILE:
      return "controllers";
    default:
      return "brokers";
  }
}

// `is_common` means that all nodes of the setting have this value.
std::string TargetOf(const v1::SettingDescription& setting, const v1::SettingValue& value,
                     bool is_common) {
  std::vector<std::string> parts;
  const auto add = [&parts](const char* role, const auto& ids) {
    if (!ids.empty())
      parts.push_back(absl::StrCat(role, ids.size() > 1 ? "s " : " ", absl::StrJoin(ids, ",")));
  };
  add("broker", value.broker_ids());
  add("controller", value.controller_ids());
  return is_common || parts.empty() ? ScopeName(setting.scope()) : absl::StrJoin(parts, ", ");
}

template <class Items>
Json ArrayOf(const Items& items) {
  Json array = Json::Array();
  for (const auto& item : items) array.Add(item);
  return array;
}

}  // namespace

SettingReport::SettingReport(const v1::DescribeSettingsResponse& response)
    : settings_(response.settings().begin(), response.settings().end()),
      silent_nodes_(response.silent_nodes().begin(), response.silent_nodes().end()) {}

SettingReport::SettingReport(const v1::DescribeGroupConfigsResponse& response) {
  for (const v1::ConfigEntry& entry : response.configs()) {
    v1::SettingDescription& setting = settings_.emplace_back();
    setting.set_key(entry.key());
    setting.set_default_value(entry.default_value());
    setting.set_documentation(entry.documentation());
    if (const SettingDefinition* definition = GroupSettings().Find(entry.key())) {
      setting.set_unit(definition->unit);
      setting.set_allowed_values(AllowedValues(*definition));
    }
    setting.add_values()->set_value(entry.value());
    setting.mutable_values(0)->set_origin(entry.origin());
  }
}

template <class Predicate>
void SettingReport::KeepValues(Predicate keeps) {
  for (v1::SettingDescription& setting : settings_) {
    auto& values = *setting.mutable_values();
    const int count = values.size();
    values.erase(
        std::remove_if(values.begin(), values.end(),
                       [&](const v1::SettingValue& value) { return !keeps(setting, value); }),
        values.end());
    if (values.size() < count) filtered_.insert(setting.key());
  }
  std::erase_if(settings_, [](const auto& setting) { return setting.values().empty(); });
}

void SettingReport::KeepKeys(const std::vector<std::string>& keys) {
  std::erase_if(settings_,
                [&](const auto& setting) { return std::ranges::count(keys, setting.key()) == 0; });
}

bool SettingReport::KeepBroker(int32_t id) {
  bool is_known = std::ranges::count(silent_nodes_, absl::StrCat("broker ", id)) > 0;
  KeepValues([&](const v1::SettingDescription& setting, const v1::SettingValue& value) {
    const bool has_broker = std::ranges::count(value.broker_ids(), id) > 0;
    is_known |= has_broker;
    return has_broker || setting.scope() == v1::SETTING_SCOPE_TOPICS;
  });
  return is_known;
}

void SettingReport::KeepChanged() {
  KeepValues([](const auto&, const v1::SettingValue& value) {
    return value.origin() != v1::CONFIG_ORIGIN_DEFAULT;
  });
}

std::vector<std::string> SettingReport::Headings() {
  return {"SETTING", "VALUE", "ORIGIN", "APPLIES TO", "CHANGE NEEDS RESTART"};
}

std::vector<std::vector<std::string>> SettingReport::Rows() const {
  std::vector<std::vector<std::string>> rows;
  for (const v1::SettingDescription& setting : settings_) {
    for (const v1::SettingValue& value : setting.values()) {
      const bool is_common = setting.values_size() == 1 && silent_nodes_.empty() &&
                             value.origin() != v1::CONFIG_ORIGIN_BROKER_DYNAMIC &&
                             !filtered_.contains(setting.key());
      rows.push_back({setting.key(),
                      value.has_value() ? SettingText(setting.unit(), value.value()) : "-",
                      OriginName(value.origin()), TargetOf(setting, value, is_common),
                      setting.needs_restart() ? "yes" : "no"});
    }
  }
  return rows;
}

std::string SettingReport::Explanations() const {
  std::string text;
  for (const v1::SettingDescription& setting : settings_) {
    absl::StrAppend(&text, "\n", setting.key(), ": ", setting.documentation(),
                    "\n  Allowed: ", setting.allowed_values(), "\n  Default: ",
                    setting.has_default_value()
                        ? SettingText(setting.unit(), setting.default_value())
                    : setting.default_rule().empty() ? "none"
                                                     : setting.default_rule(),
                    "\n");
  }
  return text;
}

Json SettingReport::ToJson() const {
  Json settings = Json::Array();
  for (const v1::SettingDescription& setting : settings_) {
    Json values = Json::Array();
    for (const v1::SettingValue& value : setting.values()) {
      values.Add({{"value", value.has_value() ? Json(value.value()) : Json()},
                  {"origin", OriginName(value.origin())},
                  {"brokers", ArrayOf(value.broker_ids())},
                  {"controllers", ArrayOf(value.controller_ids())}});
    }
    settings.Add({{"key", setting.key()},
                  {"applies_to", ScopeName(setting.scope())},
                  {"needs_restart", setting.needs_restart()},
                  {"default", setting.has_default_value() ? Json(setting.default_value()) : Json()},
                  {"values", values}});
  }
  return {{"settings", settings}, {"silent_nodes", ArrayOf(silent_nodes_)}};
}

}  // namespace conclave::tools
