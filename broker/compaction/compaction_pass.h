#ifndef CONCLAVE_BROKER_COMPACTION_COMPACTION_PASS_H_
#define CONCLAVE_BROKER_COMPACTION_COMPACTION_PASS_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/compaction/compaction_filter.h"
#include "broker/compaction/compaction_plan.h"
#include "broker/compaction/segment_reader.h"
#include "broker/compaction/segment_writer.h"
#include "broker/log/closed_segment.h"
#include "broker/log/partition_log.h"
#include "common/types/ids.h"
#include "common/types/time.h"

namespace conclave::compaction {

// One pass of compaction over a log. It reads the keys of the dirty records, and then replaces the
// segments, the oldest first.
//
// Call Work() and Advance() in turns. Work() uses only files that are already open, so it can run
// on another thread while the log is used, moved or destroyed. All other calls belong to the thread
// of the log. The caller may abandon the pass at any time; see PartitionLog::DiscardReplacement().
class CompactionPass {
 public:
  // Stores in the log that the pass begins. From now on, the log treats the tombstones of the plan
  // as removed. `key_bytes` limits the memory for keys.
  static absl::StatusOr<std::unique_ptr<CompactionPass>> Begin(log::PartitionLog& log,
                                                               const CompactionPlan& plan,
                                                               Offset high_watermark,
                                                               size_t key_bytes, WallTime now);

  // Reads about `max_bytes` of batches, and writes those that stay. Blocks on disk I/O.
  void Work(size_t max_bytes);
  // Applies the result of Work() to the log. Returns false if the pass has ended, which a reset of
  // the log also causes. Returns the errors of the disk, and a DamageError for damaged batches.
  absl::StatusOr<bool> Advance(log::PartitionLog& log, WallTime now);

  struct Statistics {
    uint64_t read_bytes = 0;
    uint64_t written_bytes = 0;
    // The size of the segments that the pass has replaced.
    uint64_t replaced_bytes = 0;
    uint64_t removed_records = 0;
  };
  const Statistics& statistics() const { return statistics_; }
  const CompactionFilter& filter() const { return filter_; }
  bool is_writing() const { return phase_ == Phase::kWrite; }
  // The size of the segment that is being written. Requires is_writing().
  uint64_t replacement_bytes() const { return writer_->size_bytes(); }

 private:
  enum class Phase {
    kReadKeys,
    // Reads one segment up to the first batch that must change. Without one, the segment stays.
    kFindChange,
    kWrite,
  };

  CompactionPass(const log::PartitionLog& log, const CompactionPlan& plan,
                 const CompactionFilter::Options& filter)
      : plan_(plan), resets_(log.resets()), filter_(filter, log.producers().producers()) {}

  absl::Status ReadBatches(size_t max_bytes);
  // Returns false if the current phase needs no more batches.
  absl::StatusOr<bool> HandleBatch(StoredBatch& batch);

  void BeginPhase(Phase phase, std::vector<log::ClosedSegment> segments);
  void BeginReadingKeys(const log::PartitionLog& log, WallTime now);
  absl::Status BeginWriting(log::PartitionLog& log, std::vector<log::ClosedSegment> segments);
  // Continues with the segments from offset `from` on. Returns false if there are none left.
  absl::StatusOr<bool> ContinueAt(Offset from, log::PartitionLog& log, WallTime now);
  absl::StatusOr<bool> FinishPhase(log::PartitionLog& log, WallTime now);
  absl::Status StoreResult(log::PartitionLog& log, WallTime now) const;

  const CompactionPlan plan_;
  const uint64_t resets_;
  CompactionFilter filter_;
  Phase phase_ = Phase::kReadKeys;
  // The segments of the current phase.
  std::vector<log::ClosedSegment> segments_;
  // The segments of the previous phase. Work() closes them, because it takes long to close a large
  // file that was deleted.
  std::vector<log::ClosedSegment> segments_to_close_;
  std::optional<SegmentReader> reader_;
  std::optional<SegmentWriter> writer_;
  // The results of Work().
  absl::Status status_;
  bool is_phase_complete_ = false;
  bool has_found_change_ = false;
  Statistics statistics_;
};

}  // namespace conclave::compaction

#endif  // CONCLAVE_BROKER_COMPACTION_COMPACTION_PASS_H_
