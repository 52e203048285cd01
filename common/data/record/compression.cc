#include "common/data/record/compression.h"

#include <lz4frame.h>
#include <zstd.h>
#include <zstd_errors.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/gzip_codec.h"
#include "common/data/record/snappy_codec.h"

namespace conclave {
namespace {

// Level 3 is a good balance of speed and size for log data. It is also Kafka's default.
constexpr int kZstdLevel = 3;
constexpr size_t kGrowBytes = 64 * 1024;

absl::Status Unsupported(Compression codec) {
  return MakeError(v1::UNSUPPORTED_COMPRESSION_TYPE, "there is no codec with the number ",
                   static_cast<int>(codec));
}

absl::Status CompressLz4(std::string_view bytes, std::string& out, int level) {
  LZ4F_preferences_t preferences;
  std::memset(&preferences, 0, sizeof(preferences));
  preferences.compressionLevel = level;
  preferences.frameInfo.blockMode = LZ4F_blockIndependent;
  preferences.frameInfo.blockSizeID = LZ4F_max64KB;
  const size_t start = out.size();
  const size_t bound = LZ4F_compressFrameBound(bytes.size(), &preferences);
  out.resize(start + bound);
  const size_t size =
      LZ4F_compressFrame(out.data() + start, bound, bytes.data(), bytes.size(), &preferences);
  if (LZ4F_isError(size) != 0) {
    return MakeError(v1::UNKNOWN_SERVER_ERROR, "lz4 could not compress: ", LZ4F_getErrorName(size));
  }
  out.resize(start + size);
  return absl::OkStatus();
}

absl::Status CompressZstd(std::string_view bytes, std::string& out, int level) {
  const size_t start = out.size();
  const size_t bound = ZSTD_compressBound(bytes.size());
  out.resize(start + bound);
  const size_t size = ZSTD_compress(out.data() + start, bound, bytes.data(), bytes.size(), level);
  if (ZSTD_isError(size) != 0) {
    return MakeError(v1::UNKNOWN_SERVER_ERROR,
                     "zstd could not compress: ", ZSTD_getErrorName(size));
  }
  out.resize(start + size);
  return absl::OkStatus();
}

// Enlarges the output buffer. It may exceed `limit` by one byte; if that byte is used, the output
// is too large.
void GrowOutput(std::string& out, size_t limit) {
  constexpr size_t kLargestStep = size_t{16} << 20;
  // Reserved pages take no memory until they are used, whereas each reallocation needs a copy.
  if (out.size() == kLargestStep) out.reserve(std::min(limit, kMaxUnpackedBytes) + 1);
  out.resize(std::min(out.size() + std::clamp(out.size(), kGrowBytes, kLargestStep), limit + 1));
}

class Lz4Decompressor : public Decompressor {
 public:
  Lz4Decompressor() {
    if (LZ4F_isError(LZ4F_createDecompressionContext(&context_, LZ4F_VERSION)) != 0) {
      context_ = nullptr;
    }
  }
  ~Lz4Decompressor() override { LZ4F_freeDecompressionContext(context_); }
  Lz4Decompressor(const Lz4Decompressor&) = delete;
  Lz4Decompressor& operator=(const Lz4Decompressor&) = delete;

  bool ready() const { return context_ != nullptr; }

  absl::StatusOr<size_t> Step(std::string_view& in, char* out, size_t room) override {
    size_t taken = in.size();
    const size_t expected = LZ4F_decompress(context_, out, &room, in.data(), &taken, nullptr);
    if (LZ4F_isError(expected) != 0) {
      const std::string_view error = LZ4F_getErrorName(expected);
      if (error == "ERROR_allocation_failed") return NoMemoryFor(Compression::kLz4);
      return MalformedData(Compression::kLz4, std::string(error));
    }
    in.remove_prefix(taken);
    at_frame_end_ = expected == 0;
    return room;
  }

 private:
  LZ4F_dctx* context_ = nullptr;
};

using ZstdContext = std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)>;

// Each thread keeps one decompression context, because creating one takes far longer than
// decompressing a small batch. A context that has grown beyond this size is not kept.
constexpr size_t kMaxKeptContextBytes = size_t{4} << 20;
ZstdContext& KeptZstdContext() {
  thread_local ZstdContext kept(nullptr, &ZSTD_freeDCtx);
  return kept;
}

class ZstdDecompressor : public Decompressor {
 public:
  ZstdDecompressor() : context_(std::move(KeptZstdContext())) {
    if (context_ == nullptr) context_.reset(ZSTD_createDCtx());
  }
  ~ZstdDecompressor() override {
    if (context_ == nullptr || ZSTD_sizeof_DCtx(context_.get()) > kMaxKeptContextBytes) return;
    if (ZSTD_isError(ZSTD_DCtx_reset(context_.get(), ZSTD_reset_session_only)) != 0) return;
    KeptZstdContext() = std::move(context_);
  }
  ZstdDecompressor(const ZstdDecompressor&) = delete;
  ZstdDecompressor& operator=(const ZstdDecompressor&) = delete;

