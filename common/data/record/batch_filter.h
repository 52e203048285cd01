#ifndef CONCLAVE_COMMON_DATA_RECORD_BATCH_FILTER_H_
#define CONCLAVE_COMMON_DATA_RECORD_BATCH_FILTER_H_

#include <cstddef>
#include <functional>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_view.h"

// Functions that remove records from stored batches, for compaction. A batch keeps its range of
// offsets, so a compacted log has no gaps between its batches. An *empty batch* has no records and
// only covers offsets. All functions are thread-safe. Records with too many headers reach the
// callbacks without headers. Callbacks must not call these functions.
namespace conclave {

// The records of a batch in a compacted topic may have this many bytes after decompression. Any
// part of them then fits the greatest value of max.message.bytes, however well it compresses.
inline constexpr size_t kMaxCompactedRecordBytes = (size_t{32} << 20) - kBatchHeaderBytes;

// Calls `visit` with each record of a batch. Returns the errors of BatchReader.
absl::Status VisitRecords(const Buffer& batch, const std::function<void(const RecordView&)>& visit);

// Returns `batch` with only the records for which `keep` returns true; nullopt if it keeps all. The
// result has the same offset range, leader epoch, producer and codec. It is not compressed if it is
// empty, or would be too large that way. Returns the errors of BatchReader, and MESSAGE_TOO_LARGE
// if the records that stay exceed kMaxCompactedRecordBytes, both with and without compression.
absl::StatusOr<std::optional<Buffer>> FilterBatch(
    const Buffer& batch, const std::function<bool(const RecordView&)>& keep);

// Recompresses a validated batch with `codec`. Returns MESSAGE_TOO_LARGE if the result has more
// than `max_bytes`. A compressed batch with more than 8 MiB of records stays as it is.
absl::StatusOr<Buffer> RecompressBatch(const Buffer& batch, Compression codec,
                                       std::optional<int> level, size_t max_bytes);

// Returns an empty batch with the offset range, leader epoch, producer and greatest timestamp of
// `header`. Kafka's log cleaner writes the same form.
Buffer EmptyBatch(BatchHeader header);

// Trims the offset range of the first batch so that it begins at `from`. Does so only if that batch
// has no records and its range contains `from`.
Buffer CutEmptyBatch(Buffer batches, Offset from);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_BATCH_FILTER_H_
