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
#include <vector>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"

namespace conclave {

class ThreadExecutor::Impl : public std::enable_shared_from_this<Impl> {
 public:
  // A lent thread runs at most this many tasks of one executor, and starts none after this time.
  static constexpr size_t kLentTasks = 32;
  static constexpr Duration kLentTime = Duration::Microseconds(500);
  // IsMostlyIdle() judges periods of at least this length.
  static constexpr Duration kBusyPeriod = Duration::Milliseconds(100);

  Impl(const ThreadExecutor& owner, const Clock& clock, Options options)
      : owner_(owner), clock_(clock), options_(std::move(options)) {
    thread_ = std::thread([this] { Run(); });
  }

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
    if (visits_ != nullptr) return visits_->Add(shared_from_this(), clock_);
    Visits visits;
    RunOnLentThread(visits, clock_.Now() + kLentTime);
    visits.Make();
  }

  TimerId PostAt(MonotonicTime when, Task task) {
    bool is_earlier;
    TimerId id;
    {
      const MutexLock lock(mutex_);
      id = TimerId(++last_timer_);
      if (stopping_) return id;
      timers_.emplace(std::make_pair(when, id), std::move(task));
      due_.emplace(id, when);
      // The thread checks the timers when it wakes up, so only an earlier timer must wake it.
      is_earlier = when < sleeps_until_;
      if (is_earlier) sleeps_until_ = when;
    }
    if (is_earlier) wake_.NotifyOne();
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

  // A task may post to another executor within a LendingScope. This class lists those executors for
  // one thread. The thread runs their tasks after it has finished those of its present executor.
  class Visits {
   public:
    void Add(std::shared_ptr<Impl> executor, const Clock& clock) {
      if (deadline_ == MonotonicTime::Never()) deadline_ = clock.Now() + kLentTime;
      if (std::ranges::count(waiting_, executor) == 0) waiting_.push_back(std::move(executor));
    }
    bool empty() const { return waiting_.empty(); }
    MonotonicTime deadline() const { return deadline_; }

    // Runs the tasks of one listed executor on this thread, and wakes the threads of the others.
    // Repeats that if these tasks add further executors.
    void Make() {
      while (!waiting_.empty()) {
        const std::shared_ptr<Impl> next = std::move(waiting_.back());
        waiting_.pop_back();
        for (const auto& other : waiting_) other->WakeIfNeeded();
        waiting_.clear();
        if (next->options_.group_has_lent_thread == nullptr) {
          next->RunOnLentThread(*this, deadline_);
        } else {
          next->WakeIfNeeded();
        }
      }
      deadline_ = MonotonicTime::Never();
    }
    // Lets the executors run their tasks on their own threads.
    void Cancel() {
      deadline_ = MonotonicTime();
      Make();
    }

   private:
    std::vector<std::shared_ptr<Impl>> waiting_;
    MonotonicTime deadline_ = MonotonicTime::Never();
  };

  void WakeIfNeeded() {
    Visits none;
    RunOnLentThread(none, /*deadline=*/MonotonicTime());
  }

  void RunOnLentThread(Visits& visits, MonotonicTime deadline) {
    const MutexLock lock(mutex_);
    if (running_ || woken_ || queue_.empty() || stopping_) return;
    std::atomic<bool>* const group = options_.group_has_lent_thread.get();
    if (group == nullptr) {
      RunTasks(kLentTasks, deadline, visits);
    } else if (IsMostlyIdle() && !group->exchange(true)) {
      RunTasks(kLentTasks, deadline, visits);
      group->store(false);
    }
    if (queue_.empty() && !stopping_) return;
    woken_ = true;
    // Notify while holding the lock. After the lock is released, another thread may destroy this
    // object.
    wake_.NotifyAll();
  }

  bool IsMostlyIdle() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    const MonotonicTime now = clock_.Now();
    if (now - period_start_ >= kBusyPeriod) {
      is_mostly_idle_ = (busy_time() - busy_before_period_) * 10 < now - period_start_;
      busy_before_period_ = busy_time();
      period_start_ = now;
    }
    return is_mostly_idle_;
  }

