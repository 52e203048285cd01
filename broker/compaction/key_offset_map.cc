#include "broker/compaction/key_offset_map.h"

#include "common/data/record/batch_header.h"

namespace conclave::compaction {
namespace {

constexpr size_t kSizeAt = 8;
constexpr size_t kKeyAt = 12;

}  // namespace

KeyOffsetMap::KeyOffsetMap(size_t max_bytes)
    : max_bytes_(max_bytes), positions_(0, Keys{&entries_}, Keys{&entries_}) {
  // The operating system provides the pages only when they are used.
  entries_.reserve(max_bytes);
}

std::string_view KeyOffsetMap::Keys::Of(uint32_t position) const {
  const char* entry = entries->data() + position;
  return {entry + kKeyAt, LoadBigEndian<uint32_t>(entry + kSizeAt)};
}

bool KeyOffsetMap::Put(std::string_view key, Offset offset) {
  if (const auto found = positions_.find(key); found != positions_.end()) {
    StoreBigEndian(offset.value(), entries_.data() + *found);
    return true;
  }
  // The table doubles when it is seven eighths full. Both tables exist for a moment.
  const bool may_grow = size() >= positions_.capacity() / 8 * 7;
  const size_t needed = kKeyAt + key.size() + (may_grow ? 2 * TableBytes() : 0);
  if (size() > 0 && bytes() + needed > max_bytes_) return false;
  const auto position = static_cast<uint32_t>(entries_.size());
  char front[kKeyAt];
  StoreBigEndian(offset.value(), front);
  StoreBigEndian(static_cast<uint32_t>(key.size()), front + kSizeAt);
  entries_.append(front, kKeyAt).append(key);
  positions_.insert(position);
  return true;
}

std::optional<Offset> KeyOffsetMap::Find(std::string_view key) const {
  const auto found = positions_.find(key);
  if (found == positions_.end()) return std::nullopt;
  return Offset(LoadBigEndian<int64_t>(entries_.data() + *found));
}

}  // namespace conclave::compaction
