#include "broker/log/log_reader.h"

#include <algorithm>

#include "broker/log/segments/log_damage.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_header.h"

namespace conclave::log {

namespace {

// Returns the offset after the last one of `batches`, which must be valid and not empty.
Offset OffsetAfter(const Buffer& batches) {
  Offset end;
  for (size_t at = 0; at < batches.size();) {
    const auto header = ParseBatchHeader(batches, at);
    end = header->next_offset();
    at += static_cast<size_t>(header->size_bytes());
  }
  return end;
}

}  // namespace

absl::StatusOr<LogRead> LogReader::Read(size_t max_bytes) {
  const auto has_right_epoch = [this](const BatchHeader& header) {
    return epochs_.Allows(header.leader_epoch, header.base_offset, header.last_offset());
  };
  LogRead read{{}, from_};
  for (SegmentView& segment : segments_) {
    const size_t have = read.batches.size();
    if (read.next_offset >= limit_ || (have > 0 && have >= max_bytes)) break;
    auto bytes = segment.Read(read.next_offset, max_bytes - std::min(have, max_bytes), limit_,
                              /*at_least_one=*/have == 0, has_right_epoch);
    has_failed_ = !bytes.ok();
    // Return the batches before the damage. The next read starts at the damage and returns the
    // error.
    if (!bytes.ok() && have == 0) return bytes.status();
    if (!bytes.ok() || bytes->empty()) break;
    read.batches.Append(*bytes);
    read.next_offset = OffsetAfter(*bytes);
    if (read.next_offset < segment.next_offset()) break;
  }
  return read;
}

absl::StatusOr<LogRead> LogReader::CheckFilesAndRead(FileSystem& fs, size_t max_bytes) {
  for (const SegmentView& segment : segments_) {
    ASSIGN_OR_RETURN(const bool exists, fs.Exists(segment.file().path()));
    if (exists) continue;
    has_failed_ = true;
    return RemovedSegmentError(segment.file().path(), segment.base_offset(), segment.next_offset());
  }
  return Read(max_bytes);
}

absl::StatusOr<std::optional<TimestampedOffset>> LogReader::FindTimestamp(int64_t timestamp_ms) {
  for (SegmentView& segment : segments_) {
    if (segment.max_timestamp_ms() < timestamp_ms) continue;
    auto found =
        segment.FindTimestamp(timestamp_ms, std::max(segment.base_offset(), from_), limit_);
    has_failed_ = !found.ok();
    if (!found.ok() || *found) return found;
  }
  return std::nullopt;
}

// The greatest timestamp of the segments is usually the answer. If its record is not committed or
// is below the log start, a binary search finds the greatest timestamp of the other records.
absl::StatusOr<std::optional<TimestampedOffset>> LogReader::FindMaxTimestamp() {
  int64_t greatest = -1;
  for (const SegmentView& view : segments_) greatest = std::max(greatest, view.max_timestamp_ms());
  std::optional<TimestampedOffset> best;
  // The greatest timestamp that was found so far.
  int64_t known = -1;
  for (int64_t tried = greatest; known < greatest; tried = greatest - (greatest - 1 - known) / 2) {
    ASSIGN_OR_RETURN(const auto found, FindTimestamp(tried));
    if (found) {
      best = found;
      known = std::max(tried, found->timestamp_ms);
    } else {
      greatest = tried - 1;
    }
  }
  return best;
}

}  // namespace conclave::log
