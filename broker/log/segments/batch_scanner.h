#ifndef CONCLAVE_BROKER_LOG_SEGMENTS_BATCH_SCANNER_H_
#define CONCLAVE_BROKER_LOG_SEGMENTS_BATCH_SCANNER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/data/record/batch_header.h"

namespace conclave::log {

struct ScannedBatch {
  uint64_t position = 0;
  BatchHeader header;
};

// Reads the batches of a segment file one after the other. Reads the file in large pieces, so that
// small batches do not need a read each. Not thread-safe.
class BatchScanner {
 public:
  enum class Depth {
    // Checks only the headers: their fields must be consistent, and each batch must end within the
    // range.
    kHeaders,
    // Checks the headers and the CRC of each batch.
    kWhole,
  };

  // Reads the bytes [position, end) of `file`, which must outlive the scanner. A batch must begin
  // at `position`, and `end` must not exceed the size of the file.
  BatchScanner(const File& file, uint64_t position, uint64_t end, Depth depth);

  // Returns the next batch. Returns nullopt at the end of the range, or at bytes that are not a
  // valid batch or that the disk cannot read; stop_reason() then contains the reason. An error is
  // always OUT_OF_RESOURCES.
  absl::StatusOr<std::optional<ScannedBatch>> Next();

  // Returns the bytes of the batch that Next() has just returned. Requires Depth::kWhole. The bytes
  // are valid until the next call of Next().
  std::string_view BytesOf(const ScannedBatch& batch) const {
    return std::string_view(window_).substr(batch.position - window_at_,
                                            static_cast<size_t>(batch.header.size_bytes()));
  }

  // The position after the last batch that was returned.
  uint64_t position() const { return position_; }
  // Why the scanner stopped before the end of the range: the next batch is invalid or incomplete,
  // or the disk cannot read it. Otherwise empty.
  const std::string& stop_reason() const { return stop_reason_; }
  // Returns true if the scanner stopped because the range ends in the middle of a batch or its
  // header.
  bool unfinished() const { return unfinished_; }
  // Returns true if the scanner stopped because the disk cannot read the next batch.
  bool unreadable() const { return unreadable_; }

 private:
  // Reads bytes until the window contains [position_, position_ + bytes), or up to the end of the
  // range. Returns false if the scanner must stop, because the disk cannot read them.
  absl::StatusOr<bool> Fill(uint64_t bytes);
  std::string_view Window() const;

  const File& file_;
  uint64_t position_;
  const uint64_t end_;
  const Depth depth_;
  std::string window_;
  uint64_t window_at_ = 0;
  std::string stop_reason_;
  bool unfinished_ = false;
  bool unreadable_ = false;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_SEGMENTS_BATCH_SCANNER_H_
