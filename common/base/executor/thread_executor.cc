#include "common/base/executor/thread_executor.h"

#include <glog/logging.h>
#include <pthread.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <deque>
#include <map>
#include <thread>
#include <unordered_map>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"

namespace conclave {

class ThreadExecutor::Impl {
 public:
  // The maximum number of tasks that a lent thread runs: typically one message, the task that
  // processes its effects, and a few tasks that arrived in the meantime.
  static constexpr size_t kLentTasks = 8;

  Impl(const ThreadExecutor& owner, const Clock& clock, Options options)
      : owner_(owner), clock_(clock), options_(std::move(options)) {
    thread_ = std::thread([this] { Run(); });
  }

  ~Impl() { Stop(); }

  void Stop() {
    CHECK(std::this_thread::get_id() != runner_.load())
        << "an executor cannot stop itself: " << options_.name;
    {
      const MutexLock lock(mutex_);
      stopping_ = true;
    }
    wake_.NotifyAll();
    const MutexLock join_lock(join_mutex_);
    if (thread_.joinable()) thread_.join();
    DropWaiting();
  }

  bool Post(Task task, bool bounded, bool lending) {
    {
      const MutexLock lock(mutex_);
      if (!stopping_) {
        if (bounded && queue_.size() >= options_.capacity) return false;
        queue_.push_back({std::move(task), TimerId()});
        if (running_ || woken_ || (lending && options_.takes_lent_threads)) return true;
        woken_ = true;
      }
    }
    // If the executor is stopping, `task` was not queued. It is destroyed when this function
    // returns, outside the lock.
    wake_.NotifyOne();
    return true;
  }

  void Lend() {
    if (!options_.takes_lent_threads) return;
    const MutexLock lock(mutex_);
    if (running_ || woken_ || queue_.empty() || stopping_) return;
    RunTasks(kLentTasks);
    if (queue_.empty() && !stopping_) return;
    woken_ = true;
    // Notify while holding the lock. After the lock is released, another thread may destroy this
    // object.
    wake_.NotifyAll();
  }

  TimerId PostAt(MonotonicTime when, Task task) {
    bool first;
    TimerId id;
    {
      const MutexLock lock(mutex_);
      id = TimerId(++last_timer_);
      if (stopping_) return id;
      const auto at = timers_.emplace(std::make_pair(when, id), std::move(task)).first;
      due_.emplace(id, when);
      first = at == timers_.begin();
    }
    if (first) wake_.NotifyOne();
    return id;
  }

  void Cancel(TimerId id) {
    // Destroyed after the lock is released, because its destructor may call this executor again.
    Task doomed;
    const MutexLock lock(mutex_);
    const auto due = due_.find(id);
    if (due == due_.end()) return;
    const auto timer = timers_.find({due->second, id});
    if (timer != timers_.end()) {
      doomed = std::move(timer->second);
      timers_.erase(timer);
    } else {
      // The timer is due, and its task is already in the queue.
      const auto waiting = std::find_if(queue_.begin(), queue_.end(),
                                        [id](const Waiting& one) { return one.timer == id; });
      doomed = std::move(waiting->task);
      queue_.erase(waiting);
    }
    due_.erase(due);
  }

  const Clock& clock() const { return clock_; }
  Duration busy_time() const { return Duration::Nanoseconds(busy_nanoseconds_); }

 private:
  struct Waiting {
    Task task;
    // The id of the timer to which the task belongs, if any. The timer is due but can still be
    // cancelled.
    TimerId timer;
  };

  void Run() {
    pthread_setname_np(pthread_self(), options_.name.substr(0, 15).c_str());
    const MutexLock lock(mutex_);
    while (!stopping_) {
      MoveDueTimersToQueue();
      // A lent thread that leaves tasks in the queue notifies this thread.
      if (queue_.empty() || running_) {
        WaitForWork();
        continue;
      }
      RunTasks(1);
    }
    while (running_) wake_.Wait(mutex_);
  }

