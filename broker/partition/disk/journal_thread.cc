#include "broker/partition/disk/journal_thread.h"

#include <pthread.h>

#include <iterator>
#include <utility>

namespace conclave::broker {

JournalThread::~JournalThread() {
  {
    const MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  wake_.NotifyOne();
  thread_.join();
}

void JournalThread::Run(std::vector<SyncJob> jobs) {
  {
    const MutexLock lock(mutex_);
    if (waiting_.empty()) waiting_.swap(jobs);
    waiting_.insert(waiting_.end(), std::make_move_iterator(jobs.begin()),
                    std::make_move_iterator(jobs.end()));
    if (!is_idle_) return;
  }
  wake_.NotifyOne();
}

void JournalThread::Work() {
  pthread_setname_np(pthread_self(), "journal");
  MutexLock lock(mutex_);
  for (;;) {
    is_idle_ = true;
    while (!is_stopping_ && waiting_.empty()) wake_.Wait(mutex_);
    is_idle_ = false;
    if (is_stopping_) return;
    std::vector<SyncJob> jobs = std::exchange(waiting_, {});
    lock.Unlock();
    RunTogether(std::move(jobs));
    lock.Lock();
  }
}

void JournalThread::RunTogether(std::vector<SyncJob> jobs) const {
  std::vector<log::LogSync*> syncs;
  syncs.reserve(jobs.size());
  for (SyncJob& job : jobs) syncs.push_back(&job.sync);
  const MonotonicTime start = clock_.Now();
  const absl::Status result = log::LogSync::RunInJournal(syncs, limit_.MaxBytes(start));
  std::vector<SyncJob> others =
      TakeJobs(jobs, [](const SyncJob& job) { return !job.sync.is_in_journal(); });
  uint64_t bytes = 0;
  for (SyncJob& job : jobs) {
    job.result = result;
    bytes += job.sync.new_bytes();
  }
  if (!jobs.empty()) limit_.JournalWritten(bytes, start, clock_.Now());
  if (!others.empty()) sync_segments_(std::move(others));
  ReportSyncs(std::move(jobs));
}

}  // namespace conclave::broker
