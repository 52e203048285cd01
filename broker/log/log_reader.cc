#include "broker/log/log_reader.h"

#include <algorithm>

#include "common/record/batch_header.h"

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
  LogRead read{{}, from_};
  for (SegmentView& segment : segments_) {
    const size_t have = read.batches.size();
    if (read.next_offset >= limit_ || (have > 0 && have >= max_bytes)) break;
    auto bytes = segment.Read(read.next_offset, max_bytes - std::min(have, max_bytes), limit_,
                              /*at_least_one=*/have == 0);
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

absl::StatusOr<std::optional<TimestampedOffset>> LogReader::FindTimestamp(int64_t timestamp_ms) {
  for (SegmentView& segment : segments_) {
    auto found =
        segment.FindTimestamp(timestamp_ms, std::max(segment.base_offset(), from_), limit_);
    has_failed_ = !found.ok();
    if (!found.ok() || *found) return found;
  }
  return std::nullopt;
}

}  // namespace conclave::log
