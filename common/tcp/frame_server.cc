#include "common/tcp/frame_server.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <utility>

#include "common/error/status_macros.h"
#include "common/process/file_descriptor.h"
#include "common/transport/listening_sockets.h"

namespace conclave {
namespace {

// Such a connection needs up to 128 KiB.
constexpr size_t kMaxPendingFrameLogins = 512;

}  // namespace

FrameServer::FrameServer(Options options, Executor& executor)
    : poller_(executor),
      receiving_(options.buffer_bytes, executor),
      sending_(options.buffer_bytes),
      shared_{executor,
              poller_,
              receiving_,
              sending_,
              options.max_frame_bytes,
              std::move(options.explain_length)} {}

absl::StatusOr<Endpoint> FrameServer::Listen(const Endpoint& address, StreamAcceptor accept,
                                             const ServerOptions& options) {
  ASSIGN_OR_RETURN(ListeningSockets listening, conclave::Listen(address));
  const auto& listener = listeners_.emplace_back(
      FrameConnection::Listener{options, PendingLogins::For(options, kMaxPendingFrameLogins)});
  acceptors_.push_back(std::make_unique<ConnectionAcceptor>(
      std::move(listening.sockets),
      [this, &listener, accept = std::move(accept)](int, int connection) {
        FileDescriptor socket(connection);
        if (listener.pending != nullptr && !listener.pending->Admit(connection)) return;
        const int on = 1;
        setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        setsockopt(connection, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
        shared_.executor.Post([this, &listener, &accept, socket = std::move(socket)]() mutable {
          accept(std::make_unique<FrameConnection>(std::move(socket), shared_, listener));
        });
      }));
  return Endpoint{address.host, listening.port};
}

}  // namespace conclave
