#ifndef CONCLAVE_COMMON_NETWORK_SOCKETS_WORK_ALLOWANCE_H_
#define CONCLAVE_COMMON_NETWORK_SOCKETS_WORK_ALLOWANCE_H_

#include <atomic>
#include <cstdint>
#include <memory>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"

namespace conclave {

// Limits the work that a connection may cause before its login. A unit of work is about one small
// frame. The connection first uses its own units, which are enough for a login. It takes further
// units from a pool that it shares with other connections of its address. Thread-safe.
class WorkAllowance {
 public:
  static constexpr int64_t kOwnUnits = 32;
  // The number of units that are left.
  using Pool = std::shared_ptr<std::atomic<int64_t>>;

  // Creates the allowance of an open socket.
  static std::shared_ptr<WorkAllowance> Create(int socket, Pool pool);
  // Returns the allowance of a socket, or nullptr if its listener needs no login. The code that
  // parses gRPC's frames knows only the socket, and not the listener.
  static std::shared_ptr<WorkAllowance> Of(int socket);

  explicit WorkAllowance(Pool pool) : pool_(std::move(pool)) {}

  // Returns false if the units are not available. The caller must then close the connection.
  bool Spend(int64_t units);
  // Ends the limit after a login, and returns the units that the connection took from the pool.
  void Lift();
  bool is_lifted() const { return is_lifted_; }

 private:
  const Pool pool_;
  Mutex mutex_;
  int64_t spent_ ABSL_GUARDED_BY(mutex_) = 0;
  std::atomic<bool> is_lifted_ = false;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_SOCKETS_WORK_ALLOWANCE_H_
