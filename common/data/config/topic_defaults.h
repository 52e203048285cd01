#ifndef CONCLAVE_COMMON_DATA_CONFIG_TOPIC_DEFAULTS_H_
#define CONCLAVE_COMMON_DATA_CONFIG_TOPIC_DEFAULTS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/data/config/setting.h"

namespace conclave {

// The settings of the cluster that are defaults for topics. They have the names that Kafka's
// brokers use, such as log.retention.ms for the topic setting retention.ms.

inline constexpr char kDefaultReplicasKey[] = "default.replication.factor";

std::vector<SettingDefinition> TopicDefaultSettings();

// These functions convert between a topic key (retention.ms) and the key of its cluster default
// (log.retention.ms). The result is empty if there is no such key.
std::string TopicKeyOf(std::string_view default_key);
std::string DefaultKeyOf(std::string_view topic_key);

// Extracts the topic defaults from the cluster's settings. The result uses the topic keys, such as
// retention.ms.
SettingMap TopicDefaultsOf(const SettingMap& cluster);
// Returns the topic's `own` settings, with each missing key filled in from `defaults`.
SettingMap WithDefaults(SettingMap own, const SettingMap& defaults);

// Return default.replication.factor and num.partitions; nullopt if the cluster has no value.
std::optional<int32_t> DefaultReplicasOf(const SettingMap& cluster);
std::optional<int32_t> DefaultPartitionsOf(const SettingMap& cluster);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_TOPIC_DEFAULTS_H_
