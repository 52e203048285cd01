#include "broker/log/segments/interrupted_write.h"

#include <string>
#include <string_view>

#include "common/base/error/status_macros.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"

namespace conclave::log {
namespace {

// The greatest value of max.message.bytes. An interrupted batch cannot be longer.
constexpr uint64_t kLargestBatch = uint64_t{32} << 20;

// Returns true if `bytes` begin with a complete, valid batch.
bool BeginsWithBatch(std::string_view bytes) {
  if (bytes.size() < kBatchHeaderBytes) return false;
  const BatchHeader header = ParseBatchHeader(bytes);
  if (!CheckBatchHeader(header).ok()) return false;
  const auto size = static_cast<uint64_t>(header.size_bytes());
  return size <= bytes.size() && ComputeBatchCrc(bytes.substr(0, size)) == header.crc;
}

}  // namespace

absl::StatusOr<bool> IsInterruptedWrite(const File& file, uint64_t from) {
  const uint64_t left = file.size() - from;
  if (left < kBatchHeaderBytes) return true;
  if (left > kLargestBatch) return false;
  ASSIGN_OR_RETURN(const auto bytes, file.ReadAt(from, left));
  const BatchHeader header = ParseBatchHeader(bytes);
  // The CRC does not cover the length field. If the CRC is correct, the batch is complete and only
  // its length is damaged.
  if (ComputeBatchCrc(bytes) == header.crc) return false;
  std::string next(sizeof(int64_t), '\0');
  StoreBigEndian(header.next_offset().value(), next.data());
  for (size_t at = bytes.find(next, kBatchHeaderBytes); at != std::string::npos;
       at = bytes.find(next, at + 1)) {
    if (BeginsWithBatch(std::string_view(bytes).substr(at))) return false;
  }
  return true;
}

}  // namespace conclave::log
