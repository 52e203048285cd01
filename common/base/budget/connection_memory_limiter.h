#ifndef CONCLAVE_COMMON_BASE_BUDGET_CONNECTION_MEMORY_LIMITER_H_
#define CONCLAVE_COMMON_BASE_BUDGET_CONNECTION_MEMORY_LIMITER_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"

namespace conclave {

// Limits the bytes that wait in the buffers of many connections. Above the limit, it closes the
// largest connection of the host that has the most bytes. It never waits, because a stalled client
// would then block all others. Thread-safe. Must outlive its Charge objects.
class ConnectionMemoryLimiter {
 private:
  struct Account;

 public:
  // Counts buffered bytes of one connection against the limit, for as long as this object exists.
  // Not thread-safe.
  class Charge {
   public:
    // Charges bytes to the connection from the address `peer`. Has no effect if no such connection
    // is open.
    Charge(ConnectionMemoryLimiter& memory, const std::string& peer);
    ~Charge() { Set(0); }
    Charge(const Charge&) = delete;
    Charge& operator=(const Charge&) = delete;

    // Sets the counted bytes. Above the limit, this may close any connection. It takes no lock
    // while the memory is within its limit.
    void Set(size_t bytes);
    size_t bytes() const { return bytes_; }

    // Counts received bytes that gRPC has passed on to a call. All Charge objects of a connection
    // share this counter.
    void CountDelivered(size_t bytes);
    uint64_t delivered_bytes() const;

   private:
    ConnectionMemoryLimiter& memory_;
    std::shared_ptr<Account> account_;
    size_t bytes_ = 0;
  };

  explicit ConnectionMemoryLimiter(size_t limit_bytes) : limit_(limit_bytes) {}

  void SetLimit(size_t bytes) { limit_ = bytes; }
  // Registers a connection until Remove() gets the same `id`. Connections with the same address and
  // port (`peer`) count as one. `close` is called on any thread, and must not call this object.
  void Add(const void* id, const std::string& peer, const std::string& host,
           std::function<void()> close);
  void Remove(const void* id, const std::string& peer);

  size_t used_bytes() const { return used_; }
  uint64_t closed_connections() const { return closed_; }

 private:
  void MakeRoom(Account& growing);
  void Close(Account& account) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  std::atomic<size_t> limit_;
  // The buffered bytes of all connections, including bytes that closed connections have not
  // released yet.
  std::atomic<size_t> used_ = 0;
  std::atomic<uint64_t> closed_ = 0;
  Mutex mutex_;
  std::map<std::string, std::shared_ptr<Account>> accounts_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BUDGET_CONNECTION_MEMORY_LIMITER_H_
