#ifndef CONCLAVE_BROKER_SERVER_BROKER_DESCRIPTION_H_
#define CONCLAVE_BROKER_SERVER_BROKER_DESCRIPTION_H_

#include <functional>
#include <memory>
#include <vector>

#include "broker/server/shards/shard_set.h"
#include "common/base/types/time.h"
#include "common/data/config/broker_config.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/method_statistics.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Describes the directories of this broker, and the problems that only it knows of. It also
// describes each log and the traffic of each topic if the request asks for them. Call this on the
// executor of the node, where `done` runs, too.
void DescribeBroker(ShardSet& shards, const v1::DescribeBrokerRequest& request,
                    std::function<void(v1::DescribeBrokerResponse)> done);

// Adds the latencies of produce requests from `statistics` to the response.
void AddProduceDurations(const std::vector<std::shared_ptr<MethodStatistics>>& statistics,
                         v1::DescribeBrokerResponse& response);

// Adds the parts of the description that come from the configuration.
void AddConfiguration(const BrokerConfig& config, bool with_settings,
                      v1::DescribeBrokerResponse& response);

// Adds the settings that the metadata stores for the cluster and for this broker.
void AddDynamicSettings(const MetadataImage& image, BrokerId self,
                        v1::DescribeBrokerResponse& response);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BROKER_DESCRIPTION_H_
