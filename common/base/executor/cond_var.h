#ifndef CONCLAVE_COMMON_BASE_EXECUTOR_COND_VAR_H_
#define CONCLAVE_COMMON_BASE_EXECUTOR_COND_VAR_H_

#include <chrono>
#include <condition_variable>
#include <mutex>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"

namespace conclave {

// A condition variable for a Mutex. Thread-safe. A wait releases the mutex and acquires it again
// before it returns. It may return without a notification, so wait in a loop:
//
//   while (!ready_) ready_changed_.Wait(mutex_);
//
// No wait takes a predicate, because clang does not know which mutexes a lambda holds.
class CondVar {
 public:
  void Wait(Mutex& mutex) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    std::unique_lock lock(mutex.mutex_, std::adopt_lock);
    condition_.wait(lock);
    lock.release();
  }
  // Waits at most until `deadline`. Returns false if the deadline has passed.
  bool WaitUntil(Mutex& mutex, std::chrono::steady_clock::time_point deadline)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    std::unique_lock lock(mutex.mutex_, std::adopt_lock);
    const std::cv_status status = condition_.wait_until(lock, deadline);
    lock.release();
    return status == std::cv_status::no_timeout;
  }
  // Waits at most for `timeout`. Returns false if that time has passed.
  bool WaitFor(Mutex& mutex, std::chrono::nanoseconds timeout)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    return WaitUntil(mutex, std::chrono::steady_clock::now() + timeout);
  }

  // Wake up one or all of the waiting threads. The caller does not need to hold the mutex.
  void NotifyOne() { condition_.notify_one(); }
  void NotifyAll() { condition_.notify_all(); }

 private:
  std::condition_variable condition_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_EXECUTOR_COND_VAR_H_
