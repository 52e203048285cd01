#ifndef CONCLAVE_BROKER_LOG_CHANGES_SEGMENT_REPLACEMENT_H_
#define CONCLAVE_BROKER_LOG_CHANGES_SEGMENT_REPLACEMENT_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "broker/log/changes/log_files.h"
#include "broker/log/segments/segment.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave::log {

// Replaces the segments with the offsets [base, end) by the segment that compaction has written.
// Run() may be called on any thread, and the other methods on the thread of the log.
class SegmentReplacement {
 public:
  // Prepares the replacement. If an earlier replacement in `log` was interrupted, this object
  // resumes it.
  SegmentReplacement(const LogFiles& log, Offset base, Offset end);

  // Renames and deletes the files, and opens the new segment. Blocks on disk I/O.
  absl::Status Run();
  // Puts the new segment into `log`. If Run() has failed half way, marks the replacement as
  // interrupted instead.
  void ApplyTo(LogFiles& log);
  // Returns true if `result` of Run() means that the log must not be used any more.
  bool IsFatal(const absl::Status& result) const;

 private:
  FileSystem& fs_;
  const std::string directory_;
  const int64_t index_interval_bytes_;
  const Offset base_;
  const Offset end_;
  const Offset log_start_;
  // True if the replacement is committed on disk, so that recovery would complete it after a crash.
  bool is_committed_;
  // The new segment, which Run() has opened.
  std::unique_ptr<Segment> segment_;
  // The base offset of the batch at the log start. Compaction may have merged that batch with
  // earlier batches.
  Offset first_batch_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_SEGMENT_REPLACEMENT_H_
