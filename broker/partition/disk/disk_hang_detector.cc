#include "broker/partition/disk/disk_hang_detector.h"

#include <glog/logging.h>

#include <algorithm>

namespace conclave::broker {

bool DiskHangDetector::Check(MonotonicTime now) {
  const bool syncs_hang =
      !running_syncs_.empty() &&
      (now - last_progress_ >= kHang || latest_finished_start_ - *running_syncs_.begin() >= kHang);
  const bool partitions_hang = last_tick_ && now - *last_tick_ >= kHang;
  if (!syncs_hang && !reads_hang_ && !partitions_hang) return false;
  if (!last_hang_ || now - *last_hang_ >= kProbation) {
    LOG(ERROR) << "the disk of " << directory_ << " has not finished some work for "
               << kHang.milliseconds() << " ms, or the process was paused. Other in-sync replicas "
               << "lead the partitions in this directory until the disk has worked for "
               << kProbation.milliseconds() / 1000 << " s";
  }
  last_hang_ = now;
  return true;
}

void DiskHangDetector::Tick(MonotonicTime now, std::optional<MonotonicTime> oldest_read) {
  const MutexLock lock(mutex_);
  reads_hang_ = oldest_read && now - *oldest_read >= kHang;
  Check(now);
  last_tick_ = now;
}

void DiskHangDetector::SyncStarted(MonotonicTime now) {
  const MutexLock lock(mutex_);
  if (running_syncs_.empty()) last_progress_ = now;
  running_syncs_.insert(now);
}

void DiskHangDetector::SyncFinished(MonotonicTime started, MonotonicTime now) {
  const MutexLock lock(mutex_);
  Check(now);
  running_syncs_.extract(started);
  latest_finished_start_ = std::max(latest_finished_start_, started);
  last_progress_ = now;
}

bool DiskHangDetector::IsHealthy(MonotonicTime now) {
  const MutexLock lock(mutex_);
  Check(now);
  return !last_hang_ || now - *last_hang_ >= kProbation;
}

bool DiskHangDetector::HangsNow(MonotonicTime now) {
  const MutexLock lock(mutex_);
  return Check(now);
}

}  // namespace conclave::broker
