#include "tools/cli/topic/topic_settings.h"

#include <iostream>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/topic_defaults.h"
#include "common/data/config/units.h"
#include "tools/cli/base/cli.h"

namespace conclave::tools {

namespace {

constexpr int64_t kLeastPlainNumber = 1000;
constexpr int64_t kDayMs = 86'400'000;
constexpr int64_t kHourMs = 3'600'000;
constexpr int64_t kMebibyte = 1 << 20;

std::pair<std::string, std::string> SplitSetting(const std::string& text) {
  const size_t equals = text.find('=');
  return {text.substr(0, equals), text.substr(equals + 1)};
}

// The checks for a topic setting also apply to its default.
std::pair<std::string, std::string> SplitAsTopicSetting(const std::string& text) {
  auto [key, value] = SplitSetting(text);
  const std::string topic_key = TopicKeyOf(key);
  return {topic_key.empty() ? key : topic_key, value};
}

bool IsRetentionLimit(const std::string& key) {
  return key == "retention.ms" || key == "retention.bytes";
}

bool IsCompactionSetting(const std::string& key) {
  return key == "min.cleanable.dirty.ratio" || key == "min.compaction.lag.ms" ||
         key == "max.compaction.lag.ms" || key == "delete.retention.ms";
}

}  // namespace

ValueCheck PlausibleSetting() {
  return {[](const std::string& text) -> std::string {
    const auto [key, value] = SplitAsTopicSetting(text);
    int64_t number = 0;
    if (!absl::SimpleAtoi(value, &number) || number < 0 || number >= kLeastPlainNumber) return "";
    const bool is_lag = key == "delete.retention.ms" || key == "min.compaction.lag.ms";
    if (!IsRetentionLimit(key) && !(is_lag && number > 0)) return "";
    const bool is_size = key == "retention.bytes";
    return absl::StrCat(text, " means ", number, is_size ? " bytes" : " milliseconds",
                        ", so records would be removed almost at once. Add a unit, such as ",
                        is_size ? "10GiB or " : "7d or ", number, is_size ? "B" : "ms",
                        is_lag ? "" : "; -1 means no limit");
  }};
}

std::vector<std::string> SettingWarnings(const std::vector<std::string>& given,
                                         const std::string& policy) {
  std::vector<std::string> warnings;
  for (const std::string& text : given) {
    const auto [key, value] = SplitAsTopicSetting(text);
    int64_t number = 0;
    if ((policy == "compact" && IsRetentionLimit(key) && value != "-1") ||
        (policy == "delete" && IsCompactionSetting(key))) {
      warnings.push_back(absl::StrCat(key, " has no effect with cleanup.policy=", policy));
    } else if (key == "retention.ms" && absl::SimpleAtoi(value, &number) && number >= 0 &&
               number < kDayMs && (number < kHourMs || number % kHourMs != 0)) {
      warnings.push_back(absl::StrCat(text, " keeps records for only ", DurationWithUnit(number),
                                      "; if you meant seconds, write ", text, "s"));
    } else if (key == "retention.bytes" && absl::SimpleAtoi(value, &number) && number >= 0 &&
               number < kMebibyte) {
      warnings.push_back(absl::StrCat(text, " keeps only ", number,
                                      " bytes of each partition; if you meant mebibytes, write ",
                                      text, "MiB"));
    } else if (key == "max.message.bytes" &&
               (absl::SimpleAtoi(value, &number) ? number : ParseSize(value).value_or(0)) >
                   32 * kMebibyte) {
      warnings.push_back(
          absl::StrCat(text, " counts as 32MiB, because brokers accept no larger batch"));
    }
  }
  return warnings;
}

void PrintSettingWarnings(const std::string& topic, const std::vector<std::string>& given,
                          const std::string& policy) {
  for (const std::string& warning : SettingWarnings(given, policy)) {
    std::cerr << "conclave: topic " << topic << ": " << warning << std::endl;
  }
}

void AddSettings(const std::vector<std::string>& given,
                 google::protobuf::Map<std::string, std::string>& configs) {
  for (const std::string& config : given) {
    const auto [key, value] = SplitSetting(config);
    configs[key] = value;
  }
}

const char* OriginName(v1::ConfigOrigin origin) {
  switch (origin) {
    case v1::CONFIG_ORIGIN_DEFAULT:
      return "default";
    case v1::CONFIG_ORIGIN_TOPIC:
      return "topic";
    case v1::CONFIG_ORIGIN_BROKER_FILE:
      return "file";
    case v1::CONFIG_ORIGIN_BROKER_DYNAMIC:
      return "broker";
    case v1::CONFIG_ORIGIN_CLUSTER:
      return "cluster";
    case v1::CONFIG_ORIGIN_GROUP:
      return "group";
    default:
      return "unknown";
  }
}

std::string SettingText(const std::string& unit, const std::string& value) {
  int64_t number = 0;
  if (!absl::SimpleAtoi(value, &number) || number <= 0 || number == INT64_MAX) return value;
  if (unit == "ms") return DurationWithUnit(number);
  if (unit == "minutes" && number < INT32_MAX) return DurationWithUnit(number * 60'000);
  if (unit != "bytes") return value;
  std::string size = SizeWithUnit(number);
  return size.insert(size.find_first_not_of("0123456789"), " ");
}

std::string TopicSettingText(const v1::ConfigEntry& entry) {
  const SettingDefinition* definition = TopicSettings().Find(entry.key());
  return definition == nullptr ? entry.value() : SettingText(definition->unit, entry.value());
}

Json SettingsToJson(const v1::TopicDescription& topic) {
  Json config = Json::Object();
  for (const v1::ConfigEntry& entry : topic.configs()) {
    config.Set(entry.key(), {{"value", entry.value()}, {"origin", OriginName(entry.origin())}});
  }
  return config;
}

void PrintSettings(const v1::TopicDescription& topic, bool with_defaults) {
  if (topic.configs_error().code() != v1::NONE) {
    std::cout << "The settings are not shown: " << Printable(topic.configs_error().message())
              << std::endl;
    return;
  }
  std::vector<std::vector<std::string>> rows;
  for (const v1::ConfigEntry& entry : topic.configs()) {
    if (with_defaults || entry.origin() != v1::CONFIG_ORIGIN_DEFAULT)
      rows.push_back({entry.key(), TopicSettingText(entry), OriginName(entry.origin())});
  }
  if (!rows.empty()) PrintTable({"SETTING", "VALUE", "ORIGIN"}, rows);
  if (!with_defaults)
    std::cout << (rows.empty() ? "All" : "The other")
              << " settings have their defaults; --all shows them." << std::endl;
}

}  // namespace conclave::tools