  void Run() {
    pthread_setname_np(pthread_self(), options_.name.substr(0, 15).c_str());
    Visits visits;
    const MutexLock lock(mutex_);
    while (!stopping_) {
      MoveDueTimersToQueue();
      if (!visits.empty() && (queue_.empty() || running_ || clock_.Now() >= visits.deadline())) {
        EndVisits(visits, /*may_leave=*/queue_.empty() && !options_.keeps_own_thread);
        continue;
      }
      // A lent thread that leaves tasks in the queue notifies this thread.
      if (queue_.empty() || running_) {
        WaitForWork();
        continue;
      }
      RunTasks(1, MonotonicTime::Never(), visits);
    }
    EndVisits(visits, /*may_leave=*/false);
    while (running_) wake_.Wait(mutex_);
  }

  void EndVisits(Visits& visits, bool may_leave) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    mutex_.Unlock();
    may_leave ? visits.Make() : visits.Cancel();
    mutex_.Lock();
  }

  // Runs up to `limit` waiting tasks that begin before `deadline`. Releases the lock while a task
  // runs. Only one thread at a time may call this.
  void RunTasks(size_t limit, MonotonicTime deadline, Visits& visits)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    running_ = true;
    woken_ = false;
    runner_ = std::this_thread::get_id();
    // A task of another executor may block while it waits for the tasks that it has posted.
    Visits* const outer = std::exchange(visits_, options_.takes_lent_threads ? &visits : nullptr);
    MonotonicTime now = clock_.Now();
    for (size_t i = 0; i < limit && now < deadline && !queue_.empty() && !stopping_; ++i) {
      Waiting next = std::move(queue_.front());
      queue_.pop_front();
      if (next.timer != TimerId()) due_.erase(next.timer);
      mutex_.Unlock();
      owner_.RunTask(next.task);
      const MonotonicTime start = std::exchange(now, clock_.Now());
      busy_nanoseconds_.fetch_add((now - start).nanoseconds(), std::memory_order_relaxed);
      mutex_.Lock();
    }
    visits_ = outer;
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
    sleeps_until_ = timers_.empty() ? MonotonicTime::Never() : timers_.begin()->first.first;
    if (sleeps_until_ == MonotonicTime::Never()) {
      wake_.Wait(mutex_);
    } else if (const Duration wait = sleeps_until_ - clock_.Now(); wait > Duration()) {
      wake_.WaitFor(mutex_, std::chrono::nanoseconds(wait.nanoseconds()));
    }
    sleeps_until_ = MonotonicTime();
  }

  void DropWaiting() {
    std::deque<Waiting> queue;
    std::map<std::pair<MonotonicTime, TimerId>, Task> timers;
    const MutexLock lock(mutex_);
    queue.swap(queue_);
    timers.swap(timers_);
    due_.clear();
  }

  // While this thread runs a task, this collects the executors to which the task lends the thread.
  // It is nullptr if the task must lend the thread at once.
  static inline thread_local Visits* visits_ = nullptr;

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
  // The time at which the executor's own thread will wake up. It is MonotonicTime() while the
  // thread is awake, so that a new timer does not notify it.
  MonotonicTime sleeps_until_ ABSL_GUARDED_BY(mutex_);
  uint64_t last_timer_ ABSL_GUARDED_BY(mutex_) = 0;
  Mutex join_mutex_;
  // True while a thread is running tasks. That thread checks the queue again when it has finished.
  bool running_ ABSL_GUARDED_BY(mutex_) = false;
  // True if the executor's own thread has been notified but has not started to run tasks yet.
  bool woken_ ABSL_GUARDED_BY(mutex_) = false;
  std::atomic<std::thread::id> runner_{};
  std::atomic<int64_t> busy_nanoseconds_ = 0;
  MonotonicTime period_start_ ABSL_GUARDED_BY(mutex_) = clock_.Now();
  Duration busy_before_period_ ABSL_GUARDED_BY(mutex_);
  bool is_mostly_idle_ ABSL_GUARDED_BY(mutex_) = true;
  std::thread thread_ ABSL_GUARDED_BY(join_mutex_);
};

ThreadExecutor::ThreadExecutor(const Clock& clock, Options options)
    : impl_(std::make_shared<Impl>(*this, clock, std::move(options))) {}
ThreadExecutor::~ThreadExecutor() { impl_->Stop(); }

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
