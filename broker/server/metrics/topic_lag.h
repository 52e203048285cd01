#ifndef CONCLAVE_BROKER_SERVER_METRICS_TOPIC_LAG_H_
#define CONCLAVE_BROKER_SERVER_METRICS_TOPIC_LAG_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Computes the lag of one consumer group in one topic, in records and in seconds.
class TopicLag {
 public:
  // A partition and its first unread offset.
  using Position = std::pair<PartitionId, Offset>;
  using Timestamps = std::map<Position, WallTime>;

  // Adds the lag of one partition. `markers` are the offsets of transaction markers, in ascending
  // order. Markers do not count towards the lag.
  void Add(const PartitionId& id, Offset committed, Offset log_start, Offset high_watermark,
           std::span<const Offset> markers = {});

  // Returns the number of unread records that still exist.
  int64_t records() const { return records_; }
  // Returns the number of unread records that have been deleted.
  int64_t deleted_records() const { return deleted_records_; }

  // Restricts Seconds() to the `limit` partitions with the most unread records. Returns the
  // positions whose timestamps it needs.
  std::set<Position> SelectPositions(size_t limit);
  // Returns the age in seconds of the oldest unread record. Returns nullopt if a timestamp is
  // missing, because the lag could look too small.
  std::optional<double> Seconds(const Timestamps& timestamps, WallTime now) const;

 private:
  int64_t records_ = 0;
  int64_t deleted_records_ = 0;
  // The number of unread records and the position, for each partition with unread records.
  std::vector<std::pair<int64_t, Position>> unread_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_TOPIC_LAG_H_
