#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_SYNC_SCHEDULER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_SYNC_SCHEDULER_H_

#include <cstdint>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/changes/log_sync.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::broker {

class Replica;

// After a temporary error, the next sync or the next maintenance of a log waits for this long.
inline constexpr Duration kDiskRetryDelay = Duration::Seconds(1);

// Decides when and how the log of one replica is synced, and knows its durable offset
// (broker/log/README.md). It is a part of `replica`. Not thread-safe.
class SyncScheduler {
 public:
  explicit SyncScheduler(Replica& replica) : replica_(replica) {}

  // Returns true if the log needs a sync and none is running. Records that are in the journal need
  // a sync only after RequestSegmentSync(), or before they can be deleted.
  bool NeedsSync() const;
  // Returns true if NeedsSync() and the sync may start now. With flush.policy=replicated, a sync
  // that nobody waits for starts only `flush.ms` after the last one.
  bool IsSyncDue() const;
  // BeginSync() starts a sync, and FinishSync() applies its result. After an error, check the log's
  // failure(). If it is OK, the sync is retried later. Otherwise the log cannot be used any more.
  absl::StatusOr<log::LogSync> BeginSync();
  absl::Status FinishSync(const log::LogSync& sync, const absl::Status& result);
  // Requests that the records are also synced in their segments, because the journal needs their
  // space, or because they must be compacted.
  void RequestSegmentSync() { is_segment_sync_requested_ = true; }
  // Returns true from RequestSegmentSync() until the segments have been synced.
  bool is_segment_sync_requested() const { return is_segment_sync_requested_; }

  // Reports a truncation. After a crash, the removed records could reappear. Therefore the durable
  // offset is 0 until a sync has finished that started after the truncation.
  void Truncated() { ++truncations_; }
  // Reports that the last truncation is durable without another sync.
  void TruncationIsDurable() { durable_truncations_ = truncations_; }
  Offset durable_offset() const;

 private:
  bool IsTruncationDurable() const { return durable_truncations_ == truncations_; }
  // Returns true if the journal, the compactor or the log's maintenance waits for a sync of the
  // segments.
  bool IsSegmentSyncWanted() const;
  // Returns true if the next sync must not be delayed: requests, a truncation or a deletion of
  // records may wait for it.
  bool IsSyncUrgent() const;
  // Returns true if the next sync must include the segments: the journal is not enough for a
  // truncation or a deletion of records.
  bool MustSyncSegments() const;
  void SyncFailed(const absl::Status& why);

  Replica& replica_;
  bool is_segment_sync_requested_ = false;
  uint64_t truncations_ = 0;
  uint64_t truncations_at_start_ = 0;
  uint64_t durable_truncations_ = 0;
  MonotonicTime last_start_;
  MonotonicTime not_before_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_SYNC_SCHEDULER_H_
