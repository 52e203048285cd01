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
#include "broker/log/changes/file_change.h"
#include "broker/log/partition_log.h"
#include "broker/log/segments/closed_segment.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::compaction {

// One pass of compaction over a log. It reads the keys of the dirty records, and then replaces the
// segments, the oldest first.
//
// Call Advance() on the thread of the log, while no FileChange of the log is unfinished. If it
// returns a change, run and finish that. Otherwise call Work(). Repeat this until has_ended().
// Work() uses only files that are already open, so it can run on another thread while the log is
// used, moved or destroyed. The caller may abandon the pass at any time; see
// PartitionLog::BeginReplacementDiscard().
class CompactionPass {
 public:
  // `key_bytes` limits the memory for keys. Call Advance() in the same task in which the plan was
  // made. From then on, the log treats the tombstones of the plan as removed. The plan must end at
  // or below the last stable offset.
  CompactionPass(const log::PartitionLog& log, const CompactionPlan& plan, Offset high_watermark,
                 size_t key_bytes);

  // Reads about `max_bytes` of batches, and writes the records that compaction keeps. Blocks on
  // disk I/O.
  void Work(size_t max_bytes);
  // Moves the pass to its next step, and returns a FileChange if the caller must run one. Call it
  // after Work() or after a successful FileChange. Returns the errors of the disk, and a
  // DamageError for damaged batches.
  absl::StatusOr<std::optional<log::FileChange>> Advance(log::PartitionLog& log, WallTime now);
  // True after the pass has finished its last FileChange, or after a reset of the log.
  bool has_ended() const { return phase_ == Phase::kEnded; }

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
  using Step = std::optional<log::FileChange>;
  enum class Phase {
    kNew,
    kStoreBegin,
    kReadKeys,
    // Reads one segment up to the first batch that must change. If there is no such batch, the
    // segment is not rewritten.
    kFindChange,
    kCreate,
    kWrite,
    kReplace,
    kStoreResult,
    kEnded,
  };

  absl::Status ReadBatches(size_t max_bytes);
  // Returns false if the current phase needs no more batches.
  absl::StatusOr<bool> HandleBatch(StoredBatch& batch);

  void BeginPhase(Phase phase, std::vector<log::ClosedSegment> segments);
  void BeginReadingKeys(const log::PartitionLog& log, WallTime now);
  Step BeginChange(Phase phase, log::FileChange change);
  Step BeginWriting(log::PartitionLog& log, std::vector<log::ClosedSegment> segments);
  // Continues with the segments from offset `from` on.
  Step ContinueAt(Offset from, log::PartitionLog& log, WallTime now);
  Step FinishPhase(log::PartitionLog& log, WallTime now);
  Step StoreBegin(log::PartitionLog& log);
  Step StoreResult(log::PartitionLog& log, WallTime now);

  const CompactionPlan plan_;
  const uint64_t resets_;
  CompactionFilter filter_;
  Phase phase_ = Phase::kNew;
  // The segments of the current phase.
  std::vector<log::ClosedSegment> segments_;
  std::optional<SegmentReader> reader_;
  // Receives the segment that the phase kCreate creates.
  const std::shared_ptr<std::unique_ptr<log::Segment>> created_ =
      std::make_shared<std::unique_ptr<log::Segment>>();
  std::optional<SegmentWriter> writer_;
  // The results of Work().
  absl::Status status_;
  bool is_phase_complete_ = true;
  bool has_found_change_ = false;
  Statistics statistics_;
};

}  // namespace conclave::compaction

#endif  // CONCLAVE_BROKER_COMPACTION_COMPACTION_PASS_H_
