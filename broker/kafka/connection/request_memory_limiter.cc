#include "broker/kafka/connection/request_memory_limiter.h"

#include <utility>

namespace conclave::kafka {

RequestMemoryLimiter::RequestMemoryLimiter(size_t limit_bytes, Executor& executor,
                                           std::function<void()> on_change)
    : limit_(limit_bytes), executor_(executor), on_change_(std::move(on_change)) {}

std::shared_ptr<void> RequestMemoryLimiter::Share(size_t bytes) {
  executor_.CheckCurrent();
  if ((*used_ += bytes) >= limit_ && !std::exchange(is_full_, true)) {
    on_change_();
    CheckLater();
  }
  return {used_.get(), [used = used_, bytes](void*) { *used -= bytes; }};
}

// Checks every millisecond whether enough memory is free again. A request can therefore release its
// memory on any thread, without posting a task to the executor.
void RequestMemoryLimiter::CheckLater() {
  executor_.PostAfter(Duration::Milliseconds(1), [this] {
    if (*used_ > limit_ / 2) return CheckLater();
    is_full_ = false;
    on_change_();
  });
}

}  // namespace conclave::kafka