  // Runs up to `limit` waiting tasks. Releases the lock while a task runs. Only one thread at a
  // time may call this.
  void RunTasks(size_t limit) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    running_ = true;
    woken_ = false;
    runner_ = std::this_thread::get_id();
    for (size_t i = 0; i < limit && !queue_.empty() && !stopping_; ++i) {
      Waiting next = std::move(queue_.front());
      queue_.pop_front();
      if (next.timer != TimerId()) due_.erase(next.timer);
      mutex_.Unlock();
      const MonotonicTime start = clock_.Now();
      owner_.RunTask(next.task);
      busy_nanoseconds_.fetch_add((clock_.Now() - start).nanoseconds(), std::memory_order_relaxed);
      mutex_.Lock();
    }
    runner_ = std::thread::id();
    running_ = false;
  }

  void MoveDueTimersToQueue() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    if (timers_.empty()) return;
    const MonotonicTime now = clock_.Now();
    while (!timers_.empty() && timers_.begin()->first.first <= now) {
      auto timer = timers_.begin();
      queue_.push_back({std::move(timer->second), timer->first.second});
      timers_.erase(timer);
    }
  }

  void WaitForWork() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    if (timers_.empty()) {
      wake_.Wait(mutex_);
      return;
    }
    const MonotonicTime next = timers_.begin()->first.first;
    if (next == MonotonicTime::Never()) {
      wake_.Wait(mutex_);
      return;
    }
    const Duration wait = next - clock_.Now();
    if (wait > Duration()) wake_.WaitFor(mutex_, std::chrono::nanoseconds(wait.nanoseconds()));
  }

  void DropWaiting() {
    std::deque<Waiting> queue;
    std::map<std::pair<MonotonicTime, TimerId>, Task> timers;
    const MutexLock lock(mutex_);
    queue.swap(queue_);
    timers.swap(timers_);
    due_.clear();
  }

  const ThreadExecutor& owner_;
  const Clock& clock_;
  const Options options_;
  Mutex mutex_;
  CondVar wake_;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  std::deque<Waiting> queue_ ABSL_GUARDED_BY(mutex_);
  std::map<std::pair<MonotonicTime, TimerId>, Task> timers_ ABSL_GUARDED_BY(mutex_);
  // The due times of all timers whose tasks have not started yet.
  std::unordered_map<TimerId, MonotonicTime> due_ ABSL_GUARDED_BY(mutex_);
  uint64_t last_timer_ ABSL_GUARDED_BY(mutex_) = 0;
  Mutex join_mutex_;
  // True while a thread is running tasks. That thread checks the queue again when it has finished.
  bool running_ ABSL_GUARDED_BY(mutex_) = false;
  // True if the executor's own thread has been notified but has not started to run tasks yet.
  bool woken_ ABSL_GUARDED_BY(mutex_) = false;
  std::atomic<std::thread::id> runner_{};
  std::atomic<int64_t> busy_nanoseconds_ = 0;
  std::thread thread_ ABSL_GUARDED_BY(join_mutex_);
};

ThreadExecutor::ThreadExecutor(const Clock& clock, Options options)
    : impl_(std::make_unique<Impl>(*this, clock, std::move(options))) {}
ThreadExecutor::~ThreadExecutor() = default;

void ThreadExecutor::Stop() { impl_->Stop(); }
void ThreadExecutor::Post(Task task) {
  impl_->Post(std::move(task), /*bounded=*/false, LendingScope::IsFor(*this));
}
bool ThreadExecutor::TryPost(Task task) {
  return impl_->Post(std::move(task), /*bounded=*/true, LendingScope::IsFor(*this));
}
void ThreadExecutor::Lend() { impl_->Lend(); }
TimerId ThreadExecutor::PostAt(MonotonicTime when, Task task) {
  return impl_->PostAt(when, std::move(task));
}
void ThreadExecutor::Cancel(TimerId timer) { impl_->Cancel(timer); }
const Clock& ThreadExecutor::clock() const { return impl_->clock(); }
Duration ThreadExecutor::busy_time() const { return impl_->busy_time(); }

}  // namespace conclave
