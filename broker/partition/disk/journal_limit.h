#ifndef CONCLAVE_BROKER_PARTITION_DISK_JOURNAL_LIMIT_H_
#define CONCLAVE_BROKER_PARTITION_DISK_JOURNAL_LIMIT_H_

#include <cstdint>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Decides up to which size an append goes through the journal. That depends on whether the disk
// lacks bandwidth or operations per second (docs/decisions/0077-cheap-requests.md). The journal
// saves operations, but it writes each byte twice. So it takes only tiny appends while the
// bandwidth of the disk is used up, and while the syncs of segments are large enough to use the
// disk better.
//
// It has no I/O. Thread-safe.
class JournalLimit {
 public:
  // This is the limit while the disk is short of bandwidth. Below this size, a sync of the segment
  // would save nothing, because it writes a whole block.
  static constexpr uint64_t kTinyBytes = 4 << 10;

  // `usual_bytes` is the limit at all other times.
  explicit JournalLimit(uint64_t usual_bytes) : usual_bytes_(usual_bytes) {}

  // Returns the limit for the next write to the journal, in bytes for each log.
  uint64_t MaxBytes(MonotonicTime now);

  // Returns true if the last limit was kTinyBytes.
  bool IsShortOfBandwidth();

  // Reports a write to the journal and its sync.
  void JournalWritten(uint64_t bytes, MonotonicTime start, MonotonicTime end);
  // Reports a sync of segments for which producers have waited.
  void SegmentsSynced(uint64_t new_bytes);

 private:
  // The measurements since `start`.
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
  // The time of the last change of `prefers_segments_`, and how long each choice is kept.
  MonotonicTime changed_at_ ABSL_GUARDED_BY(mutex_);
  Duration segments_time_ ABSL_GUARDED_BY(mutex_);
  Duration journal_time_ ABSL_GUARDED_BY(mutex_);
  Duration fastest_write_ ABSL_GUARDED_BY(mutex_) = Duration::Seconds(1);
  Period period_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_JOURNAL_LIMIT_H_
