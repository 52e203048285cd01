#include "broker/kafka/admin/topic_settings.h"

#include <algorithm>
#include <charconv>
#include <cstdlib>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/topic_defaults.h"

namespace conclave::kafka {
namespace {

enum KafkaSettingType : int8_t { kBoolean = 1, kString, kInt, kShort, kLong, kDouble, kList };

bool IsListSetting(const std::string& key) {
  return key.ends_with("cleanup.policy") || key.ends_with(".throttled.replicas");
}

// A setting that allows only false is a choice.
bool IsBooleanSetting(const SettingDefinition& definition) {
  return definition.type == SettingType::kBoolean || definition.default_value == "false";
}

std::vector<std::string> ItemsOf(const std::string& list) {
  std::vector<std::string> items;
  for (const absl::string_view item : absl::StrSplit(list, ',', absl::SkipWhitespace())) {
    items.emplace_back(absl::StripAsciiWhitespace(item));
  }
  return items;
}

// Returns a number from 0 to 1 like Java's Double.toString(), such as "0.0", "0.01" or "1.0E-4".
std::string JavaRatioText(const std::string& canonical) {
  double ratio = 0;
  if (!absl::SimpleAtod(canonical, &ratio)) return canonical;
  const bool is_plain = ratio == 0 || ratio >= 0.001;
  char buffer[40];
  const std::string text(
      buffer, std::to_chars(buffer, buffer + sizeof buffer, ratio,
                            is_plain ? std::chars_format::fixed : std::chars_format::scientific)
                  .ptr);
  const size_t exponent = text.find('e');
  std::string digits = text.substr(0, exponent);
  if (digits.find('.') == std::string::npos) digits += ".0";
  return is_plain ? digits : absl::StrCat(digits, "E", std::atoi(text.c_str() + exponent + 1));
}

// Returns a value as Kafka writes it, because tools copy the values to Kafka, or compare their
// texts.
std::string KafkaValue(const SettingDefinition& definition, const std::string& value) {
  if (definition.type == SettingType::kRatio) return JavaRatioText(value);
  // Kafka does not accept -1 for these limits.
  const bool is_unlimited =
      absl::StrContains(definition.key, "message.timestamp.") && value == "-1";
  return is_unlimited ? absl::StrCat(INT64_MAX) : value;
}

int8_t KafkaTypeOf(const SettingDefinition& definition) {
  if (IsListSetting(definition.key) || definition.type == SettingType::kEndpointList) return kList;
  if (IsBooleanSetting(definition)) return kBoolean;
  if (definition.type == SettingType::kRatio) return kDouble;
  if (definition.type != SettingType::kInteger) return kString;
  return definition.max <= INT32_MAX ? kInt : kLong;
}

}  // namespace

DescribedSetting DescribeSetting(const SettingDefinition& definition,
                                 std::vector<ConfigValue> values) {
  for (ConfigValue& each : values) {
    if (each.value) each.value = KafkaValue(definition, *each.value);
  }
  return {{definition.key, values.front().value, values.front().source},
          KafkaTypeOf(definition),
          definition.documentation,
          definition.scope == SettingScope::kFile,
          values};
}

std::vector<DescribedSetting> DescribeTopicSettings(const SettingMap& given,
                                                    const SettingMap& defaults, size_t replicas) {
  std::vector<DescribedSetting> settings;
  for (const EffectiveSetting& setting :
       DescribeTopicConfig(given, replicas, /*with_all_of_kafka=*/true, defaults)) {
    const SettingDefinition& definition = *setting.definition;
    const std::string default_key = DefaultKeyOf(definition.key);
    std::vector<ConfigValue> values;
    if (setting.origin == SettingOrigin::kTopic)
      values.push_back({definition.key, setting.value, ConfigSource::kTopic});
    values.push_back(
        {default_key.empty() ? definition.key : default_key, setting.default_value,
         setting.has_cluster_default ? ConfigSource::kCluster : ConfigSource::kDefault});
    settings.push_back(DescribeSetting(definition, std::move(values)));
  }
  return settings;
}

absl::StatusOr<std::string> NativeSettingValue(const std::string& key,
                                               const std::optional<std::string>& value) {
  if (!value) {
    return MakeError(v1::INVALID_CONFIG, "the value of ", ToValidUtf8(key), " must not be null");
  }
  const std::string text(absl::StripAsciiWhitespace(ToValidUtf8(*value)));
  if (IsListSetting(key)) return absl::StrJoin(ItemsOf(text), ",");
  const SettingDefinition* definition = TopicSettings().Find(key);
  if (definition == nullptr) definition = ClusterSettings().Find(key);
  const bool is_boolean = definition != nullptr && IsBooleanSetting(*definition);
  return is_boolean ? absl::AsciiStrToLower(text) : text;
}

absl::StatusOr<std::string> ChangedList(const std::string& key, const std::string& list,
                                        const std::string& change, bool add) {
  if (!IsListSetting(key)) {
    return MakeError(v1::INVALID_CONFIG, key,
                     " is no list, so items cannot be appended or subtracted");
  }
  std::vector<std::string> items = ItemsOf(list);
  for (const std::string& item : ItemsOf(change)) {
    if (!add) std::erase(items, item);
    if (add && std::ranges::count(items, item) == 0) items.push_back(item);
  }
  return absl::StrJoin(items, ",");
}

}  // namespace conclave::kafka
