#ifndef CONCLAVE_COMMON_DATA_CONFIG_KAFKA_ONLY_SETTINGS_H_
#define CONCLAVE_COMMON_DATA_CONFIG_KAFKA_ONLY_SETTINGS_H_

#include <vector>

#include "common/data/config/setting.h"

namespace conclave {

// Returns the topic settings of Kafka 4.4 that have no effect here, with Kafka's defaults. Topics
// accept them, because programs such as Kafka Streams and MirrorMaker set them. A value that would
// promise a missing feature is refused.
std::vector<SettingDefinition> KafkaOnlyTopicSettings();

// Returns the settings that Kafka's tools change on running brokers, and that Conclave's files do
// not have: the limits of the reassignment tool, and sizes of threads and buffers that have no
// effect here.
std::vector<SettingDefinition> KafkaOnlyBrokerSettings();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_KAFKA_ONLY_SETTINGS_H_
