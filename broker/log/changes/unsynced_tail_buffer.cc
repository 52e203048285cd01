#include "broker/log/changes/unsynced_tail_buffer.h"

#include <utility>

namespace conclave::log {

bool UnsyncedTailBuffer::Add(Offset segment, uint64_t position, const Buffer& bytes) {
  const MutexLock lock(mutex_);
  if (segment != segment_ || position != position_ + bytes_.size()) {
    bytes_.clear();
    segment_ = segment;
    position_ = position;
  }
  if (bytes_.size() + bytes.size() > max_bytes_) {
    std::string().swap(bytes_);
    return false;
  }
  bytes_.reserve(bytes_.size() + bytes.size());
  for (const Slice& slice : bytes.slices()) bytes_.append(slice.view());
  return true;
}

std::optional<std::string> UnsyncedTailBuffer::Take(Offset segment, uint64_t from, uint64_t to) {
  const MutexLock lock(mutex_);
  if (segment != segment_ || to < position_ || to > position_ + bytes_.size()) return std::nullopt;
  const uint64_t first = std::exchange(position_, to);
  std::string taken = std::exchange(bytes_, bytes_.substr(to - first));
  if (from < first) return std::nullopt;
  taken.resize(to - first);
  taken.erase(0, from - first);
  return taken;
}

void UnsyncedTailBuffer::Clear() {
  const MutexLock lock(mutex_);
  std::string().swap(bytes_);
}

}  // namespace conclave::log
