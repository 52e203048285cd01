#include "common/network/tcp/frame_server.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <utility>

#include "common/base/error/status_macros.h"
#include "common/base/process/file_descriptor.h"
#include "common/network/sockets/listening_sockets.h"

namespace conclave {
namespace {

// Such a connection needs up to 128 KiB.
constexpr size_t kMaxPendingFrameLogins = 512;

}  // namespace

FrameServer::Thread::Thread(const Options& options, Executor& executor,
                            const MemoryShare& receiving_memory, const MemoryShare& sending_memory)
    : poller(executor),
      receiving(receiving_memory, executor),
      sending(sending_memory),
      shared{
          executor, poller, receiving, sending, options.max_frame_bytes, options.explain_length} {}

FrameServer::FrameServer(const Options& options, const std::vector<Executor*>& executors) {
  const MemoryShare receiving(options.buffer_bytes, executors.size());
  const MemoryShare sending(options.buffer_bytes, executors.size());
  for (Executor* executor : executors)
    threads_.emplace_back(options, *executor, receiving, sending);
}

void FrameServer::SetLimits(size_t thread, size_t max_frame_bytes, size_t buffer_bytes) {
  threads_[thread].shared.max_frame_bytes = max_frame_bytes;
  threads_[thread].receiving.SetLimit(buffer_bytes);
  threads_[thread].sending.SetLimit(buffer_bytes);
}

absl::StatusOr<Endpoint> FrameServer::Listen(const Endpoint& address, Accept accept,
                                             const ServerOptions& options) {
  ASSIGN_OR_RETURN(ListeningSockets listening, conclave::Listen(address));
  const auto& listener = listeners_.emplace_back(
      FrameConnection::Listener{options, PendingLogins::For(options, kMaxPendingFrameLogins)});
  acceptors_.push_back(std::make_unique<ConnectionAcceptor>(
      std::move(listening.sockets), [this, &listener, accept = std::move(accept),
                                     accepted = size_t{0}](int, int connection) mutable {
        FileDescriptor socket(connection);
        if (listener.pending != nullptr && !listener.pending->Admit(connection)) return;
        const int on = 1;
        setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        setsockopt(connection, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
        const size_t thread = accepted++ % threads_.size();
        const FrameConnection::Shared& shared = threads_[thread].shared;
        shared.executor.Post([thread, &shared, &listener, &accept,
                              socket = std::move(socket)]() mutable {
          accept(thread, std::make_unique<FrameConnection>(std::move(socket), shared, listener));
        });
      }));
  return Endpoint{address.host, listening.port};
}

}  // namespace conclave
