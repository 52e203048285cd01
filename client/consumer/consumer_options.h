#ifndef CONCLAVE_CLIENT_CONSUMER_CONSUMER_OPTIONS_H_
#define CONCLAVE_CLIENT_CONSUMER_CONSUMER_OPTIONS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::client {

// Decides where a consumer starts in a partition if it has no position, or if its position is
// beyond the end of the log (auto.offset.reset; by_duration is KIP-1106). The policy does not apply
// to a position below the log start offset: those records were deleted, and the consumer continues
// at the log start offset. With kNone all of these cases are errors.
enum class ResetPolicy { kEarliest, kLatest, kNone, kByDuration };

// The position at which a consumer starts to read a partition.
struct StartAt {
  enum class Kind {
    kPolicy,     // The reset policy decides.
    kOffset,     // At `offset`.
    kEarliest,   // At the log start offset.
    kLatest,     // At the high watermark, so that only new records are read.
    kTimestamp,  // At the first record with this timestamp or a later one, or like kLatest if there
                 // is none.
  };
  Kind kind = Kind::kPolicy;
  Offset offset;
  // The timestamp at which kTimestamp starts, in milliseconds since 1970.
  int64_t timestamp_ms = 0;
  // Used by kOffset: the leader epoch that PositionEpoch() returned for the position. The consumer
  // uses it to find out whether the log was truncated. -1 if it is unknown; then there is no check.
  LeaderEpoch epoch{-1};

  static StartAt Policy() { return {}; }
  static StartAt At(Offset offset, LeaderEpoch epoch = LeaderEpoch(-1)) {
    return {Kind::kOffset, offset, 0, epoch};
  }
  static StartAt Earliest() { return Of(Kind::kEarliest, 0); }
  static StartAt Latest() { return Of(Kind::kLatest, 0); }
  static StartAt Timestamp(int64_t ms) { return Of(Kind::kTimestamp, ms); }

 private:
  static StartAt Of(Kind kind, int64_t ms) { return {kind, Offset(), ms, LeaderEpoch(-1)}; }
};

// An event that a consumer reports to the program, such as a change of its position.
struct ConsumerEvent {
  enum class Kind {
    // The reset policy changed the position from `from` (-1 if there was none) to `to`.
    kReset,
    // Records at the position `from` were deleted, by retention or by DeleteRecords. The consumer
    // continues at the log start offset, `to`, and so skipped `to` - `from` offsets.
    kSkipped,
    // The log was truncated below the position `from`, because a replica that was not in sync
    // became leader. The consumer went back to `to`, the offset up to which the log is unchanged.
    // The records after it are new.
    kTruncated,
    // The broker has skipped the offsets [from, to), which a correct broker never does. Records
    // that compaction has removed cause no event.
    kHole,
    // The topic does not exist, or the leader returned a storage error or a non-retriable error.
    // The consumer tries again. If the leader's error lasts for `final_error_timeout`, Poll()
    // returns it.
    kTrouble,
  };
  Kind kind;
  TopicPartition partition;
  Offset from{-1};
  Offset to{-1};
  // The error that caused the event; OK if there is none.
  absl::Status status;
};

struct ConsumerOptions {
  // Addresses of one or more brokers, as host:port. The consumer finds the other brokers itself.
  std::vector<std::string> bootstrap;
  ResetPolicy reset = ResetPolicy::kLatest;
  // Used by ResetPolicy::kByDuration: the consumer starts with records of this age.
  Duration reset_duration;
  // If true, the consumer gets no records of aborted transactions, and waits for the end of open
  // ones (isolation.level=read_committed). Otherwise it gets all records at once.
  bool read_committed = true;
  // The maximum size in bytes of the records in one fetch response (fetch.max.bytes). Only the last
  // batch in a response may exceed it, so that batches of any size can be read.
  size_t fetch_bytes = size_t{4} << 20;
  // The maximum size in bytes of one partition's records in a fetch response
  // (max.partition.fetch.bytes).
  size_t partition_fetch_bytes = size_t{1} << 20;
  // The maximum size in bytes of records that are fetched from one broker before Poll() asks for
  // them. The consumer stops reading from the broker at this limit, and continues when half of it
  // is free. Records of paused partitions do not count.
  size_t prefetch_bytes = size_t{8} << 20;
  // The time after which a topic that no broker knows counts as missing: Partitions() then fails,
  // and the partitions of a topic that existed before count as deleted.
  Duration unknown_topic_timeout = Duration::Seconds(5);
  // How long the consumer retries a partition after a storage error or an error that is not
  // retriable. Another replica may become leader meanwhile. After this time Poll() returns the
  // error.
  Duration final_error_timeout = Duration::Seconds(30);
  // The maximum age of the cached metadata (metadata.max.age.ms). Partitions that are added to a
  // topic are noticed after this time at the latest.
  Duration metadata_max_age = Duration::Seconds(300);
  // The rack of the consumer, as in the brokers' setting `rack` (client.rack, KIP-392). If a
  // partition's leader is in another rack, the consumer reads from an in-sync follower in its own
  // rack. It reads from the leader while no such follower works. Empty: it always reads from the
  // leader.
  std::string rack;
  // Receives all events. Called on the executor. The consumer also logs resets and errors.
  std::function<void(const ConsumerEvent&)> on_event;
};

// Returns INVALID_CONFIG for the first option that cannot work. A consumer with such options
// returns this error from every call that can fail.
absl::Status CheckOptions(const ConsumerOptions& options);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_CONSUMER_OPTIONS_H_
