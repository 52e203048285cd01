#ifndef CONCLAVE_BROKER_SERVER_COORDINATOR_STATE_MEMORY_LIMITER_H_
#define CONCLAVE_BROKER_SERVER_COORDINATOR_STATE_MEMORY_LIMITER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"

namespace conclave::broker {

// Divides the memory for state that outlives its requests (docs/decisions/0090). A user may add
// state only while it uses less memory than is still free.
//
// State can also appear without a call of Admit(), for example when a coordinator loads its log.
// One owner could then fill the limit and block all other users. To prevent that, the limiter
// counts at most half of the limit for each owner. Thread-safe.
class StateMemoryLimiter {
 public:
  struct Usage {
    size_t limit_bytes = 0;
    size_t used_bytes = 0;
    uint64_t refusals = 0;
    // The owner that uses the most memory. The limiter refuses this owner first.
    std::string largest_owner = {};
    size_t largest_bytes = 0;
    // True if the limiter would refuse 25 % more state for `largest_owner`.
    bool is_nearly_full = false;
  };

  explicit StateMemoryLimiter(size_t limit_bytes) : limit_(limit_bytes) {}

  void SetLimit(size_t bytes);
  // Returns true if the owner may add `bytes` of state. Adding 0 bytes is always allowed. Reserves
  // nothing.
  bool Admit(const std::string& owner, size_t bytes);
  // Returns true if the state of this one owner is larger than the limit for all owners together.
  bool ExceedsLimit(const std::string& owner) const;
  // Reports that a part of the owner's state has changed its size.
  void Resize(const std::string& owner, size_t before, size_t after);
  Usage usage() const;

 private:
  size_t Capped(size_t bytes) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool Fits(size_t own, size_t more) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  mutable Mutex mutex_;
  size_t limit_ ABSL_GUARDED_BY(mutex_);
  // The bytes of state of each owner. An owner without state has no entry.
  std::map<std::string, size_t> owners_ ABSL_GUARDED_BY(mutex_);
  // The bytes that count against the limit. Each owner contributes at most half of the limit.
  size_t counted_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t refusals_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATOR_STATE_MEMORY_LIMITER_H_
