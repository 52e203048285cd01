#ifndef CONCLAVE_COMMON_DATA_CONFIG_DEFINITIONS_H_
#define CONCLAVE_COMMON_DATA_CONFIG_DEFINITIONS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "common/data/config/setting.h"

// Helpers that define the settings of a server. Changing a setting requires a restart, unless its
// definition is wrapped in Live().
namespace conclave {

SettingDefinition RequiredId(std::string key, std::string documentation);
SettingDefinition RequiredPath(std::string key, std::string documentation);
SettingDefinition OptionalPath(std::string key, std::string rule, std::string documentation);
SettingDefinition OptionalPathList(std::string key, std::string rule, std::string documentation);
SettingDefinition OptionalText(std::string key, std::string rule, std::string documentation);
SettingDefinition EndpointSetting(std::string key, std::string default_value,
                                  std::string documentation);
// Defines an endpoint without a fixed default. `rule` describes the value that applies if the
// setting is not given, for the documentation.
SettingDefinition OptionalEndpoint(std::string key, std::string rule, std::string documentation);
SettingDefinition OptionalEndpointList(std::string key, std::string rule,
                                       std::string documentation);
SettingDefinition RequiredEndpointList(std::string key, std::string documentation);
SettingDefinition MillisecondsSetting(std::string key, int64_t default_ms, int64_t min_ms,
                                      int64_t max_ms, std::string documentation);

SettingDefinition BooleanSetting(std::string key, bool default_value, std::string documentation);
SettingDefinition MinutesSetting(std::string key, int64_t default_value, int64_t min, int64_t max,
                                 std::string documentation);
SettingDefinition BytesSetting(std::string key, int64_t default_value, int64_t min, int64_t max,
                               std::string documentation);
SettingDefinition IntegerSetting(std::string key, int64_t default_value, int64_t min, int64_t max,
                                 std::string documentation);

// Returns the definition of a setting that can change while the cluster runs.
SettingDefinition Live(SettingScope scope, SettingDefinition definition);
SettingDefinition LogLevelSetting();

// Checks the address that a node will advertise: `advertised` if it is set, otherwise `listener`.
// Returns INVALID_CONFIG if it is a wildcard address, or if `advertised` has port 0, because
// clients cannot connect then. `listener` may have port 0: the node advertises the port that the
// system chooses.
// `key` and `advertised_key` are the names of the two settings, for the error.
absl::Status CheckAdvertised(const Endpoint& listener, const std::optional<Endpoint>& advertised,
                             const std::string& key = "listener",
                             const std::string& advertised_key = "advertised.listener");

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_DEFINITIONS_H_
