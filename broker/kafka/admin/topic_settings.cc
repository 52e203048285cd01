#include "broker/kafka/admin/topic_settings.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/data/config/topic_config.h"

namespace conclave::kafka {
namespace {

enum KafkaSettingType : int8_t { kBoolean = 1, kString, kInt, kShort, kLong, kDouble, kList };

bool IsListSetting(const std::string& key) {
  return key == "cleanup.policy" || key.ends_with(".throttled.replicas");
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

// Kafka has no -1 for these limits. Tools copy the values to Kafka, or compare them.
std::string KafkaValue(const std::string& key, const std::string& value) {
  const bool is_unlimited = key.starts_with("message.timestamp.") && value == "-1";
  return is_unlimited ? absl::StrCat(INT64_MAX) : value;
}

}  // namespace

int8_t KafkaTypeOf(const SettingDefinition& definition) {
  if (IsListSetting(definition.key) || definition.type == SettingType::kEndpointList) return kList;
  if (IsBooleanSetting(definition)) return kBoolean;
  if (definition.type == SettingType::kRatio) return kDouble;
  if (definition.type != SettingType::kInteger) return kString;
  return definition.max <= INT32_MAX ? kInt : kLong;
}

std::vector<DescribedSetting> DescribeTopicSettings(const std::map<std::string, std::string>& given,
                                                    size_t replicas) {
  std::vector<DescribedSetting> settings;
  for (const EffectiveSetting& setting :
       DescribeTopicConfig(given, replicas, /*with_all_of_kafka=*/true)) {
    const SettingDefinition& definition = *setting.definition;
    settings.push_back({definition.key, KafkaValue(definition.key, setting.value),
                        ConfigSource::kDefault, KafkaTypeOf(definition), definition.documentation});
    if (setting.origin != SettingOrigin::kTopic) continue;
    settings.back().source = ConfigSource::kTopic;
    settings.back().default_value = KafkaValue(definition.key, setting.default_value);
  }
  return settings;
}

absl::StatusOr<std::string> NativeSettingValue(const std::string& key,
                                               const std::optional<std::string>& value) {
  if (!value) {
    return MakeError(v1::INVALID_CONFIG,
                     absl::StrCat("the value of ", ToValidUtf8(key), " must not be null"));
  }
  const std::string text(absl::StripAsciiWhitespace(ToValidUtf8(*value)));
  if (IsListSetting(key)) return absl::StrJoin(ItemsOf(text), ",");
  const SettingDefinition* definition = TopicSettings().Find(key);
  const bool is_boolean = definition != nullptr && IsBooleanSetting(*definition);
  return is_boolean ? absl::AsciiStrToLower(text) : text;
}

absl::StatusOr<std::string> ChangedList(const std::string& key, const std::string& list,
                                        const std::string& change, bool add) {
  if (!IsListSetting(key)) {
    return MakeError(v1::INVALID_CONFIG,
                     absl::StrCat(key, " is no list, so items cannot be appended or subtracted"));
  }
  std::vector<std::string> items = ItemsOf(list);
  for (const std::string& item : ItemsOf(change)) {
    if (!add) std::erase(items, item);
    if (add && std::ranges::count(items, item) == 0) items.push_back(item);
  }
  return absl::StrJoin(items, ",");
}

}  // namespace conclave::kafka
