#include "common/data/record/snappy_codec.h"

#include <snappy.h>

#include <cstdint>
#include <utility>

#include "common/base/error/status_macros.h"
#include "common/data/record/batch_header.h"

namespace conclave {
namespace {

// The header consists of the magic bytes, the version, and the oldest compatible version.
constexpr std::string_view kHeader("\x82SNAPPY\0\0\0\0\1\0\0\0\1", 16);
// Readers ignore the versions, because some clients write them in the wrong byte order.
constexpr std::string_view kMagic = kHeader.substr(0, 8);
constexpr size_t kSizeBytes = sizeof(uint32_t);
// This is the default of snappy-java.
constexpr size_t kBlockBytes = size_t{32} << 10;
// At best, snappy encodes 64 bytes in 3.
constexpr size_t kMaxExpansion = 22;

}  // namespace

void CompressSnappy(std::string_view bytes, std::string& out) {
  out.append(kHeader);
  for (size_t at = 0; at < bytes.size(); at += kBlockBytes) {
    const std::string_view block = bytes.substr(at, kBlockBytes);
    const size_t start = out.size() + kSizeBytes;
    out.resize(start + snappy::MaxCompressedLength(block.size()));
    size_t size = 0;
    snappy::RawCompress(block.data(), block.size(), out.data() + start, &size);
    StoreBigEndian(static_cast<uint32_t>(size), out.data() + start - kSizeBytes);
    out.resize(start + size);
  }
}

absl::StatusOr<size_t> SnappyDecompressor::Step(std::string_view& in, char* out, size_t room) {
  if (!in.empty() || input_.empty()) {
    input_.append(std::exchange(in, std::string_view()));
    return size_t{0};
  }
  while (block_position_ == block_.size() && input_position_ < input_.size()) {
    RETURN_IF_ERROR(ReadNext());
  }
  const size_t written = block_.copy(out, room, block_position_);
  block_position_ += written;
  at_frame_end_ = block_position_ == block_.size() && input_position_ == input_.size();
  return written;
}

absl::Status SnappyDecompressor::ReadNext() {
  const std::string_view rest = std::string_view(input_).substr(input_position_);
  if (!input_.starts_with(kMagic)) {
    input_position_ = input_.size();
    return DecompressBlock(rest);
  }
  if (rest.starts_with(kMagic) && rest.size() >= kHeader.size()) {
    input_position_ += kHeader.size();
    return absl::OkStatus();
  }
  if (rest.size() < kSizeBytes) return IncompleteFrame(Compression::kSnappy);
  const size_t size = LoadBigEndian<uint32_t>(rest.data());
  if (size > rest.size() - kSizeBytes) return IncompleteFrame(Compression::kSnappy);
  input_position_ += kSizeBytes + size;
  return DecompressBlock(rest.substr(kSizeBytes, size));
}

absl::Status SnappyDecompressor::DecompressBlock(std::string_view compressed) {
  size_t size = 0;
  // The second condition keeps a few bytes from causing a large allocation.
  if (!snappy::GetUncompressedLength(compressed.data(), compressed.size(), &size) ||
      size > kMaxExpansion * compressed.size()) {
    return MalformedData(Compression::kSnappy, "a block has an invalid size");
  }
  if (size > max_block_bytes_) return DecompressesToTooMuch(Compression::kSnappy, max_block_bytes_);
  block_.resize(size);
  block_position_ = 0;
  if (!snappy::RawUncompress(compressed.data(), compressed.size(), block_.data())) {
    return MalformedData(Compression::kSnappy, "a block is invalid");
  }
  return absl::OkStatus();
}

}  // namespace conclave
