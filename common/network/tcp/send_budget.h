#ifndef CONCLAVE_COMMON_NETWORK_TCP_SEND_BUDGET_H_
#define CONCLAVE_COMMON_NETWORK_TCP_SEND_BUDGET_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "common/base/budget/memory_share.h"

namespace conclave {

// Limits the bytes that the connections of one executor have not been able to send. Above the
// limit, it closes the connection with the most unsent bytes. Not thread-safe.
class SendBudget {
 public:
  explicit SendBudget(MemoryShare memory) : memory_(std::move(memory)) {}

  // Reports how many bytes a connection has left to send. `connection` is a unique id. `give_up` is
  // called, possibly before this returns, if the connection must drop its bytes and close. It must
  // not call this object. A single connection may exceed the limit.
  void Report(uint64_t connection, size_t unsent_bytes, std::function<void()> give_up);
  void Remove(uint64_t connection);

  void SetLimit(size_t bytes) { memory_.SetLimit(bytes); }
  size_t used_bytes() const { return memory_.used_bytes(); }

 private:
  struct Backlog {
    size_t bytes = 0;
    std::function<void()> give_up;
  };

  MemoryShare memory_;
  std::map<uint64_t, Backlog> backlogs_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TCP_SEND_BUDGET_H_
