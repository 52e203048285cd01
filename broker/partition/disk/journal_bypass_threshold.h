#ifndef CONCLAVE_BROKER_PARTITION_DISK_JOURNAL_BYPASS_THRESHOLD_H_
#define CONCLAVE_BROKER_PARTITION_DISK_JOURNAL_BYPASS_THRESHOLD_H_

#include <cstdint>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Decides up to which size an append goes through the journal. That depends on whether the disk
// lacks bandwidth or operations per second (docs/decisions/0077-cheap-requests.md). The journal
// saves operations, but it writes each byte twice. So only tiny appends use the journal while the
// disk's bandwidth is saturated and direct syncs of segments are large enough to be efficient.
//
// It has no I/O. Thread-safe.
class JournalBypassThreshold {
 public:
  // The size limit for appends to the journal while the disk is short of bandwidth. Bypassing the
  // journal saves nothing for a smaller append, because a segment sync writes a whole block.
  static constexpr uint64_t kTinyBytes = 4 << 10;

  // `usual_bytes` is the size limit for appends to the journal while the disk has enough bandwidth.
  explicit JournalBypassThreshold(uint64_t usual_bytes) : usual_bytes_(usual_bytes) {}

  // Returns how many new bytes one log may put into the next journal write. A log with more new
  // bytes syncs its segment instead.
  uint64_t MaxBytes(MonotonicTime now);

  // Returns true if, at the last call of MaxBytes(), the disk was saturated, so that only tiny
  // appends could use the journal.
  bool IsShortOfBandwidth();

  // Reports a write to the journal and its sync.
  void JournalWritten(uint64_t bytes, MonotonicTime start, MonotonicTime end);
  // Reports a sync of segments for which producers have waited.
  void SegmentsSynced(uint64_t new_bytes);

 private:
  // Statistics of the journal writes and segment syncs since `start`.
  struct Period {
    MonotonicTime start;
    // The total duration of the journal's large and slow writes.
    Duration transfer_time = Duration();
    uint64_t segment_syncs = 0;
    uint64_t segment_bytes = 0;
  };

  void JudgeJournal(MonotonicTime now) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void JudgeSegments(MonotonicTime now) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const uint64_t usual_bytes_;
  Mutex mutex_;
  bool prefers_segments_ ABSL_GUARDED_BY(mutex_) = false;
  // The time of the last change of `prefers_segments_`.
  MonotonicTime changed_at_ ABSL_GUARDED_BY(mutex_);
  // How long appends bypass the journal, provided that the segment syncs stay efficient.
  Duration segments_time_ ABSL_GUARDED_BY(mutex_);
  // The minimum time for which appends use the journal before they may bypass it again.
  Duration journal_time_ ABSL_GUARDED_BY(mutex_);
  Duration fastest_write_ ABSL_GUARDED_BY(mutex_) = Duration::Seconds(1);
  Period period_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_JOURNAL_BYPASS_THRESHOLD_H_
