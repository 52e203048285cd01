// Replaces functions of the gRPC library, like grpc_input_limits.cc, to apply GrpcLimits
// (docs/decisions/0061). gRPC collects a message of up to 4 GiB before it checks the size, for any
// number of streams. Its interface shows neither these bytes nor the connections.
#include "common/network/grpc/grpc_connection_limits.h"

#include <dlfcn.h>
#include <glog/logging.h>
#include <grpc/slice.h>
#include <grpcpp/version_info.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "absl/types/variant.h"
#include "common/base/budget/grpc_limits.h"
#include "common/base/executor/mutex.h"
#include "common/data/config/ip_address.h"
#include "common/network/grpc/grpc_options.h"
#include "common/network/grpc/limits/limited_connection.h"
#include "common/network/sockets/socket_reference.h"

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

}  // namespace

bool AreGrpcConnectionsLimited() {
  for (const char* name : {kNewConnection, kEndConnection, kEndStream, kParseData, kTakeMessage}) {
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
    AcceptedConnections::Get().Add(this, std::string(grpc_endpoint_get_peer(endpoint)),
                                   SocketReference(grpc_endpoint_get_fd(endpoint)));
  }
  original(this, arguments, endpoint, is_client);
}

grpc_chttp2_transport::~grpc_chttp2_transport() {
  static auto* const original = conclave::Original<void(void*)>(conclave::kEndConnection);
  conclave::AcceptedConnections::Get().Remove(this);
  original(this);
}

grpc_chttp2_stream::~grpc_chttp2_stream() {
  static auto* const original = conclave::Original<void(void*)>(conclave::kEndStream);
  conclave::AcceptedConnections::Get().RemoveStream(this);
  original(this);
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
