#ifndef CONCLAVE_COMMON_DATA_CONFIG_KAFKA_ONLY_SETTINGS_H_
#define CONCLAVE_COMMON_DATA_CONFIG_KAFKA_ONLY_SETTINGS_H_

#include <vector>

#include "common/data/config/setting.h"

namespace conclave {

// Returns the topic settings of Kafka 4.4 that have no effect here, with Kafka's defaults. Topics
// accept them, because programs such as Kafka Streams and MirrorMaker set them. A value that asks
// for a feature that Conclave lacks is refused.
std::vector<SettingDefinition> KafkaOnlyTopicSettings();

// Returns the dynamic broker settings that exist only for compatibility with Kafka's tools. They
// are the reassignment throttles, and thread counts and buffer sizes that Conclave ignores.
std::vector<SettingDefinition> KafkaOnlyBrokerSettings();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_KAFKA_ONLY_SETTINGS_H_
