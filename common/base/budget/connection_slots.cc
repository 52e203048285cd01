#include "common/base/budget/connection_slots.h"

#include "absl/strings/str_cat.h"

namespace conclave {

void ConnectionSlots::SetLimit(size_t limit) {
  const MutexLock lock(mutex_);
  limit_ = limit;
}

size_t ConnectionSlots::CountOf(const std::string& host) const {
  const auto found = hosts_.find(host);
  return found == hosts_.end() ? 0 : found->second;
}

bool ConnectionSlots::Take(const std::string& host) {
  const MutexLock lock(mutex_);
  if (used_ >= limit_) return false;
  const size_t free = limit_ - used_;
  if (free <= limit_ / 10 && 4 * CountOf(host) >= free) return false;
  ++used_;
  ++hosts_[host];
  return true;
}

void ConnectionSlots::Release(const std::string& host) {
  const MutexLock lock(mutex_);
  --used_;
  if (--hosts_.at(host) == 0) hosts_.erase(host);
}

size_t ConnectionSlots::used() const {
  const MutexLock lock(mutex_);
  return used_;
}

std::string ConnectionSlots::ExplainRefusal(const std::string& host,
                                            const std::string& setting) const {
  const MutexLock lock(mutex_);
  return absl::StrCat(used_, " of ", limit_, " connections are in use, and its address has ",
                      CountOf(host),
                      " of them. Look for a client that leaks connections, or raise ", setting);
}

}  // namespace conclave
