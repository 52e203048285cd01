#ifndef CONCLAVE_COMMON_NETWORK_GRPC_LIMITS_CONNECTION_WATCHER_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_LIMITS_CONNECTION_WATCHER_H_

#include <list>
#include <memory>
#include <thread>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "common/base/budget/connection_memory_limiter.h"
#include "common/base/budget/grpc_limits.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"
#include "common/network/grpc/limits/limited_connection.h"
#include "common/network/grpc/limits/unread_estimate.h"
#include "common/network/sockets/socket_reference.h"

namespace conclave {

// Enforces the connection and memory limits (GrpcLimits) without hooks inside the gRPC library.
// gRPC reports neither the end of a connection nor its unfinished messages, so a thread polls the
// sockets. Thread-safe.
class ConnectionWatcher {
 public:
  // `limits` must outlive this object.
  explicit ConnectionWatcher(GrpcLimits& limits);
  ~ConnectionWatcher();

  // Watches an accepted TCP socket until its owner closes it. Returns false if there are too many
  // connections.
  bool Admit(int socket);

 private:
  struct Watched {
    Watched(ConnectionMemoryLimiter& memory, std::unique_ptr<LimitedConnection> admitted,
            SocketReference accepted)
        : connection(std::move(admitted)), socket(accepted), charge(memory, connection->peer()) {}

    std::unique_ptr<LimitedConnection> connection;
    SocketReference socket;
    ConnectionMemoryLimiter::Charge charge;
    UnreadEstimate unread;
  };

  void Run();

  GrpcLimits& limits_;
  Mutex mutex_;
  CondVar stop_;
  bool is_stopping_ ABSL_GUARDED_BY(mutex_) = false;
  std::list<Watched> watched_ ABSL_GUARDED_BY(mutex_);
  std::thread thread_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_LIMITS_CONNECTION_WATCHER_H_
