#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_TRANSPORT_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_TRANSPORT_H_

#include <memory>

#include "common/network/transport/client_security.h"
#include "common/network/transport/transport.h"

namespace conclave {

// A Transport that uses gRPC. Any gRPC client can talk to its servers: payloads are protobuf
// messages, methods have their gRPC names, and every server offers health checking and reflection.
//
// Thread-safe. Executors must outlive the transport. The destructor cancels all open calls and
// waits until gRPC has released them.
class GrpcTransport : public Transport {
 public:
  // `threads` is the number of threads that wait for the network. 0: a few on a large machine.
  explicit GrpcTransport(ClientSecurity security = {}, size_t threads = 0);
  ~GrpcTransport() override;

  absl::StatusOr<std::unique_ptr<Server>> Listen(const std::string& endpoint,
                                                 std::vector<ServerMethod> methods,
                                                 const ServerOptions& options = {}) override;
  std::unique_ptr<ClientStream> OpenStream(const std::string& endpoint, const std::string& method,
                                           const CallOptions& options, Executor& executor,
                                           StreamHandler* handler) override;
  void Call(const std::string& endpoint, const std::string& method, Buffer request,
            const CallOptions& options, Executor& executor, CallDone done) override;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_TRANSPORT_H_
