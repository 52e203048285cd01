#include "broker/partition/disk/sync_pool.h"

#include <pthread.h>

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

namespace conclave::broker {
namespace {

// If a batch of syncs runs for longer than this, a second batch may start beside it. It does not
// start earlier, because each batch causes a commit of the file system's journal.
constexpr std::chrono::milliseconds kLongBatch = SyncBatch::kLongTime;
// This time replaces kLongBatch while the disk is short of bandwidth. Concurrent batches would all
// end together, and the disk would then be idle until the producers have sent more.
constexpr std::chrono::milliseconds kLongBatchOfBusyDisk(2000);

}  // namespace

SyncPool::SyncPool(int threads) : free_helpers_(threads - 2) {
  for (int i = 0; i < threads; ++i) threads_.emplace_back([this, i] { Work(i); });
}

SyncPool::~SyncPool() {
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
  }
  wake_.NotifyAll();
  for (std::thread& thread : threads_) thread.join();
}

void SyncPool::Run(Jobs jobs) {
  Jobs others = TakeJobs(jobs, [](const SyncJob& job) { return !job.sync.may_use_journal(); });
  if (!jobs.empty()) journal_.Run(std::move(jobs));
  if (!others.empty()) SyncSegments(std::move(others));
}

void SyncPool::SyncSegments(Jobs jobs) {
  {
    const MutexLock lock(mutex_);
    bool has_urgent = false;
    for (SyncJob& job : jobs) {
      has_urgent = has_urgent || !job.sync.low_priority();
      (job.sync.low_priority() ? low_priority_ : syncs_).push_back(std::move(job));
    }
    if (!has_urgent && low_priority_running_) return;
    // There is no need to wake up a thread. A thread that finishes a batch starts the next one. If
    // no batch finishes in time, the idle thread that waits for `next_batch_at_` starts one.
    if (has_urgent && running_batches_ > 0 && has_timed_waiter_) return;
  }
  wake_.NotifyOne();
}

void SyncPool::RunTask(absl::AnyInvocable<void()> task) {
  {
    const MutexLock lock(mutex_);
    tasks_.push_back(std::move(task));
  }
  wake_.NotifyOne();
}

SyncPool::Next SyncPool::NextWork() const {
  if (!syncs_.empty() &&
      (running_batches_ == 0 || std::chrono::steady_clock::now() >= next_batch_at_)) {
    return Next::kBatch;
  }
  if (!low_priority_.empty() && !low_priority_running_) return Next::kLowPriority;
  if (!tasks_.empty()) return Next::kTask;
  return !help_wanted_.empty() && free_helpers_ > 0 ? Next::kHelp : Next::kNothing;
}

void SyncPool::AwaitWork() {
  ++idle_threads_;
  while (!stopping_ && NextWork() == Next::kNothing) {
    if (running_batches_ > 0 && !has_timed_waiter_) {
      has_timed_waiter_ = true;
      const Time now = std::chrono::steady_clock::now();
      wake_.WaitUntil(mutex_, next_batch_at_ > now ? next_batch_at_ : now + kLongBatch);
      has_timed_waiter_ = false;
    } else {
      wake_.Wait(mutex_);
    }
  }
  --idle_threads_;
}

void SyncPool::Work(int number) {
  pthread_setname_np(pthread_self(), ("sync-" + std::to_string(number)).c_str());
  MutexLock lock(mutex_);
  for (;;) {
    AwaitWork();
    if (stopping_) return;
    const Next next = NextWork();
    if (next == Next::kBatch) {
      StartBatch();
      continue;
    }
    // This thread may have been the timed waiter, so another one must take over.
    if (!syncs_.empty()) wake_.NotifyOne();
    if (next == Next::kLowPriority) {
      low_priority_running_ = true;
      Jobs jobs = std::exchange(low_priority_, {});
      lock.Unlock();
      RunLowPriority(std::move(jobs));
      lock.Lock();
      low_priority_running_ = false;
    } else if (next == Next::kTask) {
      absl::AnyInvocable<void()> task = std::move(tasks_.front());
      tasks_.pop_front();
      lock.Unlock();
      task();
      task = nullptr;
      lock.Lock();
    } else if (next == Next::kHelp) {
      HelpBatch();
    }
  }
}

void SyncPool::StartBatch() {
  ++running_batches_;
  next_batch_at_ = std::chrono::steady_clock::now() +
                   (journal_limit_.IsShortOfBandwidth() ? kLongBatchOfBusyDisk : kLongBatch);
  const size_t helpers = syncs_.size() / kSyncsPerThread;
  const auto batch = std::make_shared<SyncBatch>(std::exchange(syncs_, {}), journal_limit_);
  help_wanted_.insert(help_wanted_.end(), helpers, batch);
  if (helpers > 0) wake_.NotifyOne();
  WorkOn(batch);
}

void SyncPool::HelpBatch() {
  std::shared_ptr<SyncBatch> batch = std::move(help_wanted_.front());
  help_wanted_.pop_front();
  if (--free_helpers_ > 0 && !help_wanted_.empty()) wake_.NotifyOne();
  WorkOn(std::move(batch));
  ++free_helpers_;
}

void SyncPool::WorkOn(std::shared_ptr<SyncBatch> batch) {
  mutex_.Unlock();
  const bool has_ended = batch->Work();
  mutex_.Lock();
  std::erase(help_wanted_, batch);
  if (has_ended) --running_batches_;
}

void SyncPool::RunLowPriority(Jobs jobs) {
  Time last_report = std::chrono::steady_clock::now();
  Jobs done;
  for (size_t i = 0; i < jobs.size(); ++i) {
    SyncJob& job = jobs[i];
    job.result = job.sync.Run();
    done.push_back(std::move(job));
    if (IsThreadNeeded()) {
      const MutexLock lock(mutex_);
      low_priority_.insert(low_priority_.begin(), std::make_move_iterator(jobs.begin() + i + 1),
                           std::make_move_iterator(jobs.end()));
      break;
    }
    const Time now = std::chrono::steady_clock::now();
    if (now - last_report < kLongBatch) continue;
    last_report = now;
    ReportSyncs(std::exchange(done, {}));
  }
  ReportSyncs(std::move(done));
}

bool SyncPool::IsThreadNeeded() {
  const MutexLock lock(mutex_);
  return stopping_ || (idle_threads_ == 0 && running_batches_ == 0 && !syncs_.empty());
}

}  // namespace conclave::broker
