#include "common/base/executor/task_host.h"

#include <utility>

namespace conclave {

TaskHost::Id TaskHost::Post(Start start) {
  const Id id = ++last_id_;
  executor_.Post([this, id, start = std::move(start)]() mutable {
    Task& task = tasks_[id];
    task.start = std::move(start);
    task.future.emplace(task.start());
    // The coroutine may end within a method of an object that only its captures keep alive.
    const auto erase_later = [this, id] { executor_.Post([this, id] { tasks_.erase(id); }); };
    task.future->is_ready() ? erase_later() : task.future->OnReady(erase_later);
  });
  return id;
}

void TaskHost::Cancel(Id id, Duration delay) {
  // The timer starts in a task, so that it comes after the task that starts the coroutine.
  executor_.Post([this, id, delay] {
    if (tasks_.contains(id)) executor_.PostAfter(delay, [this, id] { tasks_.erase(id); });
  });
}

Future<bool> Delay(Executor& executor, Duration delay) {
  const Future<bool>::Promise passed;
  executor.PostAfter(delay, [passed] { passed.Set(true); });
  return passed.future();
}

}  // namespace conclave
