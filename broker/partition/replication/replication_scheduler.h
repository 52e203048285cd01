#ifndef CONCLAVE_BROKER_PARTITION_REPLICATION_REPLICATION_SCHEDULER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICATION_REPLICATION_SCHEDULER_H_

#include <cstddef>
#include <deque>
#include <optional>
#include <vector>

#include "broker/partition/replica/partition_hash_map.h"
#include "broker/replication/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// What retention and compaction have removed from the leader's log.
struct RemovedOffsets {
  Offset log_start;
  Offset tombstones_below;
};

// The offsets of a partition: either the leader's current values, or those last sent to a follower.
struct SendPosition {
  // The offset after the last record.
  Offset end;
  Offset high_watermark;
  RemovedOffsets removed;
  replication::Round leadership_check;
};

enum class News {
  kNone,
  // Only the high watermark is greater. Sending it may be delayed, because the follower needs it
  // mainly when it becomes the leader.
  kHighWatermark,
  // There are no new records, but the leader has removed old ones, or asks the follower to
  // confirm its leader.
  kControl,
  kRecords,
};

// Returns the most important difference between what the leader has and what it has sent.
News NewsSince(const SendPosition& sent, const SendPosition& current);

// Chooses which partitions a leader sends next to one follower. All partitions of a follower share
// a stream, and each message has a limited size. The scheduler serves the partitions in turn, so
// that one with many records does not delay the others. It has no I/O. Not thread-safe.
class ReplicationScheduler {
 public:
  // How long the leader may delay a new high watermark of a partition without new records. Such an
  // update costs the follower almost as much CPU time as records do. The leader adds these updates
  // to other messages at most once in this time. If the stream is idle for this time, they get
  // their own message.
  static constexpr Duration kHighWatermarkDelay = Duration::Milliseconds(50);

  // Starts to send a partition. The next message can already contain it.
  void Start(const PartitionId& id);
  // Stops sending a partition; the scheduler forgets it.
  void Stop(const PartitionId& id) { partitions_.Erase(id); }
  void Clear();

  // Reports that a partition may have something new to send. Does nothing for unknown partitions.
  void Offer(const PartitionId& id);
  // Reports that a partition has only a new high watermark.
  void OfferHighWatermark(const PartitionId& id);

  // Returns true if a message should be sent now.
  bool HasWork(MonotonicTime now) const;

  // Sets whether consumers read from the follower. If so, new high watermarks are sent without
  // delay.
  void SetHasReaders(bool has_readers) { delay_ = has_readers ? Duration() : kHighWatermarkDelay; }

  // Starts a new message. Partitions that are offered from now on wait for the next one.
  void StartMessage() { left_in_message_ = offered_.size(); }
  // Returns the next partition for the message; nullopt if there are no more.
  std::optional<PartitionId> Next();
  // Returns the partitions that have only a new high watermark, if these should be sent now.
  std::vector<PartitionId> TakeHighWatermarks(bool message_is_empty, MonotonicTime now);
  void MessageSent(MonotonicTime now) { last_message_ = now; }

  // Returns the time at which delayed high watermarks must be sent even without records; Never() if
  // no high watermark is delayed.
  MonotonicTime HighWatermarksDueAt() const;

 private:
  struct Partition {
    bool is_offered = false;
    bool has_high_watermark = false;
  };

  // What each partition has to send. The flags in this map are authoritative. `offered_` and
  // `high_watermarks_` may contain stale entries of partitions that were stopped or restarted.
  PartitionHashMap<Partition> partitions_;
  std::deque<PartitionId> offered_;
  std::vector<PartitionId> high_watermarks_;
  size_t left_in_message_ = 0;
  MonotonicTime last_message_;
  // The earliest time at which delayed high watermarks may again be added to a message for other
  // partitions.
  MonotonicTime next_addition_;
  Duration delay_ = kHighWatermarkDelay;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICATION_REPLICATION_SCHEDULER_H_
