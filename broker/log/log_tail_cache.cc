#include "broker/log/log_tail_cache.h"

#include <algorithm>
#include <utility>

namespace conclave::log {
namespace {

// Smaller batches are copied. A slice keeps the whole network buffer alive, which may be many times
// larger than a small batch.
constexpr size_t kCopiedBelow = 4096;
constexpr size_t kLeastBytesOfBatch = 64;
constexpr size_t kLeastTailEntries = 1024;

}  // namespace

uint64_t TailCacheBudget::Register(LogTailCache* tail) {
  tails_[++last_tail_] = tail;
  return last_tail_;
}

void TailCacheBudget::Add(uint64_t id, uint64_t entry, size_t bytes) {
  memory_.Add(bytes);
  order_.push_back({id, entry});
  // The entries of deleted logs use no bytes, so their number needs its own limit.
  const size_t max_entries = std::max(this->bytes() / kLeastBytesOfBatch, kLeastTailEntries);
  while ((memory_.IsExceeded(/*has_one_user=*/false) || order_.size() > max_entries) &&
         !order_.empty()) {
    DropOldest();
  }
}

void TailCacheBudget::DropOldest() {
  const EntryId oldest = order_.front();
  order_.pop_front();
  if (old_entries_ > 0) --old_entries_;
  const auto tail = tails_.find(oldest.tail);
  if (tail != tails_.end()) tail->second->DropFirst(oldest.entry);
}

void TailCacheBudget::Tick() {
  if (!memory_.is_shared() || ++ticks_ % kTicksToKeep != 0) return;
  while (old_entries_ > 0 && memory_.IsTotalHalfUsed()) DropOldest();
  old_entries_ = order_.size();
}

LogTailCache::LogTailCache(TailCacheBudget* budget)
    : budget_(budget != nullptr && budget->bytes() > 0 ? budget : nullptr) {}

LogTailCache::~LogTailCache() {
  Clear();
  if (id_ != 0) budget_->Unregister(id_);
}

void LogTailCache::Append(Offset base, Offset next, const Buffer& batch) {
  if (budget_ == nullptr) return;
  // Register only at the first append: logs may be opened on other threads than the one on which
  // all of them append.
  if (id_ == 0) id_ = budget_->Register(this);
  if (!entries_.empty() && entries_.back().next != base) Clear();
  entries_.push_back(
      {++last_number_, base, next, batch.size() < kCopiedBelow ? Buffer(batch.ToString()) : batch});
  budget_->Add(id_, last_number_, batch.size());
}

void LogTailCache::TruncateTo(Offset end) {
  while (!entries_.empty() && entries_.back().next > end) {
    budget_->Release(entries_.back().batch.size());
    entries_.pop_back();
  }
}

void LogTailCache::Clear() {
  for (const Entry& entry : entries_) budget_->Release(entry.batch.size());
  entries_.clear();
}

// Drops the entry with this number if the tail still has it. It is then the first one, because
// entries are dropped in order.
void LogTailCache::DropFirst(uint64_t number) {
  if (entries_.empty() || entries_.front().number != number) return;
  budget_->Release(entries_.front().batch.size());
  entries_.pop_front();
}

std::optional<LogTailCache::Found> LogTailCache::Read(Offset from, size_t max_bytes,
                                                      Offset limit) const {
  if (entries_.empty() || from < entries_.front().base || from >= entries_.back().next) {
    return std::nullopt;
  }
  Found found{{}, from};
  auto entry =
      std::upper_bound(entries_.begin(), entries_.end(), from,
                       [](Offset at, const Entry& candidate) { return at < candidate.next; });
  for (; entry != entries_.end() && entry->next <= limit; ++entry) {
    const bool first = found.batches.empty();
    if (!first && found.batches.size() + entry->batch.size() > max_bytes) break;
    found.batches.Append(entry->batch);
    found.next_offset = entry->next;
  }
  return found;
}

}  // namespace conclave::log
