#ifndef CONCLAVE_COMMON_DATA_RECORD_SNAPPY_CODEC_H_
#define CONCLAVE_COMMON_DATA_RECORD_SNAPPY_CODEC_H_

#include <cstddef>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/data/record/compression.h"

// Kafka's clients use snappy in two ways. librdkafka writes one raw block. Java clients use the
// framing of snappy-java ("xerial"): a header of 16 bytes, then blocks that begin with their size.
namespace conclave {

// Appends the compressed bytes to `out`, in the framing of snappy-java.
void CompressSnappy(std::string_view bytes, std::string& out);

// Decompresses both framings. A raw block has no end marker, so this class collects the whole input
// before it writes any output. It needs memory for the input and for one decompressed block.
class SnappyDecompressor : public Decompressor {
 public:
  explicit SnappyDecompressor(size_t max_block_bytes) : max_block_bytes_(max_block_bytes) {}

  absl::StatusOr<size_t> Step(std::string_view& in, char* out, size_t room) override;

 private:
  // Reads the next header or block of the input.
  absl::Status ReadNext();
  absl::Status DecompressBlock(std::string_view compressed);

  const size_t max_block_bytes_;
  std::string input_;
  size_t input_position_ = 0;
  std::string block_;
  size_t block_position_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_SNAPPY_CODEC_H_
