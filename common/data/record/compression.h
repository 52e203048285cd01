#ifndef CONCLAVE_COMMON_DATA_RECORD_COMPRESSION_H_
#define CONCLAVE_COMMON_DATA_RECORD_COMPRESSION_H_

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/data/record/batch_header.h"

// Compression of record batches. lz4 uses the standard frame format with independent blocks, as
// Kafka requires for v2 batches (KIP-57). zstd follows KIP-110. gzip_codec.h and snappy_codec.h
// describe the other two formats.
namespace conclave {

// Appends the compressed bytes to `out`. `level` must be valid for the codec; snappy ignores it.
absl::Status Compress(Compression codec, std::string_view bytes, std::string& out,
                      std::optional<int> level = std::nullopt);

// Decompresses one or more complete frames. Returns INVALID_RECORD if the input is malformed, and
// MESSAGE_TOO_LARGE if the result exceeds `limit` bytes. The memory needed is at most twice `limit`
// plus the codec's window (up to 128 MiB for zstd).
absl::StatusOr<std::string> Decompress(Compression codec, std::string_view bytes, size_t limit);

// Decompresses frames step by step, for callers that do not need all of the output at once. Not
// thread-safe.
class Decompressor {
 public:
  // Creates a decompressor for `codec`. Returns UNSUPPORTED_COMPRESSION_TYPE for kNone, and
  // OUT_OF_RESOURCES if there is not enough memory. Snappy decompresses whole blocks, and refuses
  // those of more than `limit` bytes.
  static absl::StatusOr<std::unique_ptr<Decompressor>> Create(Compression codec, size_t limit);
  virtual ~Decompressor() = default;

  // Decompresses a part of the input. Removes the bytes that were read from the front of `in`, and
  // writes up to `room` bytes to `out`. Returns the number of bytes written. An empty `in` means
  // that the input has ended. Returns INVALID_RECORD if the input is malformed; the
  // decompressor must not be used after that.
  virtual absl::StatusOr<size_t> Step(std::string_view& in, char* out, size_t room) = 0;

  // Returns true if the input so far ends exactly at the end of a frame.
  bool at_frame_end() const { return at_frame_end_; }

 protected:
  bool at_frame_end_ = false;
};

// The error for input that the codec cannot decompress.
absl::Status MalformedData(Compression codec, const std::string& why);

// The error for a codec that cannot allocate its memory.
absl::Status NoMemoryFor(Compression codec);

// The error for compressed input that ends in the middle of a frame.
absl::Status IncompleteFrame(Compression codec);

// The error for records that decompress to more than `limit` bytes.
absl::Status DecompressesToTooMuch(Compression codec, size_t limit);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_COMPRESSION_H_
