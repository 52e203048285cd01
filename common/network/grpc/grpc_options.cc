#include "common/network/grpc/grpc_options.h"

#include <grpc/grpc.h>
#include <grpcpp/server_builder.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <cstdlib>

#include "common/data/feature/release.h"

namespace conclave::grpc_transport {
namespace {

// gRPC closes a connection if it has been idle for the keepalive time and the peer then does not
// answer a ping within the timeout. This detects peers that disappeared without closing the
// connection.
constexpr int kKeepaliveTimeMs = 5'000;
constexpr int kKeepaliveTimeoutMs = 5'000;
// A current gRPC also needs this argument, or it waits a minute for the answer. gRPC 1.51 ignores
// it.
constexpr char kPingTimeoutArgument[] = "grpc.http2.ping_timeout_ms";

// The maximum number of bytes that gRPC reads from a socket at once. With gRPC's default of 4 MiB,
// the data has left the processor's fast caches before it is checked and written
// (docs/decisions/0015).
constexpr int kMaxReadBytes = 256 << 10;

// Host names must work as in every other program, so gRPC uses the resolver of the system. Its own
// resolver waits for the name server even if /etc/hosts has the name. The environment is the only
// way to choose, and it is safe to change only before the program has threads.
__attribute__((constructor)) void UseResolverOfSystem() {
  setenv("GRPC_DNS_RESOLVER", "native", /*overwrite=*/0);
}

}  // namespace

grpc::ChannelArguments ClientChannelArguments() {
  grpc::ChannelArguments args;
  args.SetUserAgentPrefix("conclave-cpp/" + ThisRelease().version);
  // A broker gets the whole metadata in one message, which the limits of a cluster keep below this
  // size.
  constexpr int kMaxResponseBytes = 1 << 30;
  args.SetMaxReceiveMessageSize(kMaxResponseBytes);
  args.SetMaxSendMessageSize(-1);
  // Short backoffs find a restarted peer quickly. The callers limit how often they retry.
  args.SetInt(GRPC_ARG_INITIAL_RECONNECT_BACKOFF_MS, 20);
  args.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, 500);
  args.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, 2'000);  // The timeout of one connection attempt.
  // Resolve a name again after every failed connection. gRPC's default keeps an old address for 30
  // s.
  args.SetInt(GRPC_ARG_DNS_MIN_TIME_BETWEEN_RESOLUTIONS_MS, 0);
  args.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, kKeepaliveTimeMs);
  args.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, kKeepaliveTimeoutMs);
  args.SetInt(kPingTimeoutArgument, kKeepaliveTimeoutMs);
  args.SetInt(GRPC_ARG_KEEPALIVE_PERMIT_WITHOUT_CALLS, 1);
  args.SetInt(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
  args.SetInt(GRPC_ARG_TCP_MAX_READ_CHUNK_SIZE, kMaxReadBytes);
  args.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
  // Connect to the nodes of a cluster directly, even if http_proxy is set.
  args.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  return args;
}

void ApplyServerOptions(grpc::ServerBuilder& builder, bool needs_login) {
  if (needs_login)
    builder.AddChannelArgument(GRPC_ARG_MAX_CONCURRENT_STREAMS, kMaxConcurrentStreams);
  builder.AddChannelArgument(GRPC_ARG_MAX_METADATA_SIZE, kMaxHeaderBytes);
#ifdef GRPC_ARG_ABSOLUTE_MAX_METADATA_SIZE
  builder.AddChannelArgument(GRPC_ARG_ABSOLUTE_MAX_METADATA_SIZE, kMaxHeaderBytes);
#endif
  builder.SetMaxReceiveMessageSize(kMaxMessageBytes);
  builder.SetMaxSendMessageSize(-1);
  // gRPC would decompress a request without any limit. The server refuses such a request instead.
  builder.AddChannelArgument(GRPC_ARG_ENABLE_PER_MESSAGE_DECOMPRESSION, 0);
  builder.AddChannelArgument(GRPC_ARG_TCP_MAX_READ_CHUNK_SIZE, kMaxReadBytes);
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIME_MS, kKeepaliveTimeMs);
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, kKeepaliveTimeoutMs);
  builder.AddChannelArgument(kPingTimeoutArgument, kKeepaliveTimeoutMs);
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_PERMIT_WITHOUT_CALLS, 1);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MIN_RECV_PING_INTERVAL_WITHOUT_DATA_MS, 1'000);
}

void SetSocketOptions(int connection) {
  const int on = 1;
  setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  // Closes the connection if sent data is not acknowledged within this time, like gRPC's keepalive.
  const int timeout_ms = kKeepaliveTimeoutMs;
  setsockopt(connection, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof timeout_ms);
}

}  // namespace conclave::grpc_transport
