#ifndef CONCLAVE_COMMON_CONFIG_KAFKA_ONLY_SETTINGS_H_
#define CONCLAVE_COMMON_CONFIG_KAFKA_ONLY_SETTINGS_H_

#include <vector>

#include "common/config/setting.h"

namespace conclave {

// Returns the topic settings of Kafka 4.4 that have no effect here, with Kafka's defaults. Topics
// accept them, because programs such as Kafka Streams and MirrorMaker set them. A value that would
// promise a missing feature is refused.
std::vector<SettingDefinition> KafkaOnlyTopicSettings();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_CONFIG_KAFKA_ONLY_SETTINGS_H_
