#include "common/data/record/gzip_codec.h"

#include <algorithm>
#include <limits>

#include "common/base/error/error.h"

namespace conclave {
namespace {

// Adding 16 selects the gzip format instead of zlib's own.
constexpr int kWindowBits = MAX_WBITS + 16;
// This is zlib's default.
constexpr int kMemoryLevel = 8;

void SetBuffers(z_stream& stream, std::string_view in, char* out, size_t room) {
  constexpr size_t kMax = std::numeric_limits<uInt>::max();
  // zlib does not modify its input.
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(in.data()));
  stream.avail_in = static_cast<uInt>(std::min(in.size(), kMax));
  stream.next_out = reinterpret_cast<Bytef*>(out);
  stream.avail_out = static_cast<uInt>(std::min(room, kMax));
}

}  // namespace

absl::Status CompressGzip(std::string_view bytes, std::string& out, int level) {
  z_stream stream = {};
  int result =
      deflateInit2(&stream, level, Z_DEFLATED, kWindowBits, kMemoryLevel, Z_DEFAULT_STRATEGY);
  if (result == Z_OK) {
    const size_t start = out.size();
    out.resize(start + deflateBound(&stream, bytes.size()));
    SetBuffers(stream, bytes, out.data() + start, out.size() - start);
    result = deflate(&stream, Z_FINISH);
    out.resize(start + stream.total_out);
    deflateEnd(&stream);
  }
  if (result == Z_STREAM_END) return absl::OkStatus();
  return MakeError(v1::UNKNOWN_SERVER_ERROR, "gzip could not compress: ", zError(result));
}

GzipDecompressor::GzipDecompressor() : ready_(inflateInit2(&stream_, kWindowBits) == Z_OK) {}

GzipDecompressor::~GzipDecompressor() { inflateEnd(&stream_); }

absl::StatusOr<size_t> GzipDecompressor::Step(std::string_view& in, char* out, size_t room) {
  if (at_frame_end_) inflateReset(&stream_);
  SetBuffers(stream_, in, out, room);
  const size_t in_before = stream_.avail_in;
  const size_t out_before = stream_.avail_out;
  const int result = inflate(&stream_, Z_NO_FLUSH);
  if (result == Z_MEM_ERROR) return NoMemoryFor(Compression::kGzip);
  // Z_BUF_ERROR only means that zlib needs more input.
  if (result != Z_OK && result != Z_STREAM_END && result != Z_BUF_ERROR) {
    return MalformedData(Compression::kGzip, stream_.msg != nullptr ? stream_.msg : zError(result));
  }
  in.remove_prefix(in_before - stream_.avail_in);
  at_frame_end_ = result == Z_STREAM_END;
  return out_before - stream_.avail_out;
}

}  // namespace conclave
