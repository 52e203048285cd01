#include "broker/partition/disk/journal_thread.h"

#include <pthread.h>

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

void JournalThread::Run(SyncJob job) {
  {
    const MutexLock lock(mutex_);
    waiting_.push_back(std::move(job));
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
  for (SyncJob& job : jobs) syncs.push_back(&job.sync);
  const absl::Status result = log::LogSync::RunInJournal(syncs);
  std::vector<SyncJob> done;
  std::vector<SyncJob> others;
  for (SyncJob& job : jobs) {
    if (job.sync.is_in_journal()) job.result = result;
    (job.sync.is_in_journal() ? done : others).push_back(std::move(job));
  }
  ReportSyncs(std::move(done));
  if (!others.empty()) sync_segments_(std::move(others));
}

}  // namespace conclave::broker
