#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_CONFIG_RESOURCES_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_CONFIG_RESOURCES_H_

#include <cstdint>
#include <map>
#include <string>

#include "conclave/v1/admin.pb.h"

namespace conclave::kafka {

// The kinds of resources that have settings in Kafka.
inline constexpr int8_t kTopicResource = 2;
inline constexpr int8_t kBrokerResource = 4;
inline constexpr int8_t kBrokerLoggerResource = 8;
inline constexpr int8_t kClientMetricsResource = 16;
inline constexpr int8_t kGroupResource = 32;

// Returns the settings that a topic has itself, without the defaults.
inline std::map<std::string, std::string> OwnSettings(const v1::TopicDescription& topic) {
  std::map<std::string, std::string> settings;
  for (const v1::ConfigEntry& entry : topic.configs()) {
    if (entry.origin() == v1::CONFIG_ORIGIN_TOPIC) settings[entry.key()] = entry.value();
  }
  return settings;
}

// Returns the defaults that the cluster has set for a topic, by the keys of the topic settings.
inline std::map<std::string, std::string> ClusterDefaults(const v1::TopicDescription& topic) {
  std::map<std::string, std::string> settings;
  for (const v1::ConfigEntry& entry : topic.configs()) {
    if (entry.has_cluster_default()) settings[entry.key()] = entry.default_value();
  }
  return settings;
}

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_CONFIG_RESOURCES_H_
