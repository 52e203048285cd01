#include "common/data/config/definitions.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/data/feature/release.h"

namespace conclave {
namespace {

SettingDefinition Define(std::string key, SettingType type, std::string documentation) {
  SettingDefinition definition;
  definition.key = std::move(key);
  definition.type = type;
  definition.documentation = std::move(documentation);
  definition.scope = SettingScope::kFile;
  return definition;
}

}  // namespace

SettingDefinition RequiredId(std::string key, std::string documentation) {
  auto definition = Define(std::move(key), SettingType::kInteger, std::move(documentation));
  definition.required = true;
  definition.min = 0;
  definition.max = INT32_MAX;
  return definition;
}

SettingDefinition RequiredPath(std::string key, std::string documentation) {
  auto definition = Define(std::move(key), SettingType::kPath, std::move(documentation));
  definition.required = true;
  return definition;
}

SettingDefinition OptionalPath(std::string key, std::string rule, std::string documentation) {
  auto definition = Define(std::move(key), SettingType::kPath, std::move(documentation));
  definition.default_rule = std::move(rule);
  return definition;
}

SettingDefinition OptionalPathList(std::string key, std::string rule, std::string documentation) {
  auto definition = OptionalPath(std::move(key), std::move(rule), std::move(documentation));
  definition.type = SettingType::kPathList;
  return definition;
}

SettingDefinition OptionalText(std::string key, std::string rule, std::string documentation) {
  auto definition = Define(std::move(key), SettingType::kText, std::move(documentation));
  definition.default_rule = std::move(rule);
  return definition;
}

SettingDefinition EndpointSetting(std::string key, std::string default_value,
                                  std::string documentation) {
  auto definition = Define(std::move(key), SettingType::kEndpoint, std::move(documentation));
  definition.default_value = std::move(default_value);
  return definition;
}

SettingDefinition OptionalEndpoint(std::string key, std::string rule, std::string documentation) {
  auto definition = Define(std::move(key), SettingType::kEndpoint, std::move(documentation));
  definition.default_rule = std::move(rule);
  return definition;
}

SettingDefinition OptionalEndpointList(std::string key, std::string rule,
                                       std::string documentation) {
  auto definition = Define(std::move(key), SettingType::kEndpointList, std::move(documentation));
  definition.default_rule = std::move(rule);
  return definition;
}

SettingDefinition RequiredEndpointList(std::string key, std::string documentation) {
  auto definition = Define(std::move(key), SettingType::kEndpointList, std::move(documentation));
  definition.required = true;
  return definition;
}

SettingDefinition MillisecondsSetting(std::string key, int64_t default_ms, int64_t min_ms,
                                      int64_t max_ms, std::string documentation) {
  auto definition = Define(std::move(key), SettingType::kInteger, std::move(documentation));
  definition.unit = "ms";
  definition.default_value = absl::StrCat(default_ms);
  definition.min = min_ms;
  definition.max = max_ms;
  return definition;
}

SettingDefinition IntegerSetting(std::string key, int64_t default_value, int64_t min, int64_t max,
                                 std::string documentation) {
  auto definition = Define(std::move(key), SettingType::kInteger, std::move(documentation));
  definition.default_value = absl::StrCat(default_value);
  definition.min = min;
  definition.max = max;
  return definition;
}

SettingDefinition BooleanSetting(std::string key, bool default_value, std::string documentation) {
  auto definition = Define(std::move(key), SettingType::kBoolean, std::move(documentation));
  definition.default_value = default_value ? "true" : "false";
  return definition;
}

SettingDefinition MinutesSetting(std::string key, int64_t default_value, int64_t min, int64_t max,
                                 std::string documentation) {
  auto definition =
      IntegerSetting(std::move(key), default_value, min, max, std::move(documentation));
  definition.unit = "minutes";
  return definition;
}

SettingDefinition BytesSetting(std::string key, int64_t default_value, int64_t min, int64_t max,
                               std::string documentation) {
  auto definition =
      IntegerSetting(std::move(key), default_value, min, max, std::move(documentation));
  definition.unit = "bytes";
  return definition;
}

SettingDefinition Live(SettingScope scope, SettingDefinition definition) {
  definition.scope = scope;
  definition.level = std::max(definition.level, kSettingsLevel);
  return definition;
}

SettingDefinition LogLevelSetting() {
  auto definition = Define("log.level", SettingType::kChoice,
                           "The least severe messages that the node writes to its log.");
  definition.choices = {"debug", "info", "warning", "error"};
  definition.default_value = "info";
  return Live(SettingScope::kAllNodes, std::move(definition));
}

absl::Status CheckAdvertised(const Endpoint& listener, const std::optional<Endpoint>& advertised,
                             const std::string& key, const std::string& advertised_key) {
  if (advertised && advertised->port == 0) {
    return MakeError(v1::INVALID_CONFIG, advertised_key, " ", ToString(*advertised),
                     " has port 0, and clients cannot connect to port 0; set the "
                     "port, or remove the setting to advertise the listener");
  }
  if (!IsWildcard(advertised.value_or(listener))) return absl::OkStatus();
  return MakeError(v1::INVALID_CONFIG, advertised ? advertised_key : key, " ",
                   ToString(advertised.value_or(listener)),
                   " means every address of this machine, so clients on other machines cannot "
                   "connect to it; set ",
                   advertised_key, " to a host:port that they can reach");
}

}  // namespace conclave
