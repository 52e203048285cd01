#ifndef CONCLAVE_COMMON_TCP_SEND_BUDGET_H_
#define CONCLAVE_COMMON_TCP_SEND_BUDGET_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>

namespace conclave {

// Limits the bytes that all connections have not been able to send. Above the limit, it gives up
// the connections whose clients have not read for the longest time. Not thread-safe.
class SendBudget {
 public:
  explicit SendBudget(size_t limit_bytes) : limit_(limit_bytes) {}

  // Reports how many bytes a connection has left to send, and whether its client has taken some
  // since the last report. `connection` is a unique id. `give_up` is called, possibly before this
  // returns, if the connection must drop its bytes and close. It must not call this object. The
  // last connection with unsent bytes is never given up.
  void Report(uint64_t connection, size_t unsent_bytes, bool has_progressed,
              std::function<void()> give_up);
  void Remove(uint64_t connection) { Report(connection, 0, false, nullptr); }

  size_t used_bytes() const { return used_; }

 private:
  struct Backlog {
    uint64_t connection = 0;
    size_t bytes = 0;
    std::function<void()> give_up;
  };

  const size_t limit_;
  size_t used_ = 0;
  // The connection that has not progressed for the longest time is the first one.
  std::list<Backlog> backlogs_;
  std::map<uint64_t, std::list<Backlog>::iterator> by_connection_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_TCP_SEND_BUDGET_H_
