#ifndef CONCLAVE_COMMON_NETWORK_TCP_FRAME_SERVER_H_
#define CONCLAVE_COMMON_NETWORK_TCP_FRAME_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/budget/memory_share.h"
#include "common/base/executor/executor.h"
#include "common/data/config/endpoint.h"
#include "common/network/sockets/connection_acceptor.h"
#include "common/network/tcp/frame_connection.h"
#include "common/network/tcp/receive_budget.h"
#include "common/network/tcp/send_budget.h"
#include "common/network/tcp/socket_poller.h"
#include "common/network/transport/transport.h"

namespace conclave {

// Accepts TCP connections on any number of addresses, and passes each one on as a FrameConnection.
// Each listener gives its connections to the executors round-robin, and a connection stays on its
// executor. The memory limits and the limits for unauthenticated connections apply to all executors
// together.
//
// Call Listen() from one thread. Destroy the server after the executors have stopped, and after all
// its connections.
class FrameServer {
 public:
  struct Options {
    size_t max_frame_bytes = 0;
    // The memory limit, in bytes, for frames that are being received. A separate limit of the same
    // size applies to frames that are being sent.
    size_t buffer_bytes = 0;
    // Returns the error for a frame that is too large, from its length and its first bytes.
    std::function<absl::Status(uint32_t length, std::string_view bytes)> explain_length;
  };

  // Takes ownership of a new connection. Is called on the executor of the connection. `thread` is
  // the index of that executor.
  using Accept = std::function<void(size_t thread, std::unique_ptr<ServerStream>)>;

  // There must be at least one executor.
  FrameServer(const Options& options, const std::vector<Executor*>& executors);

  // Starts to listen, and returns the address with the port that was chosen. Errors: those
  // of conclave::Listen().
  absl::StatusOr<Endpoint> Listen(const Endpoint& address, Accept accept,
                                  const ServerOptions& options = {});

  // Changes the limits of Options for one executor. Call it on that executor.
  void SetLimits(size_t thread, size_t max_frame_bytes, size_t buffer_bytes);

  // Return the memory that the connections of one executor use. Call them on that executor.
  size_t receiving_bytes(size_t thread) const { return threads_[thread].receiving.used_bytes(); }
  size_t sending_bytes(size_t thread) const { return threads_[thread].sending.used_bytes(); }

 private:
  struct Thread {
    Thread(const Options& options, Executor& executor, const MemoryShare& receiving_memory,
           const MemoryShare& sending_memory);

    SocketPoller poller;
    ReceiveBudget receiving;
    SendBudget sending;
    FrameConnection::Shared shared;
  };

  std::deque<Thread> threads_;
  std::list<FrameConnection::Listener> listeners_;
  std::vector<std::unique_ptr<ConnectionAcceptor>> acceptors_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TCP_FRAME_SERVER_H_
