#ifndef CONCLAVE_COMMON_BASE_EXECUTOR_TASK_HOST_H_
#define CONCLAVE_COMMON_BASE_EXECUTOR_TASK_HOST_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/time.h"

namespace conclave {

// Runs coroutines on one executor, and owns them until they end.
//
// Post() and Cancel() are thread-safe. Destroy it after the executor has stopped.
class TaskHost {
 public:
  using Id = uint64_t;
  // Starts the coroutine. The host keeps this function until the coroutine has ended, so the
  // coroutine may use its captures. The result of the future has no meaning.
  using Start = absl::AnyInvocable<Future<bool>()>;

  explicit TaskHost(Executor& executor) : executor_(executor) {}

  Id Post(Start start);
  // Destroys the coroutine after `delay`, unless it has ended by then.
  void Cancel(Id id, Duration delay);

  // The number of coroutines that have started and not ended. Use it on the executor.
  size_t running() const { return tasks_.size(); }

 private:
  struct Task {
    Start start;
    std::optional<Future<bool>> future;
  };

  Executor& executor_;
  std::atomic<Id> last_id_ = 0;
  std::map<Id, Task> tasks_;
};

// Returns a future that becomes ready after `delay`. Use it on `executor`.
Future<bool> Delay(Executor& executor, Duration delay);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_EXECUTOR_TASK_HOST_H_
