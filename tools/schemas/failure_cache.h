#ifndef CONCLAVE_TOOLS_SCHEMAS_FAILURE_CACHE_H_
#define CONCLAVE_TOOLS_SCHEMAS_FAILURE_CACHE_H_

#include <map>
#include <string>

#include "absl/status/status.h"
#include "common/base/types/time.h"

namespace conclave::tools::schemas {

// Caches errors for a limited time, so that a slow, failing schema lookup is not repeated for every
// record. Not thread-safe.
class FailureCache {
 public:
  static constexpr size_t kMaxEntries = 1000;

  // Caches `error` under `name` until `expiry`. If the cache is full, clears it first.
  void Add(const std::string& name, const absl::Status& error, MonotonicTime expiry) {
    if (entries_.size() >= kMaxEntries) entries_.clear();
    entries_[name] = {error, expiry};
  }

  // Returns the error for the name, or OK if there is none or if it has expired.
  absl::Status Find(const std::string& name, MonotonicTime now) const {
    const auto found = entries_.find(name);
    return found != entries_.end() && now < found->second.expiry ? found->second.error
                                                                 : absl::OkStatus();
  }

 private:
  struct Entry {
    absl::Status error;
    MonotonicTime expiry;
  };

  std::map<std::string, Entry> entries_;
};

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_FAILURE_CACHE_H_
