#include "common/network/grpc/grpc_transport.h"

#include <grpcpp/completion_queue.h>

#include <utility>

#include "absl/synchronization/mutex.h"
#include "common/network/grpc/grpc_client.h"
#include "common/network/grpc/grpc_poller.h"
#include "common/network/grpc/grpc_server.h"

namespace conclave {

struct GrpcTransport::State {
  State(ClientSecurity security, size_t threads)
      : poller(std::make_shared<grpc_transport::Poller>(threads)), channels(std::move(security)) {}

  grpc_transport::CallPath PathTo(const std::string& endpoint, const CallOptions& options) {
    return {channels.Get(endpoint, options.connection), channels, poller->queue(), calls, endpoint};
  }

  // The first server shares this poller and its completion queue with the client calls.
  std::shared_ptr<grpc_transport::Poller> poller;
  grpc_transport::Channels channels;
  grpc_transport::CallsInFlight calls;
};

GrpcTransport::GrpcTransport(ClientSecurity security, size_t threads)
    : state_(std::make_unique<State>(
          std::move(security), threads > 0 ? threads : grpc_transport::Poller::UsualCount())) {
  // Debian builds Abseil with deadlock detection, which would check every lock that gRPC takes,
  // even in production.
  absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
}

GrpcTransport::~GrpcTransport() { state_->calls.EndAll(); }

absl::StatusOr<std::unique_ptr<Server>> GrpcTransport::Listen(const std::string& endpoint,
                                                              std::vector<ServerMethod> methods,
                                                              const ServerOptions& options) {
  return grpc_transport::StartGrpcServer(endpoint, std::move(methods), options, state_->poller);
}

std::unique_ptr<ClientStream> GrpcTransport::OpenStream(const std::string& endpoint,
                                                        const std::string& method,
                                                        const CallOptions& options,
                                                        Executor& executor,
                                                        StreamHandler* handler) {
  return grpc_transport::OpenGrpcStream(state_->PathTo(endpoint, options), method, options,
                                        executor, handler);
}

void GrpcTransport::Call(const std::string& endpoint, const std::string& method, Buffer request,
                         const CallOptions& options, Executor& executor, CallDone done) {
  grpc_transport::StartGrpcCall(state_->PathTo(endpoint, options), method, request, options,
                                executor, std::move(done));
}

}  // namespace conclave
