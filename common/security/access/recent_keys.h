#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_RECENT_KEYS_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_RECENT_KEYS_H_

#include <cstddef>
#include <set>
#include <string>
#include <utility>

#include "common/base/types/time.h"

namespace conclave::security {

// A set that forgets the keys which nobody uses. A key stays for at least `period` after its last
// use, unless `max_keys_in_period` other keys are used meanwhile. The set therefore has at most
// twice that number of keys. Not thread-safe.
class RecentKeys {
 public:
  RecentKeys(Duration period, size_t max_keys_in_period)
      : period_(period), max_keys_in_period_(max_keys_in_period) {}

  void Add(std::string key, MonotonicTime now) {
    if (now >= period_end_ || current_.size() >= max_keys_in_period_) {
      previous_ = std::exchange(current_, {});
      period_end_ = now + period_;
    }
    current_.insert(std::move(key));
  }

  // Returns true if the set has the key. That counts as a use.
  bool Use(const std::string& key, MonotonicTime now) {
    if (current_.contains(key) && now < period_end_) return true;
    if (!current_.contains(key) && !previous_.contains(key)) return false;
    Add(key, now);
    return true;
  }

  void Remove(const std::string& key) {
    current_.erase(key);
    previous_.erase(key);
  }

 private:
  const Duration period_;
  const size_t max_keys_in_period_;
  MonotonicTime period_end_;
  // The keys that were used in this period, and in the one before.
  std::set<std::string> current_;
  std::set<std::string> previous_;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_RECENT_KEYS_H_
