#ifndef CONCLAVE_BROKER_LOG_LOG_READER_H_
#define CONCLAVE_BROKER_LOG_LOG_READER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/log/derived/epoch_cache.h"
#include "broker/log/segments/segment_view.h"
#include "common/base/buffer/buffer.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave::log {

struct LogRead {
  // Whole batches; empty if there are none to return. The first batch may begin below the requested
  // offset.
  Buffer batches;
  // The offset at which the next read should continue.
  Offset next_offset;
};

// One read from the files of a log, in the range of offsets [from, limit). PartitionLog creates the
// reader on the thread of the log. Read() or FindTimestamp() then runs on any thread, and blocks on
// disk I/O. The result may be used only if PartitionLog::FinishRead() accepts the reader.
class LogReader {
 public:
  Offset from() const { return from_; }

  // Read() returns whole batches, and FindTimestamp() the first record at or after a timestamp; see
  // PartitionLog. Pass the same argument as to BeginRead() or BeginFindTimestamp().
  absl::StatusOr<LogRead> Read(size_t max_bytes);
  absl::StatusOr<std::optional<TimestampedOffset>> FindTimestamp(int64_t timestamp_ms);
  // Does Read(), but returns a DamageError if a segment file has been removed. Read() may not
  // notice that, because the file is still open.
  absl::StatusOr<LogRead> CheckFilesAndRead(FileSystem& fs, size_t max_bytes);
  // Returns the first record that has the greatest timestamp; nullopt if no record has a timestamp.
  // Pass the timestamp 0 to BeginFindTimestamp().
  absl::StatusOr<std::optional<TimestampedOffset>> FindMaxTimestamp();

 private:
  friend class PartitionLog;

  LogReader(Offset from, Offset limit, uint64_t truncations)
      : from_(from), limit_(limit), truncations_(truncations) {}

  Offset from_;
  Offset limit_;
  // The number of truncations and resets of the log when the reader was created.
  uint64_t truncations_;
  // The segments that the read may need, the oldest first.
  std::vector<SegmentView> segments_;
  // The leader epochs that the batches of these segments must have.
  EpochCache epochs_;
  // True if a read has met an error, even one that it has not returned yet.
  bool has_failed_ = false;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_LOG_READER_H_
