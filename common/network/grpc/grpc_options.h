#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_OPTIONS_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_OPTIONS_H_

#include <grpcpp/support/channel_arguments.h>

namespace grpc {
class ServerBuilder;
}

// The gRPC settings of all clients and servers.
namespace conclave::grpc_transport {

// The gRPC metadata key for CallOptions::caller. gRPC encodes the values of keys that end in
// "-bin".
inline constexpr char kCallerMetadata[] = "conclave-caller-bin";
// The header that names the broker shard which should handle the call (CallOptions::shard).
inline constexpr char kShardMetadata[] = "conclave-shard";
// The header that names the intended receiver of a call (CallOptions::node). Any other node refuses
// the call, and names itself in a trailer with the same key.
inline constexpr char kNodeMetadata[] = "conclave-node";
inline constexpr char kAuthorizationMetadata[] = "authorization";
inline constexpr char kClientIdMetadata[] = "conclave-client-id";
inline constexpr char kForwardedForMetadata[] = "conclave-forwarded-for";
// A node sends this header when it has fallen back to plain text. A server that has TLS then
// refuses the call, so that the node returns to TLS.
inline constexpr char kPrefersTlsMetadata[] = "conclave-prefers-tls";
// The message with which a server refuses a call in plain text.
inline constexpr char kNeedsTlsMessage[] =
    "this listener needs TLS, but the client has connected without it. Give the client the "
    "cluster's ca.crt (the setting ca.file in its credentials file, which --client-config or "
    "CONCLAVE_CLIENT_CONFIG names; tls.dir for a node)";

// The limit for all headers of a call. It leaves room for a token of 16 KiB.
inline constexpr int kMaxHeaderBytes = 24 << 10;
// The limit for the open calls of a connection on a listener that needs a login. A client queues
// any further calls.
inline constexpr int kMaxConcurrentStreams = 1000;

// The largest message that a server accepts. Conclave's own messages are smaller.
inline constexpr int kMaxMessageBytes = 64 << 20;

grpc::ChannelArguments ClientChannelArguments();
void ApplyServerOptions(grpc::ServerBuilder& builder, bool needs_login);
// Sets the socket options that gRPC would set if it had accepted the connection itself.
void SetSocketOptions(int connection);

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_OPTIONS_H_
