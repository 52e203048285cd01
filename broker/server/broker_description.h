#ifndef CONCLAVE_BROKER_SERVER_BROKER_DESCRIPTION_H_
#define CONCLAVE_BROKER_SERVER_BROKER_DESCRIPTION_H_

#include "broker/partition/replica_set.h"
#include "common/config/broker_config.h"
#include "common/types/time.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Describes this broker for DescribeBroker. Must be called on the executor of the partitions.
v1::DescribeBrokerResponse DescribeBroker(const ReplicaSet& replicas, bool with_logs,
                                          MonotonicTime now);

// Adds the parts of the description that come from the configuration.
void AddConfiguration(const BrokerConfig& config, bool with_settings,
                      v1::DescribeBrokerResponse& response);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BROKER_DESCRIPTION_H_
