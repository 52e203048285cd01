#ifndef CONCLAVE_BROKER_PARTITION_STREAMS_SEND_SCHEDULER_H_
#define CONCLAVE_BROKER_PARTITION_STREAMS_SEND_SCHEDULER_H_

#include <cstddef>
#include <deque>
#include <optional>
#include <vector>

#include "broker/partition/replica/partition_table.h"
#include "broker/replication/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// What a leader has, or what it has sent to a follower.
struct SendPosition {
  // The offset after the last record.
  Offset end;
  Offset high_watermark;
  Offset log_start;
  replication::Round leadership_check;
};

enum class News {
  kNone,
  // Only the high watermark is greater. The follower needs it when it becomes the leader, so it can
  // wait for a while.
  kHighWatermark,
  // Something else that is small: a new log start offset or a leadership check.
  kControl,
  kRecords,
};

// Returns the most important difference between what the leader has and what it has sent.
News NewsSince(const SendPosition& sent, const SendPosition& current);

// Chooses which partitions a leader sends next to one follower. All partitions of a follower share
// a stream, and each message has a limited size. The scheduler serves the partitions in turn, so
// that one with many records does not delay the others. It has no I/O. Not thread-safe.
class SendScheduler {
 public:
  // The leader sends a new high watermark with the partition's next records. If there are none, it
  // adds the high watermark to a message for other partitions. It does that at most once in this
  // time, because the follower needs almost as much CPU time for it as for records. After this time
  // without any message, the high watermark gets a message of its own.
  static constexpr Duration kHighWatermarkDelay = Duration::Milliseconds(50);

  // Starts to send a partition. The next message can already contain it.
  void Start(const PartitionId& id);
  // Stops sending a partition; the scheduler forgets it.
  void Stop(const PartitionId& id) { partitions_.Erase(id); }
  void Clear();

  // Reports that a partition may have news. Does nothing for unknown partitions.
  void Offer(const PartitionId& id);
  // Reports that a partition has only a new high watermark.
  void OfferHighWatermark(const PartitionId& id);

  // Returns true if a message should be sent now.
  bool HasWork(MonotonicTime now) const;

  // Sets whether consumers read from the follower. They must not wait for kHighWatermarkDelay.
  void SetHasReaders(bool has_readers) { delay_ = has_readers ? Duration() : kHighWatermarkDelay; }

  // Starts a new message. Partitions that are offered from now on wait for the next one.
  void StartMessage() { left_in_message_ = offered_.size(); }
  // Returns the next partition for the message; nullopt if there are no more.
  std::optional<PartitionId> Next();
  // Returns the partitions that have only a new high watermark, if these should be sent now.
  std::vector<PartitionId> TakeHighWatermarks(bool message_is_empty, MonotonicTime now);
  void MessageSent(MonotonicTime now) { last_message_ = now; }

  // Returns when waiting high watermarks need a message of their own; Never() if there are none.
  MonotonicTime HighWatermarksDueAt() const;

 private:
  struct Partition {
    bool is_offered = false;
    bool has_high_watermark = false;
  };

  // The lists may contain partitions that were stopped, or entries from before a partition was
  // started again. The flags in `partitions_` decide.
  PartitionTable<Partition> partitions_;
  std::deque<PartitionId> offered_;
  std::vector<PartitionId> high_watermarks_;
  size_t left_in_message_ = 0;
  MonotonicTime last_message_;
  // Before this time, TakeHighWatermarks() adds nothing to a message that has other contents.
  MonotonicTime next_addition_;
  Duration delay_ = kHighWatermarkDelay;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_STREAMS_SEND_SCHEDULER_H_
