#include "broker/compaction/segment_reader.h"

#include <string>

#include "broker/log/segments/log_damage.h"
#include "common/base/error/status_macros.h"

namespace conclave::compaction {

absl::StatusOr<std::optional<StoredBatch>> SegmentReader::Next() {
  if (current_ == segments_.size()) return std::nullopt;
  const log::ClosedSegment& segment = segments_[current_];
  if (!scanner_) {
    scanner_.emplace(*segment.file, 0, segment.size_bytes, log::BatchScanner::Depth::kWhole);
    next_ = segment.base;
  }
  const uint64_t position = scanner_->position();
  ASSIGN_OR_RETURN(const auto scanned, scanner_->Next());
  if (!scanned || scanned->header.base_offset != next_) {
    const std::string& why = scanner_->stop_reason();
    return log::DamageError({segment.file->path(), position, next_, segment.end,
                             why.empty() ? "the batch with the next offset is missing" : why});
  }
  StoredBatch batch{scanned->header, Buffer(std::string(scanner_->BytesOf(*scanned)))};
  next_ = batch.header.next_offset();
  if (next_ == segment.end) {
    scanner_.reset();
    ++current_;
  }
  return batch;
}

}  // namespace conclave::compaction
