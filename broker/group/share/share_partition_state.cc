#include "broker/group/share/share_partition_state.h"

#include <utility>

namespace conclave::group {

share::Progress SharePartitionState::Head() const {
  return {progress_.claim, progress_.leader_epoch, progress_.last_update, progress_.end,
          progress_.totals};
}

std::optional<int32_t> SharePartitionState::SlotOf(int64_t page) const {
  const auto found = slot_of_page_.find(page);
  return found == slot_of_page_.end() ? std::nullopt : std::optional(found->second);
}

int32_t SharePartitionState::FreeSlot(int32_t from) const {
  for (auto used = page_in_slot_.find(from); used != page_in_slot_.end() && used->first == from;
       ++used)
    ++from;
  return from;
}

void SharePartitionState::SetHead(share::Progress head, std::optional<ProgressOrigin> origin) {
  head.pages = std::move(progress_.pages);
  progress_ = std::move(head);
  origin_ = origin;
}

void SharePartitionState::SetPage(int32_t slot, int64_t page,
                                  std::vector<share::StoredRange> ranges) {
  ClearSlot(slot);
  // Compaction may have removed the record that freed an earlier slot of this page.
  if (const auto earlier = SlotOf(page)) ClearSlot(*earlier);
  page_in_slot_[slot] = page;
  slot_of_page_[page] = slot;
  ranges_ += ranges.size();
  progress_.pages[page] = std::move(ranges);
}

void SharePartitionState::ClearSlot(int32_t slot) {
  const auto entry = page_in_slot_.extract(slot);
  if (entry.empty()) return;
  slot_of_page_.erase(entry.mapped());
  ranges_ -= progress_.pages.extract(entry.mapped()).mapped().size();
}

}  // namespace conclave::group
