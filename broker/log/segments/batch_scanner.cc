#include "broker/log/segments/batch_scanner.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_check.h"

namespace conclave::log {
namespace {

constexpr uint64_t kHeaderWindowBytes = 4096;
constexpr uint64_t kWholeWindowBytes = 1 << 20;

}  // namespace

BatchScanner::BatchScanner(const File& file, uint64_t position, uint64_t end, Depth depth)
    : file_(file), position_(position), end_(end), depth_(depth) {}

std::string_view BatchScanner::Window() const {
  return std::string_view(window_).substr(position_ - window_at_);
}

absl::StatusOr<bool> BatchScanner::Fill(uint64_t bytes) {
  if (position_ >= window_at_ && position_ + bytes <= window_at_ + window_.size()) return true;
  const uint64_t usual = depth_ == Depth::kWhole ? kWholeWindowBytes : kHeaderWindowBytes;
  const uint64_t size = std::min(std::max(bytes, usual), end_ - position_);
  auto read = file_.ReadAt(position_, size);
  // The disk may be able to read this batch, but not the ones after it.
  if (!read.ok() && bytes < size) read = file_.ReadAt(position_, bytes);
  if (ErrorCodeOf(read.status()) == v1::STORAGE_ERROR) {
    stop_reason_ = std::string(read.status().message());
    unreadable_ = true;
    return false;
  }
  if (!read.ok()) return read.status();
  if (read->size() < bytes) {
    stop_reason_ = "the file was truncated while it was read";
    unreadable_ = true;
    return false;
  }
  window_ = *std::move(read);
  window_at_ = position_;
  return true;
}

absl::StatusOr<std::optional<ScannedBatch>> BatchScanner::Next() {
  if (!stop_reason_.empty() || position_ >= end_) return std::nullopt;
  const uint64_t left = end_ - position_;
  if (left < kBatchHeaderBytes) {
    stop_reason_ = absl::StrCat("the file ends ", left, " bytes into a batch's header");
    unfinished_ = true;
    return std::nullopt;
  }
  ASSIGN_OR_RETURN(const auto has_header, Fill(kBatchHeaderBytes));
  if (!has_header) return std::nullopt;
  if (Window().size() < kBatchHeaderBytes) {
    stop_reason_ = "the file was truncated while it was read";
    return std::nullopt;
  }
  const BatchHeader header = ParseBatchHeader(Window());
  if (const absl::Status status = CheckBatchHeader(header); !status.ok()) {
    stop_reason_ = std::string(status.message());
    return std::nullopt;
  }
  const auto size = static_cast<uint64_t>(header.size_bytes());
  if (size > left) {
    stop_reason_ = absl::StrCat("the file ends ", left, " bytes into a batch of ", size);
    unfinished_ = true;
    return std::nullopt;
  }
  if (depth_ == Depth::kWhole) {
    ASSIGN_OR_RETURN(const auto has_batch, Fill(size));
    if (!has_batch) return std::nullopt;
    const std::string_view bytes = Window().substr(0, size);
    if (bytes.size() < size) {
      stop_reason_ = "the file was truncated while it was read";
      return std::nullopt;
    }
    const uint32_t crc = ComputeBatchCrc(bytes);
    if (crc != header.crc) {
      stop_reason_ = absl::StrFormat(
          "the batch at offset %d has the CRC %08x, but the CRC of its bytes is %08x",
          header.base_offset.value(), header.crc, crc);
      return std::nullopt;
    }
  }
  const ScannedBatch batch{position_, header};
  position_ += size;
  return batch;
}

}  // namespace conclave::log
