#ifndef CONCLAVE_BROKER_SERVER_COORDINATORS_STATE_BUDGET_H_
#define CONCLAVE_BROKER_SERVER_COORDINATORS_STATE_BUDGET_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"

namespace conclave::broker {

// Divides the memory for state that outlives its requests (docs/decisions/0090). An owner may grow
// only while it has less than what is still free.
//
// Unlike a request, such state can arrive without admission, as when a coordinator loads it. Each
// owner therefore counts with at most half of the limit, so that it cannot lock out the others.
// Thread-safe.
class StateBudget {
 public:
  struct Usage {
    size_t limit_bytes = 0;
    size_t used_bytes = 0;
    uint64_t refusals = 0;
    // The owner that has the most. It is the first one to be refused.
    std::string largest_owner = {};
    size_t largest_bytes = 0;
    // True if that owner cannot grow by a quarter.
    bool is_nearly_full = false;
  };

  explicit StateBudget(size_t limit_bytes) : limit_(limit_bytes) {}

  void SetLimit(size_t bytes);
  // Returns true if the owner may grow by `bytes`, which it always may by 0. Reserves nothing.
  bool Admit(const std::string& owner, size_t bytes);
  // Reports that a part of the owner's state has changed its size.
  void Resize(const std::string& owner, size_t before, size_t after);
  Usage usage() const;

 private:
  size_t Capped(size_t bytes) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool Fits(size_t own, size_t more) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  mutable Mutex mutex_;
  size_t limit_ ABSL_GUARDED_BY(mutex_);
  // No value is 0.
  std::map<std::string, size_t> owners_ ABSL_GUARDED_BY(mutex_);
  // The sum of Capped() over all owners.
  size_t counted_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t refusals_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATORS_STATE_BUDGET_H_
