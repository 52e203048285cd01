#ifndef CONCLAVE_BROKER_SHARE_RECORD_ACQUISITION_H_
#define CONCLAVE_BROKER_SHARE_RECORD_ACQUISITION_H_

#include <cstdint>
#include <span>
#include <vector>

#include "broker/share/types.h"
#include "broker/share/unfinished_records.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::share {

// Describes a batch that the driver has read. Empty batches cover the offsets that compaction has
// removed (docs/decisions/0034).
struct LogBatch {
  OffsetRange offsets;
  LeaderEpoch epoch = {};
  // Whether members may receive the batch. It is false for transaction markers, for empty batches,
  // and for aborted batches under read_committed.
  bool is_deliverable = true;
};

// A range of records that a session has locked, as in Kafka's AcquiredRecords.
struct Delivery {
  OffsetRange offsets;
  int32_t delivery_count = 0;
  bool is_suspect = false;

  friend bool operator==(const Delivery&, const Delivery&) = default;
};

// Locks the records of one read for one session. It lives only for one fetch.
class RecordAcquisition {
 public:
  struct Limits {
    int64_t max_records = 0;
    // If true, the fetch may exceed `max_records` to reach the end of a batch.
    bool completes_batch = false;
    int64_t max_unfinished = 0;
    RetryFilter retries = [](const RetryKind&) { return true; };
  };

  // `end` is the position of the first record that has never been delivered. The batches of
  // `read` must ascend.
  RecordAcquisition(UnfinishedRecords& records, LogPosition& end, std::span<const LogBatch> read,
                    SessionId session, MonotonicTime lock_deadline, MemberInfo member = {})
      : records_(records),
        end_(end),
        read_(read),
        session_(session),
        lock_deadline_(lock_deadline),
        member_(member) {}

  // Cancels the redelivery of records that compaction has removed or that the isolation level now
  // hides. Returns their number. Call this before the Lock methods.
  int64_t DropMissingRecords();
  // Locks only the first available record that `filter` accepts, if the batches contain one.
  std::vector<Delivery> LockOne(const RetryFilter& filter);
  // Locks available and new records, and moves `end` past the offsets that need no delivery.
  std::vector<Delivery> LockRecords(const Limits& limits);

 private:
  void DropRetries(OffsetRange offsets);
  void LockRetries(OffsetRange offsets, int64_t max_records, const RetryFilter& filter);
  void LockNewRecords(const LogBatch& batch, int64_t max_records, int64_t max_unfinished);
  void Lock(OffsetRange offsets, const RecordState& before);

  UnfinishedRecords& records_;
  LogPosition& end_;
  const std::span<const LogBatch> read_;
  const SessionId session_;
  const MonotonicTime lock_deadline_;
  const MemberInfo member_;
  std::vector<Delivery> deliveries_;
  int64_t locked_ = 0;
};

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_RECORD_ACQUISITION_H_
