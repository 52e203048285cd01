#include "common/network/grpc/limits/frame_meter.h"

#include <algorithm>

namespace conclave {
namespace {

// A frame header begins with a length of three bytes and the type (RFC 9113, section 4.1).
constexpr size_t kFrameHeaderBytes = 9;
constexpr size_t kDataFrameType = 0;

}  // namespace

int64_t FrameMeter::Add(std::string_view bytes) {
  size_t units = 0;
  while (!bytes.empty()) {
    const size_t skipped = std::min(bytes_to_skip_, bytes.size());
    bytes_to_skip_ -= skipped;
    const std::string_view part = bytes.substr(skipped, kFrameHeaderBytes - header_.size());
    header_ += part;
    bytes.remove_prefix(skipped + part.size());
    if (header_.size() < kFrameHeaderBytes) break;
    const auto byte = [this](size_t index) -> size_t {
      return static_cast<uint8_t>(header_[index]);
    };
    bytes_to_skip_ = byte(0) << 16 | byte(1) << 8 | byte(2);
    units += 1 + (byte(3) == kDataFrameType ? 0 : bytes_to_skip_ >> 10);
    header_.clear();
  }
  return static_cast<int64_t>(units);
}

}  // namespace conclave
