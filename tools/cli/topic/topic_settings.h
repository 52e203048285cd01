#ifndef CONCLAVE_TOOLS_CLI_TOPIC_TOPIC_SETTINGS_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_TOPIC_SETTINGS_H_

#include <google/protobuf/map.h>

#include <string>
#include <vector>

#include "conclave/v1/admin.pb.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/json.h"

namespace conclave::tools {

// Adds settings from the command line, which KeyValue() has checked, to a request.
void AddSettings(const std::vector<std::string>& given,
                 google::protobuf::Map<std::string, std::string>& configs);

// Returns a check for "key=value" that refuses a very small plain number for a setting that deletes
// records. In retention.ms=7 the unit is probably missing; retention.ms=7ms is accepted.
ValueCheck PlausibleSetting();

// Returns warnings about the settings `given` on the command line: those that have no effect with
// this cleanup.policy, and a retention.ms that was probably meant as seconds.
std::vector<std::string> SettingWarnings(const std::vector<std::string>& given,
                                         const std::string& policy);
void PrintSettingWarnings(const std::string& topic, const std::vector<std::string>& given,
                          const std::string& policy);

// Returns where the value of a setting comes from, such as "default".
const char* OriginName(v1::ConfigOrigin origin);

// Returns a value as tables show it, such as "7d" or "1 GiB". `unit` is SettingDefinition::unit.
std::string SettingText(const std::string& unit, const std::string& value);
std::string TopicSettingText(const v1::ConfigEntry& entry);

// Returns all settings of a topic with their values and origins.
Json SettingsToJson(const v1::TopicDescription& topic);
// Prints the settings that somebody has set, or all of them.
void PrintSettings(const v1::TopicDescription& topic, bool with_defaults);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_TOPIC_SETTINGS_H_
