#ifndef CONCLAVE_COMMON_DATA_CONFIG_KAFKA_ONLY_SETTINGS_H_
#define CONCLAVE_COMMON_DATA_CONFIG_KAFKA_ONLY_SETTINGS_H_

#include <string_view>
#include <vector>

#include "common/data/config/setting.h"

namespace conclave {

// Returns the topic settings of Kafka 4.4 that have no effect here, with Kafka's defaults. Topics
// accept them, because programs such as Kafka Streams and MirrorMaker set them. A value that would
// promise a missing feature is refused.
std::vector<SettingDefinition> KafkaOnlyTopicSettings();

// Returns true for the broker settings in which Kafka's reassignment tool stores its limits.
inline bool IsThrottleRate(std::string_view key) {
  return key == "leader.replication.throttled.rate" || key == "follower.replication.throttled.rate";
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_KAFKA_ONLY_SETTINGS_H_
