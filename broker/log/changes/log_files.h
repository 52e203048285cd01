#ifndef CONCLAVE_BROKER_LOG_CHANGES_LOG_FILES_H_
#define CONCLAVE_BROKER_LOG_CHANGES_LOG_FILES_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/changes/log_config.h"
#include "broker/log/changes/segment_budget.h"
#include "broker/log/checkpoints/compaction_state.h"
#include "broker/log/derived/derived_log_state.h"
#include "broker/log/derived/producer_state.h"
#include "broker/log/segments/segment.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::log {

// What a log knows about its files. PartitionLog and its parts share it. Not thread-safe.
struct LogFiles {
  struct Reset {
    Offset to;
    ProducerState::Producers producers;
  };

  // Returns a copy that shares the open files. Another thread can change the files through the
  // copy, while this object still describes the log as it was before.
  LogFiles Clone() const;

  // log_start() and log_end() return the log's offset range. An interrupted truncation or reset
  // counts as if it had completed.
  Offset log_start() const { return unfinished_reset ? unfinished_reset->to : start; }
  Offset log_end() const {
    if (unfinished_reset) return unfinished_reset->to;
    return unfinished_cut.value_or(active().next_offset());
  }
  // Returns true if a disk error has interrupted a change, which must be finished before any other.
  bool IsInterrupted() const {
    return unfinished_reset || unfinished_cut || unfinished_replacement;
  }
  Segment& active() const { return *segments.back(); }
  // Returns the index of the last segment that begins at or before `offset`.
  size_t SegmentIndexOf(Offset offset) const;
  Segment& SegmentOf(Offset offset) const { return *segments[SegmentIndexOf(offset)]; }

  FileSystem* fs = nullptr;
  std::string directory;
  LogConfig config;
  const SegmentBudget* segment_budget = nullptr;
  // The segments, the oldest first; never empty. They include segments below the log start that
  // await deletion.
  std::vector<std::unique_ptr<Segment>> segments;
  std::unique_ptr<DerivedLogState> derived;
  CompactionState compaction;
  // The stored log start offset, and the base offset of the batch that contains it.
  Offset start;
  Offset first_batch;
  // The time of the first append to the newest segment, if this process made it. The segment's age
  // for `segment.ms` counts from this time, and from record timestamps only if it is not set.
  // Otherwise a producer that sends old data would start a new segment with each batch.
  std::optional<WallTime> active_since;
  // True while the marker file `truncated-to` exists. It limits the recovery point after a restart.
  bool truncation_announced = false;
  // The number of times that all records were removed since the log was opened.
  uint64_t resets = 0;

  // The new log end of a truncation that has failed half way.
  std::optional<Offset> unfinished_cut;
  // True if the interrupted truncation (`unfinished_cut`) must still rebuild the state of the
  // producers.
  bool must_replay_producers = false;
  // A reset that was interrupted because the disk was full.
  std::optional<Reset> unfinished_reset;
  // The first offset and the end offset of segments whose replacement was interrupted.
  std::optional<std::pair<Offset, Offset>> unfinished_replacement;
};

// Returns the base offset of the batch that contains `offset`. Returns `offset` if there is no such
// batch, or if the batch is damaged. Blocks on disk I/O.
absl::StatusOr<Offset> FindBatchStart(SegmentView segment, Offset offset);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_LOG_FILES_H_
