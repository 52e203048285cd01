#include "broker/compaction/segment_writer.h"

#include <algorithm>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_filter.h"

namespace conclave::compaction {

void SegmentWriter::Add(const StoredBatch& batch) {
  const BatchHeader& header = batch.header;
  const bool can_merge = header.count == 0 && !header.has_producer();
  if (can_merge && empty_ && empty_->leader_epoch == header.leader_epoch) {
    empty_->last_offset_delta = static_cast<int32_t>(header.last_offset() - empty_->base_offset);
    empty_->max_timestamp_ms = std::max(empty_->max_timestamp_ms, header.max_timestamp_ms);
    return;
  }
  EndEmptyBatch();
  if (can_merge) {
    empty_ = header;
  } else {
    unwritten_.Append(batch.bytes);
    unwritten_headers_.push_back(header);
  }
}

void SegmentWriter::EndEmptyBatch() {
  if (!empty_) return;
  const Buffer batch = EmptyBatch(*empty_);
  empty_.reset();
  unwritten_.Append(batch);
  unwritten_headers_.push_back(*ParseBatchHeader(batch, 0));
}

absl::Status SegmentWriter::Write() {
  if (unwritten_.empty()) return absl::OkStatus();
  if (!segment_->HasRoomFor(unwritten_headers_.back(), unwritten_.size())) {
    return MakeError(v1::STORAGE_ERROR,
                     segment_->path() +
                         " would exceed 2 GiB after its batches were compressed again; lower the "
                         "topic's segment.bytes");
  }
  absl::Status status = segment_->Append(unwritten_, unwritten_headers_);
  unwritten_ = Buffer();
  unwritten_headers_.clear();
  return status.ok() ? segment_->Files(/*with_indexes=*/false).front()->WriteBack() : status;
}

absl::Status SegmentWriter::Finish() {
  EndEmptyBatch();
  RETURN_IF_ERROR(Write());
  RETURN_IF_ERROR(segment_->FlushIndexes());
  segment_->ReleaseReserved();
  for (const auto& file : segment_->Files(/*with_indexes=*/true)) {
    RETURN_IF_ERROR(file->Sync());
  }
  return absl::OkStatus();
}

}  // namespace conclave::compaction
