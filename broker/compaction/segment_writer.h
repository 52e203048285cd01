#ifndef CONCLAVE_BROKER_COMPACTION_SEGMENT_WRITER_H_
#define CONCLAVE_BROKER_COMPACTION_SEGMENT_WRITER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/compaction/segment_reader.h"
#include "broker/log/segments/segment.h"
#include "common/base/buffer/buffer.h"
#include "common/data/record/batch_header.h"

namespace conclave::compaction {

// Fills a new segment with compacted batches. Consecutive empty batches become one if they have the
// same leader epoch and no producer. Not thread-safe.
class SegmentWriter {
 public:
  explicit SegmentWriter(std::unique_ptr<log::Segment> segment) : segment_(std::move(segment)) {}

  // Adds the next batch. It stays in memory until Write().
  void Add(const StoredBatch& batch);
  // Writes the added batches to disk and waits, so that the final sync is short and does not delay
  // the syncs of producers.
  absl::Status Write();
  // Writes the rest, and syncs the segment and its indexes.
  absl::Status Finish();

  uint64_t size_bytes() const { return segment_->size_bytes(); }
  // Returns the segment. The writer must not be used afterwards.
  std::unique_ptr<log::Segment> TakeSegment() { return std::move(segment_); }

 private:
  void EndEmptyBatch();

  std::unique_ptr<log::Segment> segment_;
  Buffer unwritten_;
  std::vector<BatchHeader> unwritten_headers_;
  // A batch without records that is to be written after `unwritten_`. Further empty batches may be
  // merged into it.
  std::optional<BatchHeader> empty_;
};

}  // namespace conclave::compaction

#endif  // CONCLAVE_BROKER_COMPACTION_SEGMENT_WRITER_H_
