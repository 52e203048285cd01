#include "common/network/rpc/joint_wait.h"

#include <utility>

namespace conclave {

size_t JointWait::AddBytes(int64_t change) {
  const MutexLock lock(mutex_);
  return static_cast<size_t>(bytes_ += change);
}

void JointWait::Watch(std::function<void()> on_end) {
  MutexLock lock(mutex_);
  if (!has_ended_) return watchers_.push_back(std::move(on_end));
  lock.Unlock();
  on_end();
}

void JointWait::End() {
  MutexLock lock(mutex_);
  has_ended_ = true;
  const std::vector<std::function<void()>> watchers = std::exchange(watchers_, {});
  lock.Unlock();
  for (const std::function<void()>& on_end : watchers) on_end();
}

void JointWait::Reset() {
  const MutexLock lock(mutex_);
  bytes_ = 0;
  has_ended_ = false;
  watchers_.clear();
}

}  // namespace conclave
