#include "broker/server/share/share_read_cache.h"

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "glog/logging.h"

namespace conclave::broker {

absl::StatusOr<const ShareReadResult*> ShareReadCache::Find(Offset from, bool decode,
                                                            Purpose purpose) {
  constexpr size_t kBatchBytes = 1 << 20;
  constexpr size_t kRecordBytes = 256 << 10;
  constexpr size_t kRetryRecordBytes = 32 << 10;
  for (auto& [kind, each] : slots_) {
    FinishRead(each);
    if (kind.first != decode || !each.run || !each.run->Contains(from)) continue;
    each.was_used = each.was_returned = true;
    return &*each.run;
  }
  Slot& slot = slots_[{decode, purpose}];
  if (!slot.read && slot.error.ok()) {
    Drop(slot);
    options_.from = from;
    options_.decode = decode;
    options_.max_bytes = !decode                           ? kBatchBytes
                         : purpose == Purpose::kNewRecords ? kRecordBytes
                                                           : kRetryRecordBytes;
    slot.read.emplace(context_.fetch, options_, on_change_);
    FinishRead(slot);
  }
  RETURN_IF_ERROR(std::exchange(slot.error, absl::OkStatus()));
  slot.was_returned = slot.run.has_value();
  return slot.run ? &*slot.run : nullptr;
}

void ShareReadCache::FinishRead(Slot& slot) {
  auto result = slot.read ? slot.read->Poll() : std::nullopt;
  if (!result) return;
  slot.read.reset();
  slot.was_used = true;
  if (result->ok()) {
    context_.cached_bytes += slot.run.emplace(**std::move(result)).memory_bytes();
  } else if (ErrorCodeOf(result->status()) != v1::OFFSET_OUT_OF_RANGE) {
    // After OFFSET_OUT_OF_RANGE, the share partition continues at the new start of the log.
    slot.error = result->status();
  }
}

void ShareReadCache::Trim() {
  for (auto& [kind, slot] : slots_) FinishRead(slot);
  if (context_.cached_bytes > kMaxBytesOfShard) Clear();
}

void ShareReadCache::DropUnused() {
  for (auto& [kind, slot] : slots_) {
    if (kind.second == Purpose::kRetryFromBucket && !slot.was_returned) continue;
    if (!std::exchange(slot.was_used, false)) Drop(slot);
  }
}

void ShareReadCache::Drop(Slot& slot) {
  CHECK(!slot.run || slot.run->memory_bytes() <= context_.cached_bytes);
  if (slot.run) context_.cached_bytes -= slot.run->memory_bytes();
  slot.run.reset();
}

void ShareReadCache::Clear() {
  for (auto& [kind, slot] : slots_) Drop(slot);
}

}  // namespace conclave::broker
