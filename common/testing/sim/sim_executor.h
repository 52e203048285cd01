#ifndef CONCLAVE_COMMON_TESTING_SIM_SIM_EXECUTOR_H_
#define CONCLAVE_COMMON_TESTING_SIM_SIM_EXECUTOR_H_

#include <cstddef>
#include <functional>
#include <limits>
#include <memory>

#include "common/base/executor/executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave {

// A simulated thread. Its tasks run as events of the scheduler, one at a time, in the order in
// which they were posted. The scheduler and the clock must outlive it.
class SimExecutor : public Executor {
 public:
  struct Options {
    // The number of waiting tasks at which TryPost starts to refuse new ones.
    size_t capacity = std::numeric_limits<size_t>::max();
    // Returns how long a task takes; called when it begins. All effects of the task happen at the
    // end of that time. nullptr: tasks take no time.
    std::function<Duration()> duration;
  };

  SimExecutor(SimScheduler& scheduler, const Clock& clock);
  SimExecutor(SimScheduler& scheduler, const Clock& clock, Options options);
  // Calls Stop().
  ~SimExecutor() override;

  void Post(Task task) override;
  [[nodiscard]] bool TryPost(Task task) override;
  TimerId PostAt(MonotonicTime when, Task task) override;
  void Cancel(TimerId timer) override;
  const Clock& clock() const override;

  // Destroys all waiting tasks without running them, and all tasks that are posted later. Must not
  // be called from one of the executor's own tasks.
  void Stop();

  // Simulates a process that the operating system does not run, for example after SIGSTOP. Tasks
  // and timers wait until Resume().
  void Pause();
  void Resume();
  bool paused() const;

  // Runs the first task of the queue at once, even if its duration has not passed or the executor
  // is paused. Tests use this for work that a device has finished but not reported before a crash.
  // Returns false if no task is waiting.
  bool RunNext();

  // Returns the number of waiting tasks, without timers.
  size_t waiting() const;

 private:
  class Impl;
  // The state of the executor. Events of the scheduler hold only weak references to it.
  const std::shared_ptr<Impl> impl_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_TESTING_SIM_SIM_EXECUTOR_H_
