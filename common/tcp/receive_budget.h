#ifndef CONCLAVE_COMMON_TCP_RECEIVE_BUDGET_H_
#define CONCLAVE_COMMON_TCP_RECEIVE_BUDGET_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "common/executor/executor.h"
#include "common/types/time.h"

namespace conclave {

// Limits the memory of the frames that all connections are receiving. A connection reserves the
// whole frame before it reads it, so that every frame that has begun can be finished. While others
// wait, a connection must finish its frame within kPatience.
//
// Not thread-safe; use it on `executor`, which must outlive it.
class ReceiveBudget {
 public:
  static constexpr Duration kPatience = Duration::Seconds(5);

  // The callbacks of a connection. They must not call this object.
  struct Callbacks {
    // The memory for which the connection has waited is reserved now.
    std::function<void()> on_granted;
    // The connection has taken too long, and should be closed.
    std::function<void()> on_too_slow;
  };

  ReceiveBudget(size_t limit_bytes, Executor& executor)
      : limit_(limit_bytes), executor_(executor) {}
  ~ReceiveBudget();

  // Returns true if the memory is reserved at once. Otherwise `on_granted` follows. A frame that
  // exceeds the limit gets its memory when no other frame has any. `connection` is a unique id.
  bool Reserve(uint64_t connection, size_t bytes, Callbacks callbacks);
  // Ends the reservation or the wait of a connection, if it has one.
  void Release(uint64_t connection);

  size_t used_bytes() const { return used_; }

 private:
  struct Claim {
    size_t bytes = 0;
    Callbacks callbacks;
    // The start of the wait, or of the reservation.
    MonotonicTime since;
  };

  bool TryGrant(uint64_t connection, Claim& claim);
  void GrantWaiting();
  void WatchSlowConnections();

  const size_t limit_;
  Executor& executor_;
  size_t used_ = 0;
  std::map<uint64_t, Claim> granted_;
  std::map<uint64_t, Claim> waiting_;
  std::optional<TimerId> timer_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_TCP_RECEIVE_BUDGET_H_
