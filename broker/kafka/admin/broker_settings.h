#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_BROKER_SETTINGS_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_BROKER_SETTINGS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/kafka/admin/topic_settings.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"

namespace conclave::kafka {

// These functions describe settings in Kafka's form. `broker` is the answer of DescribeBroker with
// its settings.

// Returns the settings that are set for the cluster, which Kafka calls the default broker.
std::vector<DescribedSetting> DescribeClusterSettings(const v1::DescribeBrokerResponse& broker);

// Returns the settings in effect on the broker, with the defaults for topics, and some settings of
// Kafka that tools read. `brokers` is the number of brokers in the cluster.
std::vector<DescribedSetting> DescribeBrokerSettings(const v1::DescribeBrokerResponse& broker,
                                                     int brokers);

// Returns log.level as the level of Kafka's root logger. A broker has no other loggers.
DescribedSetting DescribeRootLogger(const v1::DescribeBrokerResponse& broker);

// Returns the value of log.level that corresponds to a Log4j level. Returns INVALID_CONFIG for an
// unknown level.
absl::StatusOr<std::string> NativeLogLevel(const std::string& level);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_BROKER_SETTINGS_H_
