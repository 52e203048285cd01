#ifndef CONCLAVE_COMMON_NETWORK_TRANSPORT_TRANSPORT_H_
#define CONCLAVE_COMMON_NETWORK_TRANSPORT_TRANSPORT_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/transport/peer_proof.h"

// The network interface of all nodes: calls and streams of byte payloads, addressed by method name.
// There are two implementations: gRPC, and a network within one process, which simulations run in
// virtual time. `common/network/rpc` adds typed messages on top.
namespace conclave {

// Receives the events of one end of a stream. All methods are called on the stream's executor, one
// at a time.
class StreamHandler {
 public:
  virtual ~StreamHandler() = default;

  // Called for each message, exactly once, in the order in which the peer sent them.
  virtual void OnMessage(Buffer message) = 0;

  // Called only at the server: the client will send no more messages.
  virtual void OnHalfClose() {}

  // Called when the network has taken all messages that were passed to Send(). This happens only if
  // pending_bytes() has returned more than 0 since the previous OnDrained().
  virtual void OnDrained() {}

  // The last call to the handler. OK means that the server finished the stream successfully.
  // Otherwise the status is the server's error with its v1::Error (see `common/base/error`),
  // UNAVAILABLE if the connection to the peer is lost, DEADLINE_EXCEEDED, or CANCELLED.
  virtual void OnClosed(absl::Status status) = 0;
};

// One end of a stream. Destroying it closes the stream and ends all calls to the handler. If the
// client's end is destroyed, the stream is cancelled. If the server's end is destroyed before
// Finish(), the client gets CANCELLED. Destroy it on its executor, or after the executor has
// stopped. A handler may destroy the stream from within its own methods. All other methods are
// thread-safe.
class Stream {
 public:
  virtual ~Stream() = default;

  // Queues a message. Does nothing if the stream is closed. The queue has no limit, so a caller
  // that may be faster than its peer must check pending_bytes().
  virtual void Send(Buffer message) = 0;

  // The number of bytes that were passed to Send() but not yet taken by the network. If this
  // returns more than 0, OnDrained() will follow, unless the stream breaks.
  virtual size_t pending_bytes() const = 0;

  // Stops or resumes reading. While reading is stopped, the network stores the peer's messages.
  // When it accepts no more, the peer's pending_bytes() grows. Messages that this end has already
  // received may still reach the handler. The end of the stream may be reported only after reading
  // has resumed.
  virtual void SetReading(bool reading) = 0;
};

class ClientStream : public Stream {
 public:
  // Ends the client's side of the stream after all queued messages. The client can still receive.
  virtual void HalfClose() = 0;

  // Returns how many bytes have arrived on this process's open connections to the server. Unlike
  // OnMessage(), it counts incomplete messages, and also those of other calls. Returns 0 if the
  // number is unknown. It may need a system call for each open file, so call it rarely.
  virtual uint64_t ReceivedFromServer() const { return 0; }
};

class ServerStream : public Stream {
 public:
  // Starts the delivery of messages. Must be called exactly once, on the executor. `handler` must
  // outlive the stream.
  virtual void Start(StreamHandler* handler) = 0;

  // Ends the stream with `status` after all queued messages. The handler still gets OnClosed().
  virtual void Finish(absl::Status status) = 0;

  // The client's address, for messages to operators.
  virtual std::string peer() const = 0;

  // The time until which the client waits; Never() if it has set no deadline.
  virtual MonotonicTime deadline() const = 0;

  // Describes the original client of a forwarded request; see CallOptions::caller.
  virtual std::string caller() const = 0;

  // The credentials that the client has presented. Read them after the stream was accepted.
  virtual PeerProof proof() const { return {}; }

