#ifndef CONCLAVE_BROKER_PARTITION_REPLICATION_REASSIGNMENT_RATE_LIMITS_H_
#define CONCLAVE_BROKER_PARTITION_REPLICATION_REASSIGNMENT_RATE_LIMITS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "common/data/metadata/image.h"
#include "common/data/throttle/kafka_throttle.h"

namespace conclave::broker {

// Divides the rate limits of reassignments among the replicas that are being copied. All
// reassignments with the same limit share it on each leader and on each receiving broker. Every
// shard of every broker computes the same shares from the metadata, so they need no common state.
// Not thread-safe.
class ReassignmentRateLimits {
 public:
  // `image` must outlive this object.
  explicit ReassignmentRateLimits(const MetadataImage& image) : image_(image) {}

  // Returns the bytes per second at which the leader may send old records to a replica outside the
  // ISR; nullopt if there is no limit. `member` is the id of a broker or of its future replica.
  std::optional<double> RateOf(const PartitionId& id, BrokerId member);

 private:
  // Returns the rate limit of the partition's reassignment in bytes per second; 0 if there is no
  // limit.
  uint64_t LimitOf(const PartitionId& id, BrokerId receiver);
  void CountCopies();

  const MetadataImage& image_;
  // The metadata position at which `sending_` and `receiving_` were computed.
  std::optional<MetadataPosition> counted_at_;
  // The number of replicas that are being copied, by sending broker and rate limit.
  std::map<std::pair<BrokerId, uint64_t>, int> sending_;
  std::map<std::pair<BrokerId, uint64_t>, int> receiving_;
  // Kafka's throttle settings in the metadata at `counted_at_`.
  std::optional<KafkaThrottle> kafka_throttle_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICATION_REASSIGNMENT_RATE_LIMITS_H_
