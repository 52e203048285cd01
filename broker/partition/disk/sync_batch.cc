#include "broker/partition/disk/sync_batch.h"

#include <algorithm>

namespace conclave::broker {

bool SyncBatch::Work() {
  while (std::optional<SyncJob> job = TakeNext()) {
    job->result = job->sync.Run();
    if (job->sync.may_use_journal()) limit_.SegmentsSynced(job->sync.new_bytes());
    if (Finish(*std::move(job))) return true;
  }
  return false;
}

std::optional<SyncJob> SyncBatch::TakeNext() {
  const MutexLock lock(mutex_);
  if (taken_ == jobs_.size()) return std::nullopt;
  if (jobs_.size() > 1 && taken_ % kWritebackGroup == 0) {
    const size_t end = std::min(jobs_.size(), taken_ + kWritebackGroup);
    for (size_t i = taken_; i < end; ++i) jobs_[i].sync.BeginWriteback();
  }
  return std::move(jobs_[taken_++]);
}

bool SyncBatch::Finish(SyncJob job) {
  MutexLock lock(mutex_);
  unreported_.push_back(std::move(job));
  const bool is_last = ++finished_ == jobs_.size();
  const auto now = std::chrono::steady_clock::now();
  if (!is_last && now - last_report_ < kLongTime) return false;
  last_report_ = now;
  std::vector<SyncJob> finished = std::exchange(unreported_, {});
  lock.Unlock();
  ReportSyncs(std::move(finished));
  return is_last;
}

}  // namespace conclave::broker