  bool ready() const { return context_ != nullptr; }

  absl::StatusOr<size_t> Step(std::string_view& in, char* out, size_t room) override {
    ZSTD_inBuffer from = {in.data(), in.size(), 0};
    ZSTD_outBuffer to = {out, room, 0};
    const size_t expected = ZSTD_decompressStream(context_.get(), &to, &from);
    if (ZSTD_isError(expected) != 0) {
      if (ZSTD_getErrorCode(expected) == ZSTD_error_memory_allocation) {
        return NoMemoryFor(Compression::kZstd);
      }
      return MalformedData(Compression::kZstd, ZSTD_getErrorName(expected));
    }
    in.remove_prefix(from.pos);
    at_frame_end_ = expected == 0;
    return to.pos;
  }

 private:
  ZstdContext context_;
};

template <class Codec>
absl::StatusOr<std::unique_ptr<Decompressor>> CreateDecompressor(Compression codec) {
  auto decompressor = std::make_unique<Codec>();
  if (!decompressor->ready()) {
    return NoMemoryFor(codec);
  }
  return decompressor;
}

}  // namespace

absl::Status Compress(Compression codec, std::string_view bytes, std::string& out,
                      std::optional<int> level) {
  switch (codec) {
    case Compression::kNone:
      out.append(bytes);
      return absl::OkStatus();
    case Compression::kGzip:
      return CompressGzip(bytes, out, level.value_or(Z_DEFAULT_COMPRESSION));
    case Compression::kSnappy:
      CompressSnappy(bytes, out);
      return absl::OkStatus();
    case Compression::kLz4:
      return CompressLz4(bytes, out, level.value_or(0));
    case Compression::kZstd:
      return CompressZstd(bytes, out, level.value_or(kZstdLevel));
    default:
      return Unsupported(codec);
  }
}

absl::StatusOr<std::unique_ptr<Decompressor>> Decompressor::Create(Compression codec,
                                                                   size_t limit) {
  switch (codec) {
    case Compression::kGzip:
      return CreateDecompressor<GzipDecompressor>(codec);
    case Compression::kSnappy:
      return std::make_unique<SnappyDecompressor>(limit);
    case Compression::kLz4:
      return CreateDecompressor<Lz4Decompressor>(codec);
    case Compression::kZstd:
      return CreateDecompressor<ZstdDecompressor>(codec);
    default:
      return Unsupported(codec);
  }
}

absl::Status MalformedData(Compression codec, const std::string& why) {
  return MakeError(v1::INVALID_RECORD, "its ", CompressionName(codec), " data is malformed: ", why);
}

absl::Status NoMemoryFor(Compression codec) {
  return MakeError(v1::OUT_OF_RESOURCES, "not enough memory to decompress ", CompressionName(codec),
                   " data");
}

absl::Status IncompleteFrame(Compression codec) {
  return MalformedData(codec, "it ends within a frame");
}

absl::Status DecompressesToTooMuch(Compression codec, size_t limit) {
  return MakeError(v1::MESSAGE_TOO_LARGE, "its ", CompressionName(codec),
                   " data decompresses to more than ", limit, " bytes");
}

absl::StatusOr<std::string> Decompress(Compression codec, std::string_view bytes, size_t limit) {
  if (codec == Compression::kNone) {
    if (bytes.size() > limit) return DecompressesToTooMuch(codec, limit);
    return std::string(bytes);
  }
  ASSIGN_OR_RETURN(const auto decompressor, Decompressor::Create(codec, limit));
  std::string out;
  size_t have = 0;
  for (;;) {
    if (have == out.size()) GrowOutput(out, limit);
    const size_t left = bytes.size();
    ASSIGN_OR_RETURN(const auto written,
                     decompressor->Step(bytes, out.data() + have, out.size() - have));
    have += written;
    if (have > limit) return DecompressesToTooMuch(codec, limit);
    if (bytes.empty() && decompressor->at_frame_end()) break;
    if (written == 0 && bytes.size() == left) return IncompleteFrame(codec);
  }
  out.resize(have);
  return out;
}

}  // namespace conclave