  // Reports that the client has logged in, which ends the limits for unauthenticated clients on its
  // connection (docs/security.md).
  virtual void MarkLoggedIn() {}
};

// Takes ownership of a new stream. Called on the method's executor.
using StreamAcceptor = std::function<void(std::unique_ptr<ServerStream>)>;

// An RPC method that a server offers. A server may have several entries with the same name, each
// with its own executor; see ChooseExecutor().
struct ServerMethod {
  // The name as gRPC writes it: "/package.Service/Method".
  std::string name;
  // Must outlive the server.
  Executor* executor = nullptr;
  StreamAcceptor accept;
};

// Chooses which of a method's `count` executors handles a call, and returns its index. `shard`
// decides if it is set. Otherwise all calls of a connection go to the same executor.
inline size_t ChooseExecutor(size_t count, std::optional<uint32_t> shard, const std::string& peer) {
  if (count == 1) return 0;
  return (shard ? *shard : std::hash<std::string>()(peer)) % count;
}

class TlsFiles;

// How a server treats its clients. By default it has no TLS, and no limits for unauthenticated
// clients.
struct ServerOptions {
  // The certificate of the listener, and the authorities of its clients; see common/network/tls.
  std::shared_ptr<TlsFiles> tls = nullptr;
  // If true, a server with `tls` also serves clients without TLS, on the same port.
  bool accepts_plain_text = false;
  // If true, clients must log in even though the server has no TLS. The limits for unauthenticated
  // connections then apply.
  bool needs_login_without_tls = false;
  // The limit for new connections from one address, if clients must log in.
  int connections_per_second = 200;
  // Returns an acceptor that passes only the streams of logged-in clients to `accept`, which runs
  // on the executor. The server uses it for reflection. Empty: the server refuses reflection.
  std::function<StreamAcceptor(StreamAcceptor accept, Executor&)> require_login = nullptr;
  // The label of this node, such as "broker 3". The server refuses calls that are meant for another
  // node (CallOptions::node). Empty: it accepts all calls.
  std::string node = {};
};

// A server that listens on an address. Destroying it stops the server and closes its open streams.
class Server {
 public:
  virtual ~Server() = default;
  // The address (host:port) of the server. If the requested port was 0, this contains the port that
  // was chosen.
  virtual std::string endpoint() const = 0;
  // Sets what the health service (grpc.health.v1) answers: whether this node is ready to serve.
  virtual void SetServing(bool serving) = 0;
};

// Selects a separate connection (CallOptions::connection) for the calls that a node makes for its
// clients. These calls can be numerous, and would delay sessions, leases and replication on a
// shared connection.
inline constexpr int kConnectionForClients = -1;

struct CallOptions {
  // The time at which the call or stream fails with DEADLINE_EXCEEDED. Never() for no limit.
  MonotonicTime deadline = MonotonicTime::Never();
  // A serialized v1::Caller that describes the client, if this node forwards a client's request.
  // Empty for a node's own requests. It is sent as metadata next to the messages.
  std::string caller = {};
  // The shard of a broker that should get a replication stream.
  std::optional<uint32_t> shard = {};
  // Selects one of the connections to the endpoint. Calls with different numbers use different
  // connections, so that several threads can serve them.
  int connection = 0;
  // The node for which the call is meant; see NodeLabel(). Empty: any node. If another node has the
  // address, the call fails without effect, and a later call resolves the host name again.
  std::string node = {};
};

// Return the value of CallOptions::node for a broker or a controller. It is empty for kNoBroker.
inline std::string NodeLabel(BrokerId id) {
  return id == kNoBroker ? "" : "broker " + std::to_string(id.value());
}
inline std::string NodeLabel(NodeId id) { return "controller " + std::to_string(id.value()); }

class Transport {
 public:
  virtual ~Transport() = default;

  // Starts a server on `endpoint` (host:port) with a fixed set of methods. The error contains the
  // address and the cause, for example that the port is in use.
  virtual absl::StatusOr<std::unique_ptr<Server>> Listen(const std::string& endpoint,
                                                         std::vector<ServerMethod> methods,
                                                         const ServerOptions& options = {}) = 0;

  // Opens a stream and returns at once, before the connection exists. If the connection fails, the
  // handler gets OnClosed(). `handler` must outlive the stream, and `executor` the transport.
  virtual std::unique_ptr<ClientStream> OpenStream(const std::string& endpoint,
                                                   const std::string& method,
                                                   const CallOptions& options, Executor& executor,
                                                   StreamHandler* handler) = 0;

  using CallDone = absl::AnyInvocable<void(absl::StatusOr<Buffer>)>;
  // Sends one request and waits for one response. `done` is called exactly once on `executor`,
  // unless the executor or the transport stops first. `executor` must outlive the transport. A call
  // can be ended early only by its deadline.
  virtual void Call(const std::string& endpoint, const std::string& method, Buffer request,
                    const CallOptions& options, Executor& executor, CallDone done) = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TRANSPORT_TRANSPORT_H_
