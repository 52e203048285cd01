#include "common/transport/grpc_server.h"

#include <glog/logging.h>
#include <grpcpp/completion_queue.h>
#include <grpcpp/generic/async_generic_service.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <chrono>
#include <set>
#include <utility>

#include "common/config/endpoint.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/transport/builtin_services.h"
#include "common/transport/connection_acceptor.h"
#include "common/transport/foreign_bytes.h"
#include "common/transport/grpc_options.h"
#include "common/transport/grpc_server_call.h"
#include "common/transport/listening_sockets.h"

namespace conclave::grpc_transport {
namespace {

// The number of calls that the server is prepared to accept at the same time. Further calls wait in
// gRPC.
constexpr int kAwaitedCalls = 8;

// Lets the kernel report a connection only when its first bytes have arrived, or after a second.
void DeferAccept(const ListeningSockets& listening) {
  const int seconds = 1;
  for (const FileDescriptor& socket : listening.sockets) {
    setsockopt(socket.get(), IPPROTO_TCP, TCP_DEFER_ACCEPT, &seconds, sizeof seconds);
  }
}

// gRPC closes the connection of a client with another protocol, but logs nothing.
void LogOtherProtocol(int connection, const std::string& endpoint) {
  char bytes[8];
  const ssize_t size = recv(connection, bytes, sizeof bytes, MSG_PEEK);
  if (size <= 0) return;
  const WireProtocol protocol = GuessProtocol({bytes, static_cast<size_t>(size)});
  if (protocol == WireProtocol::kKafka) {
    LOG_EVERY_T(WARNING, 1) << "a Kafka client at " << PeerOf(connection) << " has connected to "
                            << endpoint
                            << ", which serves gRPC. Give that client the address of a broker's "
                               "kafka.listener";
  } else if (protocol == WireProtocol::kTls) {
    LOG_EVERY_T(WARNING, 1) << "the client at " << PeerOf(connection) << " uses TLS, but "
                            << endpoint << " serves gRPC without TLS";
  }
}

class GrpcServer : public Server {
 public:
  explicit GrpcServer(std::shared_ptr<Poller> poller) : poller_(std::move(poller)) {}

  ~GrpcServer() override {
    if (server_ == nullptr) return;
    acceptor_.reset();
    calls_.Stop();
    // Cancels all open calls.
    server_->Shutdown(std::chrono::system_clock::now());
    calls_.WaitForNone();
  }

  absl::Status Start(const std::string& endpoint, std::vector<ServerMethod> methods) {
    auto listener = ParseEndpoint(endpoint);
    if (!listener.ok()) return listener.status();
    ASSIGN_OR_RETURN(auto listening, Listen(*listener));
    DeferAccept(listening);

    auto builder = poller_->TakeBuilder();
    if (builder == nullptr) {
      poller_ = std::make_shared<Poller>();
      builder = poller_->TakeBuilder();
    }
    ApplyServerOptions(*builder);
    connections_ = builder->experimental().AddExternalConnectionAcceptor(
        grpc::ServerBuilder::experimental_type::ExternalConnectionType::FROM_FD,
        grpc::InsecureServerCredentials());
    builder->RegisterAsyncGenericService(&generic_);
    server_ = builder->BuildAndStart();
    if (server_ == nullptr) {
      return MakeError(v1::UNKNOWN_SERVER_ERROR,
                       "the gRPC server did not start; see the process log for the reason");
    }
    const CallIntake intake{generic_, calls_, poller_->queue(), WithBuiltin(std::move(methods))};
    for (int i = 0; i < kAwaitedCalls; ++i) AwaitCall(intake);
    endpoint_ = ToString({listener->host, listening.port});
    acceptor_ = std::make_unique<ConnectionAcceptor>(
        std::move(listening.sockets),
        [this](int listener, int connection) { Take(listener, connection); });
    return absl::OkStatus();
  }

  std::string endpoint() const override { return endpoint_; }
  void SetServing(bool serving) override { builtin_->SetServing(serving); }

 private:
  std::shared_ptr<const MethodsByName> WithBuiltin(std::vector<ServerMethod> methods) {
    std::set<std::string> services;
    for (const ServerMethod& method : methods) {
      services.insert(method.name.substr(1, method.name.rfind('/') - 1));
    }
    builtin_ = std::make_unique<BuiltinServices>(std::move(services));
    for (ServerMethod& method : builtin_->Methods()) methods.push_back(std::move(method));
    auto by_name = std::make_shared<MethodsByName>();
    for (ServerMethod& method : methods) {
      std::string name = method.name;
      by_name->emplace(std::move(name), std::move(method));
    }
    return by_name;
  }

  // Passes an accepted connection to gRPC, which owns it from then on.
  void Take(int listener, int connection) {
    LogOtherProtocol(connection, endpoint_);
    SetSocketOptions(connection);
    grpc::experimental::ExternalConnectionAcceptor::NewConnectionParameters parameters;
    parameters.listener_fd = listener;
    parameters.fd = connection;
    connections_->HandleNewConnection(&parameters);
  }

  std::shared_ptr<Poller> poller_;
  std::unique_ptr<BuiltinServices> builtin_;
  // Use only asynchronous services here. Synchronous and callback services start threads of their
  // own, which would compete with the poller's threads.
  grpc::AsyncGenericService generic_;
  ServerCalls calls_;
  std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor> connections_;
  std::unique_ptr<grpc::Server> server_;
  std::unique_ptr<ConnectionAcceptor> acceptor_;
  std::string endpoint_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Server>> StartGrpcServer(const std::string& endpoint,
                                                        std::vector<ServerMethod> methods,
                                                        std::shared_ptr<Poller> poller) {
  auto server = std::make_unique<GrpcServer>(std::move(poller));
  RETURN_IF_ERROR(server->Start(endpoint, std::move(methods)));
  return server;
}

}  // namespace conclave::grpc_transport
