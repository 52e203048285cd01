#ifndef CONCLAVE_BROKER_PARTITION_STREAMS_MOVE_LIMITS_H_
#define CONCLAVE_BROKER_PARTITION_STREAMS_MOVE_LIMITS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "common/data/metadata/image.h"
#include "common/data/throttle/kafka_throttle.h"

namespace conclave::broker {

// Divides the limits of moves among their copies. All moves with the same limit share it on each
// leader and on each receiving broker. Every shard of every broker computes the same shares from
// the metadata, so they need no common state. Not thread-safe.
class MoveLimits {
 public:
  // `image` must outlive this object.
  explicit MoveLimits(const MetadataImage& image) : image_(image) {}

  // Returns the bytes per second at which the leader may send old records to a replica outside the
  // ISR; nullopt if there is no limit. `member` is the id of a broker or of its future replica.
  std::optional<double> RateOf(const PartitionId& id, BrokerId member);

 private:
  // Returns 0 if there is no limit.
  uint64_t LimitOf(const PartitionId& id, BrokerId receiver);
  void CountCopies();

  const MetadataImage& image_;
  // The numbers of copies by broker and limit, in the image at `counted_at_`.
  std::optional<MetadataPosition> counted_at_;
  std::map<std::pair<BrokerId, uint64_t>, int> sending_;
  std::map<std::pair<BrokerId, uint64_t>, int> receiving_;
  // Kafka's throttle settings in the same image.
  std::optional<KafkaThrottle> kafka_throttle_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_STREAMS_MOVE_LIMITS_H_
