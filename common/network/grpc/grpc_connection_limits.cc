// Replaces functions of the gRPC library, like grpc_input_limits.cc, to apply GrpcLimits
// (docs/decisions/0061). gRPC collects a message of up to 4 GiB before it checks the size, for any
// number of streams. Its interface shows neither these bytes nor the connections.
//
// It also limits the work that frames cause on the network threads (docs/decisions/0051).
#include "common/network/grpc/grpc_connection_limits.h"

#include <dlfcn.h>
#include <glog/logging.h>
#include <grpc/slice.h>
#include <grpcpp/version_info.h>

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "absl/types/variant.h"
#include "common/base/budget/grpc_limits.h"
#include "common/base/executor/mutex.h"
#include "common/data/config/ip_address.h"
#include "common/network/grpc/grpc_options.h"
#include "common/network/grpc/limits/frame_meter.h"
#include "common/network/grpc/limits/limited_connection.h"
#include "common/network/sockets/connection_counters.h"
#include "common/network/sockets/socket_reference.h"
#include "common/network/sockets/work_allowance.h"

#if GRPC_CPP_VERSION_MAJOR == 1 && GRPC_CPP_VERSION_MINOR == 51

namespace grpc_core {
class ChannelArgs;
struct Pending {};
class SliceBuffer {
 public:
  grpc_slice_buffer slices;
};
}  // namespace grpc_core

struct grpc_endpoint;
struct grpc_chttp2_stream {
  ~grpc_chttp2_stream();
};
struct grpc_chttp2_transport {
  grpc_chttp2_transport(const grpc_core::ChannelArgs& arguments, grpc_endpoint* endpoint,
                        bool is_client);
  ~grpc_chttp2_transport();
};
int grpc_endpoint_get_fd(grpc_endpoint* endpoint);
absl::string_view grpc_endpoint_get_peer(grpc_endpoint* endpoint);

namespace conclave {
namespace {

constexpr char kNewConnection[] =
    "_ZN21grpc_chttp2_transportC1ERKN9grpc_core11ChannelArgsEP13grpc_endpointb";
constexpr char kEndConnection[] = "_ZN21grpc_chttp2_transportD1Ev";
constexpr char kEndStream[] = "_ZN18grpc_chttp2_streamD1Ev";
constexpr char kParseData[] =
    "_Z29grpc_chttp2_data_parser_parsePvP21grpc_chttp2_transportP18grpc_chttp2_streamRK10grpc_"
    "slicei";
constexpr char kTakeMessage[] =
    "_Z40grpc_deframe_unprocessed_incoming_framesP18grpc_chttp2_streamPlPN9grpc_"
    "core11SliceBufferEPj";
constexpr char kParseFrames[] =
    "_Z24grpc_chttp2_perform_readP21grpc_chttp2_transportRK10grpc_slice";
constexpr char kParsePing[] =
    "_Z29grpc_chttp2_ping_parser_parsePvP21grpc_chttp2_transportP18grpc_chttp2_streamRK10grpc_"
    "slicei";
constexpr char kSendGoaway[] = "_Z25grpc_chttp2_goaway_appendjjRK10grpc_sliceP17grpc_slice_buffer";

constexpr size_t kMessagePrefixBytes = 5;
constexpr size_t kPieceOverheadBytes = 128;
// A piece keeps the whole buffer of its read from the socket in memory, so small ones are copied.
constexpr size_t kSmallPieceBytes = 4 << 10;
// A message that is only a little too large still gets gRPC's error, which names the limit.
constexpr size_t kMaxUnreadBytes = size_t{2} * grpc_transport::kMaxMessageBytes;

template <class Function>
Function* Original(const char* name) {
  return reinterpret_cast<Function*>(dlsym(RTLD_NEXT, name));
}

// The accepted connections, and the bytes that gRPC has collected for their streams. Thread-safe.
class AcceptedConnections {
 public:
  static AcceptedConnections& Get() {
    static auto* const connections = new AcceptedConnections;
    return *connections;
  }

  void Add(const grpc_chttp2_transport* connection, const std::string& peer,
           SocketReference socket) {
    auto admitted = LimitedConnection::Admit(limits_, peer, socket);
    if (admitted == nullptr) return;
    const MutexLock lock(mutex_);
    peers_[connection] = std::move(admitted);
  }

  void Remove(const grpc_chttp2_transport* connection) {
    const MutexLock lock(mutex_);
    peers_.erase(connection);
  }

