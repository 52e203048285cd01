// Replaces functions of the gRPC library, like grpc_window_updates.cc (docs/decisions/0051). Only
// the two servers are linked with this file. It closes three ways in which a client can make gRPC
// 1.51 use any amount of memory, before the server has seen a call:
//
// - gRPC collects a header before it checks its size, and counts each CONTINUATION frame by itself
//   (CVE-2023-33953).
// - gRPC applies its limits for headers and streams only after the client has acknowledged them.
// - A stream that the client resets no longer counts as open, but still has its memory
//   (CVE-2023-44487).
//
// An error of one of these functions ends the connection.
#include "common/network/grpc/grpc_input_limits.h"

#include <dlfcn.h>
#include <glog/logging.h>
#include <grpc/slice.h>
#include <grpcpp/version_info.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "common/base/error/error.h"
#include "common/base/executor/mutex.h"
#include "common/network/grpc/grpc_connection_limits.h"
#include "common/network/grpc/grpc_options.h"

#if GRPC_CPP_VERSION_MAJOR == 1 && GRPC_CPP_VERSION_MINOR == 51

struct grpc_chttp2_stream;
struct grpc_chttp2_transport;

namespace grpc_core {

// The first members of gRPC's class. There is one object for each connection.
class HPackParser {
 public:
  struct LogInfo {
    uint32_t stream_id;
    uint8_t type;
    bool is_client;
  };

  ~HPackParser();
  absl::Status Parse(const grpc_slice& slice, bool is_last);

  void* metadata_buffer;
  // These three are a std::vector with the bytes of an incomplete header.
  void* unparsed_begin;
  void* unparsed_end;
  void* unparsed_capacity;
  // 0 if a CONTINUATION frame follows.
  uint8_t boundary;
  uint8_t priority;
  uint8_t table_updates_allowed;
  uint32_t frame_length;
  uint32_t metadata_size_limit;
  LogInfo log_info;
};

}  // namespace grpc_core

namespace conclave {
namespace {

using grpc_core::HPackParser;
using grpc_transport::kMaxConcurrentStreams;
using grpc_transport::kMaxHeaderBytes;
using FrameParser = absl::Status(void*, grpc_chttp2_transport*, grpc_chttp2_stream*,
                                 const grpc_slice&, int);

constexpr char kParse[] = "_ZN9grpc_core11HPackParser5ParseERK10grpc_sliceb";
constexpr char kConstructor[] = "_ZN9grpc_core11HPackParserC1Ev";
constexpr char kDestructor[] = "_ZN9grpc_core11HPackParserD1Ev";
constexpr char kBeginFrame[] =
    "_ZN9grpc_core11HPackParser10BeginFrameEP19grpc_metadata_batchjNS0_8BoundaryENS0_8PriorityENS0_"
    "7LogInfoE";
constexpr char kParseHeaders[] =
    "_Z31grpc_chttp2_header_parser_parsePvP21grpc_chttp2_transportP18grpc_chttp2_streamRK10grpc_"
    "slicei";
constexpr char kParseReset[] =
    "_Z35grpc_chttp2_rst_stream_parser_parsePvP21grpc_chttp2_transportP18grpc_chttp2_"
    "streamRK10grpc_slicei";

// gRPC parses an incomplete header again with each piece, so many small pieces cost much time.
constexpr int kMaxHeaderPieces = 64;
// A client may cancel all its calls at once.
constexpr int kMaxResetsPerSecond = kMaxConcurrentStreams + 200;

// Returns a function of the gRPC library, and not the one that replaces it.
template <class Function>
Function* LibraryFunction(const char* name) {
  return reinterpret_cast<Function*>(dlsym(RTLD_NEXT, name));
}

absl::Status EndConnection(const char* reason) {
  LOG_EVERY_T(WARNING, 5) << "closed a gRPC connection, because its peer " << reason;
  return absl::ResourceExhaustedError(reason);
}

// The header blocks of which only a part has arrived. Thread-safe.
class UnfinishedHeaders {
 public:
  // It is never destroyed, because gRPC's threads may outlive main().
  static UnfinishedHeaders& Get() {
    static auto* const headers = new UnfinishedHeaders;
    return *headers;
  }

  // Returns false if a further piece would exceed a limit of the block.
  bool HasRoom(const HPackParser* parser, size_t bytes) {
    if (count_ == 0) return bytes <= kMaxHeaderBytes;
    const MutexLock lock(mutex_);
    const auto found = blocks_.find(parser);
    const Block block = found == blocks_.end() ? Block() : found->second;
    return block.bytes + bytes <= kMaxHeaderBytes && block.pieces < kMaxHeaderPieces;
  }

  void AddPiece(const HPackParser* parser, size_t bytes) {
    const MutexLock lock(mutex_);
    Block& block = blocks_[parser];
    block.bytes += bytes;
    ++block.pieces;
    count_ = blocks_.size();
  }

  void Forget(const HPackParser* parser) {
    if (count_ == 0) return;
    const MutexLock lock(mutex_);
    blocks_.erase(parser);
    count_ = blocks_.size();
  }

 private:
  struct Block {
    size_t bytes = 0;
    int pieces = 0;
  };

  Mutex mutex_;
  std::map<const HPackParser*, Block> blocks_ ABSL_GUARDED_BY(mutex_);
  std::atomic<size_t> count_ = 0;
};

// The streams that the peers of all connections have reset in this second. Thread-safe.
class RecentResets {
 public:
  static RecentResets& Get() {
    static auto* const resets = new RecentResets;
    return *resets;
  }

