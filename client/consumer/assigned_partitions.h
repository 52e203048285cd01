#ifndef CONCLAVE_CLIENT_CONSUMER_ASSIGNED_PARTITIONS_H_
#define CONCLAVE_CLIENT_CONSUMER_ASSIGNED_PARTITIONS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "client/consumer/consumer_context.h"
#include "client/consumer/consumer_options.h"
#include "client/consumer/fetch_buffer.h"
#include "client/consumer/replica_choice.h"
#include "common/base/random/backoff.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::client {

// The state of one partition that a consumer reads.
struct AssignedPartition {
  enum class State { kNeedsPosition, kLookingUp, kFetching, kFailed };
  State state = State::kNeedsPosition;
  StartAt start;
  FetchBuffer buffer;
  bool paused = false;
  // The id of the topic for which the position is valid; empty until the topic was found.
  TopicId topic_id;
  // True after the consumer reported that the topic does not exist.
  bool reported_missing = false;
  // Increases whenever the position is set or checked, and after an error of the partition.
  // Answers to requests of an older generation are ignored.
  uint64_t generation = 0;
  // The leader epoch whose log is known to contain the position; nullopt if it is unknown. It is
  // not always the epoch of the last record read. In a compacted log, that record's epoch may end
  // before the position, which would look like a truncation.
  std::optional<LeaderEpoch> epoch;
  // The time since which `epoch` has been newer than the leader epoch in the metadata.
  std::optional<MonotonicTime> epoch_ahead_since;
  // True while the consumer asks the leader whether its log contains the position.
  bool checking = false;
  // True while the reset policy determines a new position. `reset_from` is the previous position,
  // -1 if there was none. `reset_reason` is the reason for the reset.
  bool resetting = false;
  Offset reset_from{-1};
  absl::Status reset_reason;
  // Set while the consumer looks up the end of the log in order to begin there.
  struct EndLookup {
    MonotonicTime started_at;
    // The time of `started_at` on the wall clock, in milliseconds since 1970.
    int64_t started_ms = 0;
    // True if the position is looked up by the timestamp `started_ms`. The consumer does that after
    // a slow answer, so that it does not skip the records that were produced meanwhile.
    bool by_time = false;
    // True if the topic did not exist during the lookup. All its records are then new.
    bool was_missing = false;
  };
  std::optional<EndLookup> end_lookup;
  MonotonicTime not_before;
  Backoff pause{Duration::Milliseconds(20), Duration::Seconds(1)};
  ReplicaChoice replica;
  std::optional<Offset> high_watermark;
  // The time since which the leader has answered only with storage errors or with errors that are
  // not retriable.
  std::optional<MonotonicTime> refused_since;
  // The error that has stopped the partition, until Poll() has returned it.
  std::optional<absl::Status> failure;
  // An authentication or authorization error that Poll() has not returned yet, or OK.
  absl::Status denial;
};

// Owns the partitions of a consumer. Changes their state after a new position or an error.
//
// Use and destroy the object on the executor. The arguments of the constructor must outlive it.
class AssignedPartitions {
 public:
  struct Assignment {
    TopicPartition partition;
    StartAt start;
  };

  explicit AssignedPartitions(ConsumerContext& context) : context_(context) {}

  // Assign() replaces the set of partitions. Seek() sets the position of one partition.
  void Assign(const std::vector<Assignment>& partitions);
  bool Seek(const TopicPartition& name, StartAt start);

  auto begin() { return partitions_.begin(); }
  auto end() { return partitions_.end(); }
  // Returns null if the partition is not assigned. The result is valid until Assign().
  AssignedPartition* Find(const TopicPartition& name);
  const AssignedPartition* Find(const TopicPartition& name) const;
  // Returns the partition; null if it is not assigned or its generation has changed. Callers use
  // this to ignore stale responses.
  AssignedPartition* FindCurrent(const TopicPartition& name, uint64_t generation);
  // Starts a new generation, so that the answers to all running requests are ignored.
  void Invalidate(AssignedPartition& partition) { partition.generation = ++last_generation_; }

  // Sets the partition's position, and drops its fetched records. A negative epoch means that the
  // epoch is unknown.
  void SetPosition(AssignedPartition& partition, Offset position, LeaderEpoch epoch);
  // Removes the position. PositionFinder sets a new one when the bounds of the log are known.
  void Reset(const TopicPartition& name, AssignedPartition& partition, const absl::Status& why);
  // Stops reading the partition until Seek(), and lets Poll() return the error.
  void Fail(const TopicPartition& name, AssignedPartition& partition, absl::Status why);
  // Lets Poll() return the authentication or authorization error, and pauses the requests of the
  // partition.
  void Deny(AssignedPartition& partition, const absl::Status& denial);
  // Retries, resets or fails the partition after an error of its leader.
  void HandleError(const TopicPartition& name, AssignedPartition& partition,
                   const absl::Status& status);
  // Removes and returns the next error for Poll(), or OK. An authorization error is returned once
  // for a topic, not once for each partition.
  absl::Status TakeError();

 private:
  ConsumerContext& context_;
  std::map<TopicPartition, AssignedPartition> partitions_;
  uint64_t last_generation_ = 0;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_ASSIGNED_PARTITIONS_H_