  // Returns false if the stream has too many bytes.
  bool AddPiece(const grpc_chttp2_transport* connection, const grpc_chttp2_stream* stream,
                size_t bytes) {
    const MutexLock lock(mutex_);
    const auto peer = peers_.find(connection);
    if (peer == peers_.end()) return true;
    Unread& unread =
        streams_.try_emplace(stream, limits_.memory, peer->second->peer()).first->second;
    unread.bytes += bytes;
    unread.charge.Set(unread.charge.bytes() + bytes + kPieceOverheadBytes);
    if (unread.bytes <= kMaxUnreadBytes) return true;
    LOG_EVERY_T(WARNING, 5) << "closed a connection of the gRPC client at "
                            << HostOfPeer(peer->second->peer())
                            << ", because it sends a message of more than 64 MiB";
    return false;
  }

  void RemoveMessage(const grpc_chttp2_stream* stream, size_t bytes) {
    const MutexLock lock(mutex_);
    const auto found = streams_.find(stream);
    if (found == streams_.end()) return;
    Unread& unread = found->second;
    const size_t left = unread.bytes - std::min(unread.bytes, bytes);
    unread.charge.Set(left == 0 ? 0 : unread.charge.bytes() * left / unread.bytes);
    unread.bytes = left;
  }

  void RemoveStream(const grpc_chttp2_stream* stream) {
    const MutexLock lock(mutex_);
    streams_.erase(stream);
  }

 private:
  struct Unread {
    Unread(ConnectionMemoryLimiter& memory, const std::string& peer) : charge(memory, peer) {}

    size_t bytes = 0;
    // Counts the bytes, and the overhead of their pieces.
    ConnectionMemoryLimiter::Charge charge;
  };

  GrpcLimits& limits_ = GrpcLimits::OfProcess();
  Mutex mutex_;
  std::unordered_map<const grpc_chttp2_transport*, std::unique_ptr<LimitedConnection>> peers_
      ABSL_GUARDED_BY(mutex_);
  std::unordered_map<const grpc_chttp2_stream*, Unread> streams_ ABSL_GUARDED_BY(mutex_);
};

// Counts the frames of the accepted connections that have not logged in. Thread-safe.
class StrangerFrames {
 public:
  static StrangerFrames& Get() {
    static auto* const frames = new StrangerFrames;
    return *frames;
  }

  void Add(const grpc_chttp2_transport* connection, std::string peer, int socket) {
    std::shared_ptr<WorkAllowance> allowance = WorkAllowance::Of(socket);
    if (allowance == nullptr) return;
    const MutexLock lock(mutex_);
    strangers_[connection] = {std::move(peer), std::move(allowance), FrameMeter()};
    count_ = strangers_.size();
  }

  void Remove(const grpc_chttp2_transport* connection) {
    const MutexLock lock(mutex_);
    strangers_.erase(connection);
    count_ = strangers_.size();
  }

  // Returns false if the connection must be closed, and `bytes` must not be parsed.
  bool Admit(const grpc_chttp2_transport* connection, std::string_view bytes) {
    Stranger* const stranger = Find(connection);
    if (stranger == nullptr) return true;
    if (stranger->allowance->is_lifted()) {
      Remove(connection);
      return true;
    }
    if (stranger->allowance->Spend(stranger->meter.Add(bytes))) return true;
    ++ProcessConnectionCounters().evicted;
    LOG_EVERY_T(WARNING, 5) << "closed a connection of the gRPC client at "
                            << HostOfPeer(stranger->peer)
                            << ", because its address has sent too many HTTP/2 frames without a "
                               "login. If many clients share that address, raise "
                               "security.connections.per.second";
    return false;
  }

 private:
  struct Stranger {
    std::string peer;
    std::shared_ptr<WorkAllowance> allowance;
    FrameMeter meter;
  };

  // The result needs no lock, because gRPC uses a connection on only one thread at a time.
  Stranger* Find(const grpc_chttp2_transport* connection) {
    if (count_ == 0) return nullptr;
    const MutexLock lock(mutex_);
    const auto found = strangers_.find(connection);
    return found == strangers_.end() ? nullptr : &found->second;
  }

  Mutex mutex_;
  std::unordered_map<const grpc_chttp2_transport*, Stranger> strangers_ ABSL_GUARDED_BY(mutex_);
  std::atomic<size_t> count_ = 0;
};

// Becomes true when gRPC queues a GOAWAY frame on this thread.
thread_local bool has_queued_goaway = false;

}  // namespace

bool AreGrpcConnectionsLimited() {
  for (const char* name : {kNewConnection, kEndConnection, kEndStream, kParseData, kTakeMessage,
                           kParseFrames, kParsePing, kSendGoaway}) {
    const void* const original = dlsym(RTLD_NEXT, name);
    if (original == nullptr || original == dlsym(RTLD_DEFAULT, name)) return false;
  }
  return true;
}

}  // namespace conclave

