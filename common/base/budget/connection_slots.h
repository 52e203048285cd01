#ifndef CONCLAVE_COMMON_BASE_BUDGET_CONNECTION_SLOTS_H_
#define CONCLAVE_COMMON_BASE_BUDGET_CONNECTION_SLOTS_H_

#include <cstddef>
#include <map>
#include <string>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"

namespace conclave {

// Limits the number of connections. The last 10% of the slots are reserved for hosts that have few
// connections, so an application that leaks connections does not lock out other hosts. Thread-safe.
class ConnectionSlots {
 public:
  explicit ConnectionSlots(size_t limit) : limit_(limit) {}

  void SetLimit(size_t limit);
  // Takes a slot for a new connection from `host`. Returns false if the connection must be refused.
  // Otherwise call Release() when the connection closes.
  bool Take(const std::string& host);
  void Release(const std::string& host);

  size_t used() const;
  // Returns the reason for a refusal and advice, for the log. `setting` is the name of the limit.
  std::string ExplainRefusal(const std::string& host, const std::string& setting) const;

 private:
  size_t CountOf(const std::string& host) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  mutable Mutex mutex_;
  size_t limit_ ABSL_GUARDED_BY(mutex_);
  size_t used_ ABSL_GUARDED_BY(mutex_) = 0;
  std::map<std::string, size_t> hosts_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BUDGET_CONNECTION_SLOTS_H_
