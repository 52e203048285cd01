#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_TOPIC_SETTINGS_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_TOPIC_SETTINGS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/data/config/setting.h"

namespace conclave::kafka {

// Where the value of a setting comes from, with the numbers of Kafka's protocol.
enum class ConfigSource : int8_t {
  kTopic = 1,
  kDynamicBroker = 2,
  kCluster = 3,
  kBrokerFile = 4,
  kDefault = 5,
  kLogger = 6,
  kGroup = 8
};

struct ConfigValue {
  std::string key;
  std::optional<std::string> value;
  ConfigSource source = ConfigSource::kDefault;
};

struct DescribedSetting : ConfigValue {
  // Kafka's number for the type of the value.
  int8_t type = 0;
  std::string documentation;
  bool is_read_only = false;
  // All values of the setting, in the order of their priority. The name of a default may differ
  // from the name of the topic setting.
  std::vector<ConfigValue> synonyms = {};
};

// Describes a setting in Kafka's form. The first of `values` is in effect.
DescribedSetting DescribeSetting(const SettingDefinition& definition,
                                 std::vector<ConfigValue> values);

// Returns all settings of a topic, also those of Kafka that have no effect here. `given` holds the
// settings that the topic has itself, and `defaults` those of the cluster.
std::vector<DescribedSetting> DescribeTopicSettings(const SettingMap& given,
                                                    const SettingMap& defaults, size_t replicas);

// Normalizes a setting value from a Kafka client for Conclave's own API. Kafka ignores spaces
// around a value and around the items of a list, and the case of a boolean. Returns INVALID_CONFIG
// for null.
absl::StatusOr<std::string> NativeSettingValue(const std::string& key,
                                               const std::optional<std::string>& value);

// Adds the items of `change` to a list such as "compact,delete", or removes them from it. Returns
// INVALID_CONFIG if the setting is no list.
absl::StatusOr<std::string> ChangedList(const std::string& key, const std::string& list,
                                        const std::string& change, bool add);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_TOPIC_SETTINGS_H_
