#ifndef CONCLAVE_BROKER_COMPACTION_SEGMENT_READER_H_
#define CONCLAVE_BROKER_COMPACTION_SEGMENT_READER_H_

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/log/segments/batch_scanner.h"
#include "broker/log/segments/closed_segment.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_header.h"

namespace conclave::compaction {

struct StoredBatch {
  BatchHeader header;
  Buffer bytes;
};

// Reads all batches of consecutive closed segments, and checks their CRCs and offsets. It does not
// use the log, so it can run on another thread. Not thread-safe.
class SegmentReader {
 public:
  explicit SegmentReader(std::vector<log::ClosedSegment> segments)
      : segments_(std::move(segments)) {}

  // Returns nullopt after the last batch. Returns a DamageError if a batch is invalid or missing.
  absl::StatusOr<std::optional<StoredBatch>> Next();

 private:
  const std::vector<log::ClosedSegment> segments_;
  size_t current_ = 0;
  std::optional<log::BatchScanner> scanner_;
  Offset next_;
};

}  // namespace conclave::compaction

#endif  // CONCLAVE_BROKER_COMPACTION_SEGMENT_READER_H_
