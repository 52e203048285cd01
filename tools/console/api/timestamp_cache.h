#ifndef CONCLAVE_TOOLS_CONSOLE_API_TIMESTAMP_CACHE_H_
#define CONCLAVE_TOOLS_CONSOLE_API_TIMESTAMP_CACHE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "common/base/executor/mutex.h"

namespace conclave::tools::console {

// Remembers the timestamps of records, so that polling the lag of a stopped consumer group causes
// no repeated disk reads. It forgets everything when it is full. Thread-safe.
class TimestampCache {
 public:
  static constexpr size_t kMaxEntries = 4096;
  // The id of the topic, the partition and the offset.
  using Position = std::tuple<std::string, int32_t, int64_t>;

  std::optional<int64_t> Find(const Position& position) {
    const MutexLock lock(mutex_);
    const auto found = timestamps_.find(position);
    return found == timestamps_.end() ? std::nullopt : std::optional(found->second);
  }

  void Add(const Position& position, int64_t timestamp_ms) {
    const MutexLock lock(mutex_);
    if (timestamps_.size() >= kMaxEntries) timestamps_.clear();
    timestamps_[position] = timestamp_ms;
  }

 private:
  Mutex mutex_;
  std::map<Position, int64_t> timestamps_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_API_TIMESTAMP_CACHE_H_
