#include "broker/server/coordinator/state_memory_limiter.h"

#include <glog/logging.h>

#include <algorithm>

namespace conclave::broker {

size_t StateMemoryLimiter::Capped(size_t bytes) const { return std::min(bytes, limit_ / 2); }

bool StateMemoryLimiter::Fits(size_t own, size_t more) const {
  return (own + more) + (counted_ + more) <= limit_;
}

void StateMemoryLimiter::SetLimit(size_t bytes) {
  const MutexLock lock(mutex_);
  limit_ = bytes;
  counted_ = 0;
  for (const auto& [owner, own] : owners_) counted_ += Capped(own);
}

bool StateMemoryLimiter::Admit(const std::string& owner, size_t bytes) {
  if (bytes == 0) return true;
  const MutexLock lock(mutex_);
  const auto own = owners_.find(owner);
  if (Fits(own == owners_.end() ? 0 : own->second, bytes)) return true;
  ++refusals_;
  return false;
}

bool StateMemoryLimiter::ExceedsLimit(const std::string& owner) const {
  const MutexLock lock(mutex_);
  const auto own = owners_.find(owner);
  return own != owners_.end() && own->second > limit_;
}

void StateMemoryLimiter::Resize(const std::string& owner, size_t before, size_t after) {
  if (before == after) return;
  const MutexLock lock(mutex_);
  size_t& own = owners_[owner];
  CHECK_GE(own, before);
  counted_ -= Capped(own);
  own = own - before + after;
  counted_ += Capped(own);
  if (own == 0) owners_.erase(owner);
}

StateMemoryLimiter::Usage StateMemoryLimiter::usage() const {
  const MutexLock lock(mutex_);
  Usage usage{.limit_bytes = limit_, .refusals = refusals_};
  for (const auto& [owner, own] : owners_) {
    usage.used_bytes += own;
    if (own <= usage.largest_bytes) continue;
    usage.largest_owner = owner;
    usage.largest_bytes = own;
  }
  usage.is_nearly_full = !Fits(usage.largest_bytes, usage.largest_bytes / 4);
  return usage;
}

}  // namespace conclave::broker
