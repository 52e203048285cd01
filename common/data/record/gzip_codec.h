#ifndef CONCLAVE_COMMON_DATA_RECORD_GZIP_CODEC_H_
#define CONCLAVE_COMMON_DATA_RECORD_GZIP_CODEC_H_

#include <zlib.h>

#include <cstddef>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/data/record/compression.h"

namespace conclave {

// Appends `bytes` to `out` as one gzip member (RFC 1952). `bytes` must be smaller than 2 GiB.
absl::Status CompressGzip(std::string_view bytes, std::string& out,
                          int level = Z_DEFAULT_COMPRESSION);

// Decompresses one or more gzip members.
class GzipDecompressor : public Decompressor {
 public:
  GzipDecompressor();
  ~GzipDecompressor() override;
  GzipDecompressor(const GzipDecompressor&) = delete;
  GzipDecompressor& operator=(const GzipDecompressor&) = delete;

  // Returns false if zlib could not allocate its memory.
  bool ready() const { return ready_; }

  absl::StatusOr<size_t> Step(std::string_view& in, char* out, size_t room) override;

 private:
  z_stream stream_ = {};
  const bool ready_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_GZIP_CODEC_H_
