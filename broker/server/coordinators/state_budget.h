#ifndef CONCLAVE_BROKER_SERVER_COORDINATORS_STATE_BUDGET_H_
#define CONCLAVE_BROKER_SERVER_COORDINATORS_STATE_BUDGET_H_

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
// Unlike a request, such state can arrive without admission, as when a coordinator loads it. The
// budget therefore counts at most half of the limit for one owner, so that this owner cannot lock
// out the others. Thread-safe.
class StateBudget {
 public:
  struct Usage {
    size_t limit_bytes = 0;
    size_t used_bytes = 0;
    uint64_t refusals = 0;
    // The owner that uses the most memory. The budget refuses this owner first.
    std::string largest_owner = {};
    size_t largest_bytes = 0;
    // True if the budget would refuse 25 % more state for that owner.
    bool is_nearly_full = false;
  };

  explicit StateBudget(size_t limit_bytes) : limit_(limit_bytes) {}

  void SetLimit(size_t bytes);
  // Returns true if the owner may add `bytes` of state. Adding 0 bytes is always allowed. Reserves
  // nothing.
  bool Admit(const std::string& owner, size_t bytes);
  // Reports that a part of the owner's state has changed its size.
  void Resize(const std::string& owner, size_t before, size_t after);
  Usage usage() const;

 private:
  size_t Capped(size_t bytes) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool Fits(size_t own, size_t more) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  mutable Mutex mutex_;
  size_t limit_ ABSL_GUARDED_BY(mutex_);
  // An owner without state has no entry.
  std::map<std::string, size_t> owners_ ABSL_GUARDED_BY(mutex_);
  // The sum of Capped() over all owners.
  size_t counted_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t refusals_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATORS_STATE_BUDGET_H_
