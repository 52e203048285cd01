#ifndef CONCLAVE_COMMON_TCP_FRAME_SERVER_H_
#define CONCLAVE_COMMON_TCP_FRAME_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "common/config/endpoint.h"
#include "common/executor/executor.h"
#include "common/tcp/frame_connection.h"
#include "common/tcp/receive_budget.h"
#include "common/tcp/send_budget.h"
#include "common/tcp/socket_poller.h"
#include "common/transport/connection_acceptor.h"
#include "common/transport/transport.h"

namespace conclave {

// Accepts TCP connections on any number of addresses, and passes each one on as a FrameConnection.
// All connections run on one executor, and share the limits of memory.
//
// Call Listen() from one thread. Destroy the server after the executor has stopped, and after all
// its connections.
class FrameServer {
 public:
  struct Options {
    size_t max_frame_bytes = 0;
    // The limit for frames that are being received, and again for those that are being sent.
    size_t buffer_bytes = 0;
    // See FrameConnection::Shared.
    std::function<absl::Status(uint32_t length, std::string_view bytes)> explain_length;
  };

  FrameServer(Options options, Executor& executor);

  // Starts to listen, and returns the address with the port that was chosen. `accept` is called on
  // the executor. Errors: those of conclave::Listen().
  absl::StatusOr<Endpoint> Listen(const Endpoint& address, StreamAcceptor accept,
                                  const ServerOptions& options = {});

  // The memory in use. Call these on the executor.
  size_t receiving_bytes() const { return receiving_.used_bytes(); }
  size_t sending_bytes() const { return sending_.used_bytes(); }

 private:
  SocketPoller poller_;
  ReceiveBudget receiving_;
  SendBudget sending_;
  const FrameConnection::Shared shared_;
  std::list<FrameConnection::Listener> listeners_;
  std::vector<std::unique_ptr<ConnectionAcceptor>> acceptors_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_TCP_FRAME_SERVER_H_