  // Returns false if the connection exceeds its limit.
  bool Add(const grpc_chttp2_transport* connection) {
    const auto now = std::chrono::steady_clock::now();
    const MutexLock lock(mutex_);
    if (now - second_began_ >= std::chrono::seconds(1)) {
      second_began_ = now;
      resets_.clear();
    }
    if (++resets_[connection] <= kMaxResetsPerSecond) return true;
    // The next connection may get the same address in memory.
    resets_.erase(connection);
    return false;
  }

 private:
  Mutex mutex_;
  std::chrono::steady_clock::time_point second_began_ ABSL_GUARDED_BY(mutex_);
  std::map<const grpc_chttp2_transport*, int> resets_ ABSL_GUARDED_BY(mutex_);
};

// True while CheckGrpcInputLimits() provokes an error, which is then not logged.
thread_local bool is_checking_limits = false;

// Returns true if the library's own code calls the Parse() of this file.
bool LibraryUsesOurParser() {
  auto* const construct = LibraryFunction<void(void*)>(kConstructor);
  auto* const begin_frame =
      LibraryFunction<void(void*, void*, uint32_t, uint8_t, uint8_t, HPackParser::LogInfo)>(
          kBeginFrame);
  auto* const parse_headers = LibraryFunction<FrameParser>(kParseHeaders);
  if (construct == nullptr || begin_frame == nullptr || parse_headers == nullptr) return false;
  // This is much more than the size of the library's class.
  std::vector<std::max_align_t> memory(1024);
  construct(memory.data());
  begin_frame(memory.data(), nullptr, 12345, 2, 0, {77, 0, true});
  auto* const parser = reinterpret_cast<HPackParser*>(memory.data());
  const bool has_layout = parser->boundary == 2 && parser->metadata_size_limit == 12345 &&
                          parser->log_info.stream_id == 77 && parser->log_info.is_client;
  // Each byte is the valid header ":method: GET".
  const std::string headers(kMaxHeaderBytes + 1, '\x82');
  is_checking_limits = true;
  const absl::Status result = parse_headers(
      parser, nullptr, nullptr, grpc_slice_from_static_buffer(headers.data(), headers.size()), 0);
  is_checking_limits = false;
  parser->~HPackParser();
  return has_layout && absl::IsResourceExhausted(result);
}

}  // namespace

absl::Status CheckGrpcInputLimits() {
  bool is_replaced = AreGrpcConnectionsLimited();
  for (const char* name : {kParse, kDestructor, kParseReset}) {
    const void* const original = dlsym(RTLD_NEXT, name);
    is_replaced = is_replaced && original != nullptr && original != dlsym(RTLD_DEFAULT, name);
  }
  if (is_replaced && LibraryUsesOurParser()) return absl::OkStatus();
  return MakeError(v1::INVALID_CONFIG,
                   "the limits for HTTP/2 do not work with the gRPC library of this "
                   "machine, so any client "
                   "could exhaust the memory of this node. Install the version of gRPC that this "
                   "program was built "
                   "with (1.51), or build the program on this machine");
}

}  // namespace conclave

grpc_core::HPackParser::~HPackParser() {
  static auto* const original =
      conclave::LibraryFunction<void(HPackParser*)>(conclave::kDestructor);
  conclave::UnfinishedHeaders::Get().Forget(this);
  original(this);
}

absl::Status grpc_core::HPackParser::Parse(const grpc_slice& slice, bool is_last) {
  using namespace conclave;
  static auto* const original =
      LibraryFunction<absl::Status(HPackParser*, const grpc_slice&, bool)>(kParse);
  UnfinishedHeaders& unfinished = UnfinishedHeaders::Get();
  if (!unfinished.HasRoom(this, GRPC_SLICE_LENGTH(slice))) {
    return is_checking_limits
               ? absl::ResourceExhaustedError("")
               : EndConnection(
                     "has sent more than 24 KiB of headers, or sent them in too many pieces");
  }
  // gRPC's limit is 16 MiB until the client has acknowledged the settings.
  if (!log_info.is_client && metadata_size_limit > kMaxHeaderBytes) {
    metadata_size_limit = kMaxHeaderBytes;
    // The ids of a client's streams are odd, and they grow.
    if (log_info.stream_id / 2 > kMaxConcurrentStreams) {
      return EndConnection("has opened too many streams without acknowledging the settings");
    }
  }
  absl::Status result = original(this, slice, is_last);
  // gRPC drops the headers of a closed stream. It sets `boundary` wrongly for them, but it keeps
  // nothing except an incomplete header.
  const bool keeps_headers = metadata_buffer != nullptr && boundary == 0;
  if (is_last && !keeps_headers && unparsed_begin == unparsed_end) {
    unfinished.Forget(this);
  } else {
    unfinished.AddPiece(this, GRPC_SLICE_LENGTH(slice));
  }
  return result;
}

// gRPC calls this only for streams that are still open.
absl::Status grpc_chttp2_rst_stream_parser_parse(void* parser, grpc_chttp2_transport* connection,
                                                 grpc_chttp2_stream* stream,
                                                 const grpc_slice& slice, int is_last) {
  using namespace conclave;
  static auto* const original = LibraryFunction<FrameParser>(kParseReset);
  if (is_last != 0 && !RecentResets::Get().Add(connection))
    return EndConnection("resets too many streams");
  return original(parser, connection, stream, slice, is_last);
}

#else

// gRPC has corrected all three in version 1.60.
static_assert(GRPC_CPP_VERSION_MAJOR > 1 || GRPC_CPP_VERSION_MINOR >= 60,
              "this version of gRPC lets any client exhaust the memory of a server");

absl::Status conclave::CheckGrpcInputLimits() { return absl::OkStatus(); }

#endif