grpc_chttp2_transport::grpc_chttp2_transport(const grpc_core::ChannelArgs& arguments,
                                             grpc_endpoint* endpoint, bool is_client) {
  using namespace conclave;
  static auto* const original =
      Original<void(void*, const grpc_core::ChannelArgs&, grpc_endpoint*, bool)>(kNewConnection);
  if (!is_client) {
    const std::string peer(grpc_endpoint_get_peer(endpoint));
    const int socket = grpc_endpoint_get_fd(endpoint);
    AcceptedConnections::Get().Add(this, peer, SocketReference(socket));
    StrangerFrames::Get().Add(this, peer, socket);
  }
  original(this, arguments, endpoint, is_client);
}

grpc_chttp2_transport::~grpc_chttp2_transport() {
  static auto* const original = conclave::Original<void(void*)>(conclave::kEndConnection);
  conclave::AcceptedConnections::Get().Remove(this);
  conclave::StrangerFrames::Get().Remove(this);
  original(this);
}

grpc_chttp2_stream::~grpc_chttp2_stream() {
  static auto* const original = conclave::Original<void(void*)>(conclave::kEndStream);
  conclave::AcceptedConnections::Get().RemoveStream(this);
  original(this);
}

// Parses the next bytes of a connection. An error ends the connection.
absl::Status grpc_chttp2_perform_read(grpc_chttp2_transport* connection, const grpc_slice& slice) {
  using namespace conclave;
  static auto* const original = Original<decltype(grpc_chttp2_perform_read)>(kParseFrames);
  const std::string_view bytes(reinterpret_cast<const char*>(GRPC_SLICE_START_PTR(slice)),
                               GRPC_SLICE_LENGTH(slice));
  if (!StrangerFrames::Get().Admit(connection, bytes))
    return absl::ResourceExhaustedError("too many frames before the login");
  return original(connection, slice);
}

void grpc_chttp2_goaway_append(uint32_t last_stream_id, uint32_t error_code, const grpc_slice& text,
                               grpc_slice_buffer* output) {
  using namespace conclave;
  static auto* const original = Original<decltype(grpc_chttp2_goaway_append)>(kSendGoaway);
  has_queued_goaway = true;
  original(last_stream_id, error_code, text, output);
}

// gRPC answers too many pings with GOAWAY, but keeps parsing until it has sent that frame. Each
// further ping then costs more time than the previous one (CVE-2019-9512). The error stops the
// parser at once. So gRPC alone decides which pings are allowed.
absl::Status grpc_chttp2_ping_parser_parse(void* parser, grpc_chttp2_transport* connection,
                                           grpc_chttp2_stream* stream, const grpc_slice& slice,
                                           int is_last) {
  using namespace conclave;
  static auto* const original = Original<decltype(grpc_chttp2_ping_parser_parse)>(kParsePing);
  has_queued_goaway = false;
  absl::Status result = original(parser, connection, stream, slice, is_last);
  if (!has_queued_goaway) return result;
  LOG_EVERY_T(WARNING, 5) << "closed a gRPC connection, because its peer sends too many pings";
  return absl::ResourceExhaustedError("too many pings");
}

// An error ends the connection.
absl::Status grpc_chttp2_data_parser_parse(void* parser, grpc_chttp2_transport* connection,
                                           grpc_chttp2_stream* stream, const grpc_slice& slice,
                                           int is_last) {
  using namespace conclave;
  static auto* const original = Original<decltype(grpc_chttp2_data_parser_parse)>(kParseData);
  const size_t bytes = GRPC_SLICE_LENGTH(slice);
  if (!AcceptedConnections::Get().AddPiece(connection, stream, bytes))
    return absl::ResourceExhaustedError("the message is too large");
  if (bytes >= kSmallPieceBytes) return original(parser, connection, stream, slice, is_last);
  const grpc_slice copy = grpc_slice_dup(slice);
  absl::Status result = original(parser, connection, stream, copy, is_last);
  grpc_slice_unref(copy);
  return result;
}

// Moves the first message of the stream to the empty buffer `message`, if it is complete.
absl::variant<grpc_core::Pending, absl::Status> grpc_deframe_unprocessed_incoming_frames(
    grpc_chttp2_stream* stream, int64_t* missing_bytes, grpc_core::SliceBuffer* message,
    uint32_t* flags) {
  using namespace conclave;
  static auto* const original =
      Original<decltype(grpc_deframe_unprocessed_incoming_frames)>(kTakeMessage);
  auto result = original(stream, missing_bytes, message, flags);
  const absl::Status* const status = absl::get_if<absl::Status>(&result);
  if (message != nullptr && status != nullptr && status->ok())
    AcceptedConnections::Get().RemoveMessage(stream, kMessagePrefixBytes + message->slices.length);
  return result;
}

#endif
