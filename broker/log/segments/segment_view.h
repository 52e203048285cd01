#ifndef CONCLAVE_BROKER_LOG_SEGMENTS_SEGMENT_VIEW_H_
#define CONCLAVE_BROKER_LOG_SEGMENTS_SEGMENT_VIEW_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/segments/batch_scanner.h"
#include "broker/log/segments/index_view.h"
#include "broker/log/segments/timestamp_search.h"
#include "common/base/buffer/buffer.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_header.h"

namespace conclave::log {

// Reads the batches that a Segment had at one moment. The view shares ownership of the files, so
// it may run on another thread while the segment grows or is deleted. If the segment is truncated
// meanwhile, the results mean nothing; PartitionLog::FinishRead() detects that.
//
// Index entries are only hints. After a wrong one, the view searches from the start of the file.
// The methods that read or search block on disk I/O. Use a view from one thread at a time.
class SegmentView {
 public:
  struct Contents {
    std::shared_ptr<const File> file;
    uint64_t size = 0;
    Offset base_offset;
    Offset next_offset;
    IndexView index;
    IndexView time_index;
    int64_t index_interval_bytes = 0;
    // The number of index repairs of the segment before this view was created.
    uint64_t index_repairs = 0;
    // A batch whose position is known from an earlier read.
    std::optional<ScannedBatch> known_batch;
    int64_t max_timestamp_ms = -1;
  };

  explicit SegmentView(Contents contents) : segment_(std::move(contents)) {}

  const File& file() const { return *segment_.file; }
  Offset base_offset() const { return segment_.base_offset; }
  Offset next_offset() const { return segment_.next_offset; }
  int64_t max_timestamp_ms() const { return segment_.max_timestamp_ms; }
  // True if a read has found that the indexes must be rebuilt.
  bool found_wrong_index() const { return found_wrong_index_; }
  uint64_t index_repairs() const { return segment_.index_repairs; }
  // The batch after the result of the last Read(), if the view has seen its header.
  const std::optional<ScannedBatch>& following_batch() const { return following_batch_; }

  // Returns true if the batch may have its leader epoch, which no CRC covers.
  using EpochCheck = std::function<bool(const BatchHeader&)>;
  // Reads whole batches, starting with the one that contains `from`. Returns at most `max_bytes`,
  // and only batches whose records are all below `limit`. With `at_least_one`, the first batch may
  // be larger than `max_bytes`. Checks the CRCs. If a batch is damaged, returns the batches before
  // it, or a DamageError if it is the first one.
  absl::StatusOr<Buffer> Read(Offset from, size_t max_bytes, Offset limit, bool at_least_one,
                              const EpochCheck& has_right_epoch = nullptr);

  // Returns the first record at or after `from` and below `limit` whose timestamp is at least
  // `timestamp_ms`. Returns a DamageError if the disk cannot read a batch, or if its CRC is wrong.
  // If the CRC is correct, but the records are malformed or exceed 32 MiB after decompression,
  // returns the first record that cannot be decoded, because it could be the right one.
  absl::StatusOr<std::optional<TimestampedOffset>> FindTimestamp(int64_t timestamp_ms, Offset from,
                                                                 Offset limit);

  // Returns the first batch that ends after `offset`; nullopt if there is none.
  absl::StatusOr<std::optional<ScannedBatch>> Find(Offset offset);

  // Calls `visit` with the header of each batch that ends after `from`.
  absl::Status VisitHeaders(Offset from, const std::function<void(const BatchHeader&)>& visit);

  // Returns the position of a batch at or before the one that contains `offset`; nullopt if the
  // index entry is wrong.
  absl::StatusOr<std::optional<uint64_t>> TryLookup(Offset offset) const;

 private:
  absl::StatusOr<Buffer> ReadFrom(const ScannedBatch& first, size_t max_bytes, Offset limit,
                                  bool at_least_one, const EpochCheck& has_right_epoch);
  // Returns how many bytes to read at `start` in order to get all batches that fit into
  // `max_bytes`.
  size_t BytesToRead(uint64_t start, size_t max_bytes) const;
  // Returns the size of the valid batches at the start of `bytes`, which begin with `first`.
  absl::StatusOr<size_t> CheckBatches(const ScannedBatch& first, std::string_view bytes,
                                      size_t max_bytes, Offset limit,
                                      const EpochCheck& has_right_epoch);
  absl::StatusOr<uint64_t> Lookup(Offset offset);
  // Returns an offset at or before the first record with this timestamp or a later one.
  absl::StatusOr<Offset> LookupTimestamp(int64_t timestamp_ms);
  // Returns the offset at which a search for `timestamp_ms` can start; nullopt if the time index
  // entry is wrong.
  absl::StatusOr<std::optional<Offset>> TryLookupTimestamp(int64_t timestamp_ms);
  absl::StatusOr<std::optional<TimestampedOffset>> FindTimestampIn(const ScannedBatch& batch,
                                                                   int64_t timestamp_ms,
                                                                   Offset from, Offset limit) const;
  absl::Status DamageAt(uint64_t position, Offset first_missing, const std::string& what) const;

  Contents segment_;
  bool found_wrong_index_ = false;
  std::optional<ScannedBatch> following_batch_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_SEGMENTS_SEGMENT_VIEW_H_
