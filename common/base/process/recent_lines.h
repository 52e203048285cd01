#ifndef CONCLAVE_COMMON_BASE_PROCESS_RECENT_LINES_H_
#define CONCLAVE_COMMON_BASE_PROCESS_RECENT_LINES_H_

#include <cstddef>
#include <deque>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"

namespace conclave {

// Keeps the last lines of a log in memory, up to a total size. Thread-safe.
class RecentLines {
 public:
  explicit RecentLines(size_t max_bytes) : max_bytes_(max_bytes) {}

  // `line` must end with a newline.
  void Add(std::string line) {
    const MutexLock lock(mutex_);
    bytes_ += lines_.emplace_back(std::move(line)).size();
    for (; bytes_ > max_bytes_; lines_.pop_front()) bytes_ -= lines_.front().size();
  }

  std::string Text() const {
    const MutexLock lock(mutex_);
    std::string text;
    for (const std::string& line : lines_) text += line;
    return text;
  }

 private:
  const size_t max_bytes_;
  mutable Mutex mutex_;
  std::deque<std::string> lines_ ABSL_GUARDED_BY(mutex_);
  size_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_PROCESS_RECENT_LINES_H_
