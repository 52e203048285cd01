#ifndef CONCLAVE_COMMON_NETWORK_TCP_RECEIVE_BUDGET_H_
#define CONCLAVE_COMMON_NETWORK_TCP_RECEIVE_BUDGET_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "common/base/budget/memory_share.h"
#include "common/base/executor/executor.h"
#include "common/base/types/time.h"

namespace conclave {

// Limits the memory of the frames that the connections of one executor are receiving. Only bytes
// that have arrived count, so a client cannot take memory by announcing a length.
//
// Above half of the limit, new frames wait, and those that have begun must be complete within the
// timeout kPatience. Above the limit, the connection with the largest frame is closed. MemoryShare
// says how several executors share the limit.
//
// Not thread-safe; use it on `executor`, which must outlive it.
class ReceiveBudget {
 public:
  static constexpr Duration kPatience = Duration::Seconds(5);

  // The callbacks of a connection. They must not call this object.
  struct Callbacks {
    // Called when memory is available, so that the waiting connection may receive its next frame.
    std::function<void()> on_admitted;
    // Tells the connection to drop its incomplete frame and to close. The budget no longer counts
    // the bytes of that frame.
    std::function<void()> give_up;
  };

  ReceiveBudget(MemoryShare memory, Executor& executor)
      : memory_(std::move(memory)), executor_(executor) {}
  ~ReceiveBudget();

  // Returns true if the connection may receive a new frame now. Otherwise `on_admitted` is called
  // when memory is available. `connection` is a unique id.
  bool Admit(uint64_t connection, Callbacks callbacks);
  // Counts bytes that have arrived for an admitted frame. A single frame may exceed the limit.
  void Add(uint64_t connection, size_t bytes);
  // Releases the memory of a connection's current frame, or cancels the connection's wait for
  // memory.
  void Release(uint64_t connection);

  void SetLimit(size_t bytes) {
    memory_.SetLimit(bytes);
    AdmitWaiting();
  }
  size_t used_bytes() const { return memory_.used_bytes(); }

 private:
  struct Frame {
    Callbacks callbacks;
    size_t bytes = 0;
    MonotonicTime admitted_at = MonotonicTime::Never();
  };

  bool HasRoom() const { return !memory_.IsHalfUsed(); }
  void GiveUp(uint64_t connection);
  void AdmitWaiting();
  void WatchSlowConnections();

  MemoryShare memory_;
  Executor& executor_;
  std::map<uint64_t, Frame> admitted_;
  std::map<uint64_t, Frame> waiting_;
  std::optional<TimerId> timer_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TCP_RECEIVE_BUDGET_H_
