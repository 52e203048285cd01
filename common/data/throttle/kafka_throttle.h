#ifndef CONCLAVE_COMMON_DATA_THROTTLE_KAFKA_THROTTLE_H_
#define CONCLAVE_COMMON_DATA_THROTTLE_KAFKA_THROTTLE_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"

namespace conclave {

// Reads the settings with which Kafka's reassignment tool limits its moves: rates for each broker,
// and lists of throttled replicas for each topic (KIP-73, KIP-113). Limits are in bytes per second,
// and 0 means no limit. Not thread-safe.
class KafkaThrottle {
 public:
  // Use this object only until `metadata` changes.
  explicit KafkaThrottle(const MetadataContents& metadata) : metadata_(metadata) {}

  // Returns the rate limit at which the broker `receiver` may replicate a moving partition.
  uint64_t LimitOfCopy(const PartitionId& id, const Partition& moving, BrokerId receiver);
  // Returns the lowest rate limit among the new replicas of a moving partition that are still
  // catching up.
  uint64_t LowestLimit(const PartitionId& id, const Partition& moving);

 private:
  uint64_t RateOfBroker(BrokerId broker, const std::string& key) const;
  // Returns the throttle rate of one replica, in bytes per second. `side` is "leader" or
  // "follower".
  uint64_t RateOfReplica(const PartitionId& id, BrokerId broker, const std::string& side);

  const MetadataContents& metadata_;
  // The entries of the throttled replica lists, by topic and side ("leader" or "follower"). A list
  // can be long, so it is parsed only once.
  std::map<std::pair<TopicId, std::string>, std::set<std::string>> lists_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_THROTTLE_KAFKA_THROTTLE_H_
