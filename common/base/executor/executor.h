#ifndef CONCLAVE_COMMON_BASE_EXECUTOR_EXECUTOR_H_
#define CONCLAVE_COMMON_BASE_EXECUTOR_EXECUTOR_H_

#include <cstdint>

#include "absl/functional/any_invocable.h"
#include "common/base/clock/clock.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave {

using TimerId = StrongInt<struct TimerIdTag, uint64_t>;

// Runs tasks one at a time, in the order in which they were posted. Objects that are used only on
// one executor need no locks. In production an executor is a thread; in simulations it runs in
// virtual time.
//
// All methods are thread-safe. A task that blocks delays all other tasks of the executor. When the
// executor stops, it destroys the remaining tasks without running them.
class Executor {
 public:
  using Task = absl::AnyInvocable<void()>;

  virtual ~Executor() = default;

  // Adds a task, even if the queue is full. Use it for work that has already been accepted,
  // such as completions and responses, because that work must not be lost.
  virtual void Post(Task task) = 0;

  // Adds a task unless the queue is full. Use it for new requests. If the queue is full, this
  // destroys the task and returns false; the caller then refuses the request with OVERLOADED.
  [[nodiscard]] virtual bool TryPost(Task task) = 0;

  // Runs `task` at `when` or shortly after, or as soon as possible if `when` has passed. Returns a
  // timer id, which is never reused.
  virtual TimerId PostAt(MonotonicTime when, Task task) = 0;
  TimerId PostAfter(Duration delay, Task task) {
    return PostAt(clock().Now() + delay, std::move(task));
  }

  // Cancels a timer. If this is called on the executor, the timer's task will certainly not run
  // afterwards. If it is called from another thread, the task may be running. Nothing happens if
  // the timer has already fired or the id is unknown.
  virtual void Cancel(TimerId timer) = 0;

  // The clock that decides when timers fire.
  virtual const Clock& clock() const = 0;

  // Offers the calling thread to the executor. The executor may run some waiting tasks on it before
  // this returns, instead of waking its own thread. The caller must hold no lock. See LendingScope.
  virtual void Lend() {}

  // Returns true if the calling thread is running a task of this executor.
  bool IsCurrent() const { return current_ == this; }
  // Ends the process unless IsCurrent(). A class that belongs to this executor calls it at its
  // entry points. The main thread passes the check while it runs no task, because it creates the
  // objects of a node before they start, and destroys them after the executors stop.
  void CheckCurrent(const char* file = __builtin_FILE(), int line = __builtin_LINE()) const {
    if (!IsCurrent()) CheckMainThread(file, line);
  }

 protected:
  // Runs and destroys a task. Subclasses must use this for all tasks.
  void RunTask(Task& task) const;

 private:
  static void CheckMainThread(const char* file, int line);

  static inline thread_local const Executor* current_ = nullptr;
};

// While a LendingScope exists, its thread may post tasks to `executor` without waking the
// executor's own thread. At the end of the scope the posting thread runs them itself, if the
// executor allows that (see Executor::Lend). This saves a thread switch for threads that wait for
// I/O and post the results under a lock. Declare the scope before the lock, so that the lock is
// released first.
class LendingScope {
 public:
  explicit LendingScope(Executor& executor) : LendingScope(&executor) {}
  // `executor` may be nullptr; the scope does nothing then.
  explicit LendingScope(Executor* executor) : executor_(executor), outer_(current_) {
    current_ = executor;
  }
  ~LendingScope() {
    current_ = outer_;
    if (executor_ != nullptr) executor_->Lend();
  }
  LendingScope(const LendingScope&) = delete;
  LendingScope& operator=(const LendingScope&) = delete;

  // Returns true if the calling thread has a LendingScope for `executor`.
  static bool IsFor(const Executor& executor) { return current_ == &executor; }

 private:
  static inline thread_local const Executor* current_ = nullptr;
  Executor* const executor_;
  const Executor* const outer_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_EXECUTOR_EXECUTOR_H_
