#ifndef CONCLAVE_COMMON_BASE_EXECUTOR_THREAD_EXECUTOR_H_
#define CONCLAVE_COMMON_BASE_EXECUTOR_THREAD_EXECUTOR_H_

#include <atomic>
#include <cstddef>
#include <memory>
#include <string>

#include "common/base/executor/executor.h"

namespace conclave {

// An executor with a thread of its own. With `takes_lent_threads` it may also run tasks on threads
// that are offered through LendingScope. Even then, only one task runs at a time.
class ThreadExecutor : public Executor {
 public:
  struct Options {
    // The thread's name, as shown by tools such as top. Only the first 15 bytes are used.
    std::string name = "executor";
    // The number of waiting tasks at which TryPost starts to refuse new ones.
    size_t capacity = 10'000;
    // Allows other threads to run tasks through LendingScope. Set this only if all tasks are short.
    // A lent thread runs a few tasks; the executor's own thread runs the rest.
    //
    // A task of such an executor may open a LendingScope for another executor. The thread first
    // finishes the waiting tasks of this executor, and then runs those of the other one in one
    // batch. If the waiting tasks take long, the thread wakes the other executor's own thread
    // instead.
    bool takes_lent_threads = false;
    // Keeps the executor's own thread from running tasks of other executors, which might block it.
    bool keeps_own_thread = false;
    // Give the same flag to executors that should work in parallel, such as the shards of a broker.
    // The flag is true while one of these executors runs on a lent thread (see LendingScope); the
    // rest then use their own threads. An executor with this flag refuses a lent thread if the
    // executor has recently been busy for 10% of the time. It also refuses the thread of another
    // executor, because a blocking task would stop both executors.
    std::shared_ptr<std::atomic<bool>> group_has_lent_thread = nullptr;
  };

  // Starts the thread. `clock` must outlive the executor and must advance in real time.
  ThreadExecutor(const Clock& clock, Options options);
  // Calls Stop().
  ~ThreadExecutor() override;

  // Waits for the running task to finish, ends the thread, and destroys all waiting tasks without
  // running them. Tasks that are posted later are destroyed, too. Must not be called on the
  // executor's own thread.
  void Stop();

  void Post(Task task) override;
  [[nodiscard]] bool TryPost(Task task) override;
  TimerId PostAt(MonotonicTime when, Task task) override;
  void Cancel(TimerId timer) override;
  const Clock& clock() const override;
  void Lend() override;

  // Returns the total time of all tasks that have finished.
  Duration busy_time() const;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_EXECUTOR_THREAD_EXECUTOR_H_
