#include "common/network/grpc/grpc_server.h"

#include <glog/logging.h>
#include <grpcpp/completion_queue.h>
#include <grpcpp/generic/async_generic_service.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>
#include <grpcpp/version_info.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <chrono>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "common/base/budget/grpc_limits.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/process/file_descriptor.h"
#include "common/data/config/endpoint.h"
#include "common/network/grpc/builtin_services.h"
#include "common/network/grpc/grpc_listener_security.h"
#include "common/network/grpc/grpc_options.h"
#include "common/network/grpc/grpc_server_call.h"
#include "common/network/grpc/limits/connection_watcher.h"
#include "common/network/sockets/connection_acceptor.h"
#include "common/network/sockets/foreign_bytes.h"
#include "common/network/sockets/listening_sockets.h"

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

WireProtocol ProtocolOfClient(int connection) {
  char bytes[8];
  const ssize_t size = recv(connection, bytes, sizeof bytes, MSG_PEEK);
  return size <= 0 ? WireProtocol::kUnknown : GuessProtocol({bytes, static_cast<size_t>(size)});
}

// Answers a TLS handshake with plain text, from which the client learns that there is no TLS. gRPC
// would sometimes just close the connection.
void RefuseTls(const FileDescriptor& connection, const std::string& endpoint) {
  LOG_EVERY_T(WARNING, 5)
      << "the client at " << PeerOf(connection.get()) << " uses TLS, but " << endpoint
      << " serves gRPC without TLS. This is normal while a cluster moves to TLS";
  // Closing a socket with unread bytes would reset the connection.
  char hello[16 << 10];
  recv(connection.get(), hello, sizeof hello, 0);
  constexpr std::string_view kAnswer = "HTTP/1.1 400 This listener has no TLS\r\n\r\n";
  send(connection.get(), kAnswer.data(), kAnswer.size(), MSG_NOSIGNAL);
}

class GrpcServer : public Server {
 public:
  GrpcServer(const ServerOptions& options, std::shared_ptr<Poller> poller)
      : options_(options),
        security_(std::make_shared<ListenerSecurity>(options)),
        poller_(std::move(poller)) {}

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
      poller_ = std::make_shared<Poller>(poller_->count());
      builder = poller_->TakeBuilder();
    }
    ApplyServerOptions(*builder, security_->needs_login());
    const auto add_acceptor = [&](std::shared_ptr<grpc::ServerCredentials> credentials) {
      return builder->experimental().AddExternalConnectionAcceptor(
          grpc::ServerBuilder::experimental_type::ExternalConnectionType::FROM_FD,
          std::move(credentials));
    };
    plain_connections_ = add_acceptor(grpc::InsecureServerCredentials());
    if (security_->has_tls()) tls_connections_ = add_acceptor(security_->TlsCredentials());
    builder->RegisterAsyncGenericService(&generic_);
    server_ = builder->BuildAndStart();
    if (server_ == nullptr) {
      return MakeError(v1::UNKNOWN_SERVER_ERROR,
                       "the gRPC server did not start; see the process log for the reason");
    }
    methods_ = WithBuiltin(std::move(methods));
    const CallIntake intake{generic_, calls_, poller_->queue(), methods_, security_};
    for (int i = 0; i < kAwaitedCalls; ++i) AwaitCall(intake);
    endpoint_ = ToString({listener->host, listening.port});
    // With gRPC 1.51, grpc_connection_limits.cc counts the bytes exactly.
    if (GRPC_CPP_VERSION_MINOR != 51) watcher_.emplace(GrpcLimits::OfProcess());
    acceptor_ = std::make_unique<ConnectionAcceptor>(
        std::move(listening.sockets),
        [this](int listener, int connection) { Take(listener, FileDescriptor(connection)); });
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
    builtin_ = std::make_unique<BuiltinServices>(std::move(services), options_);
    for (ServerMethod& method : builtin_->Methods()) methods.push_back(std::move(method));
    auto by_name = std::make_shared<MethodsByName>();
    for (ServerMethod& method : methods) {
      std::string name = method.name;
      (*by_name)[std::move(name)].push_back(std::move(method));
    }
    return by_name;
  }

  // Passes an accepted connection to gRPC, which owns it from then on.
  void Take(int listener, FileDescriptor connection) {
    const WireProtocol protocol = ProtocolOfClient(connection.get());
    if (protocol == WireProtocol::kTls && !security_->has_tls())
      return RefuseTls(connection, endpoint_);
    // gRPC closes the connection of a client with another protocol, but logs nothing.
    if (protocol == WireProtocol::kKafka) {
      LOG_EVERY_T(WARNING, 1) << "a Kafka client at " << PeerOf(connection.get())
                              << " has connected to " << endpoint_
                              << ", which serves gRPC. Give that client the address of a broker's "
                                 "kafka.listener";
    }
    if (!security_->Admit(connection.get())) return;
    if (watcher_ && !watcher_->Admit(connection.get())) return;
    // Clients send their first bytes at once. One that has been silent for a second must use TLS.
    const bool uses_tls =
        security_->has_tls() && PeekFirstByte(connection.get()) != FirstByte::kOther;
    SetSocketOptions(connection.get());
    grpc::experimental::ExternalConnectionAcceptor::NewConnectionParameters parameters;
    parameters.listener_fd = listener;
    parameters.fd = connection.Release();
    (uses_tls ? tls_connections_ : plain_connections_)->HandleNewConnection(&parameters);
  }

  const ServerOptions options_;
  const std::shared_ptr<const ListenerSecurity> security_;
  std::shared_ptr<Poller> poller_;
  std::unique_ptr<BuiltinServices> builtin_;
  std::shared_ptr<const MethodsByName> methods_;
  // Use only asynchronous services here. Synchronous and callback services start threads of their
  // own, which would compete with the poller's threads.
  grpc::AsyncGenericService generic_;
  ServerCalls calls_;
  std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor> plain_connections_;
  std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor> tls_connections_;
  std::unique_ptr<grpc::Server> server_;
  std::optional<ConnectionWatcher> watcher_;
  std::unique_ptr<ConnectionAcceptor> acceptor_;
  std::string endpoint_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Server>> StartGrpcServer(const std::string& endpoint,
                                                        std::vector<ServerMethod> methods,
                                                        const ServerOptions& options,
                                                        std::shared_ptr<Poller> poller) {
  auto server = std::make_unique<GrpcServer>(options, std::move(poller));
  RETURN_IF_ERROR(server->Start(endpoint, std::move(methods)));
  return server;
}

}  // namespace conclave::grpc_transport
