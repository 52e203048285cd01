#ifndef CONCLAVE_BROKER_SERVER_BROKER_DESCRIPTION_H_
#define CONCLAVE_BROKER_SERVER_BROKER_DESCRIPTION_H_

#include <functional>

#include "broker/server/shards/shard_set.h"
#include "common/config/broker_config.h"
#include "common/metadata/image.h"
#include "common/types/time.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Describes the directories of this broker, and the problems that only it knows of. With
// `with_logs`, it also describes each log. Call this on the executor of the node, where `done`
// runs, too.
void DescribeBroker(ShardSet& shards, bool with_logs,
                    std::function<void(v1::DescribeBrokerResponse)> done);

// Adds the parts of the description that come from the configuration.
void AddConfiguration(const BrokerConfig& config, bool with_settings,
                      v1::DescribeBrokerResponse& response);

// Adds the settings that the metadata stores for this broker. These are the throttle rates that
// Kafka's reassignment tool has set.
void AddDynamicSettings(const MetadataImage& image, BrokerId self,
                        v1::DescribeBrokerResponse& response);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BROKER_DESCRIPTION_H_
