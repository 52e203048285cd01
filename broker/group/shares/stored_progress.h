#ifndef CONCLAVE_BROKER_GROUP_SHARES_STORED_PROGRESS_H_
#define CONCLAVE_BROKER_GROUP_SHARES_STORED_PROGRESS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "broker/share/progress.h"
#include "common/base/types/ids.h"

namespace conclave::group {

// What the coordinator stores in addition to the progress. ShareProgressValue explains the fields.
struct ProgressOrigin {
  int32_t initial_partitions = 0;
  LeaderEpoch restore_epoch{0};
  uint64_t moved_from_link = 0;

  friend bool operator==(const ProgressOrigin&, const ProgressOrigin&) = default;
};

// The progress of a share group in one partition, built from its records. One record is the head,
// and each page has a record in a numbered slot. The class is a value type.
class StoredProgress {
 public:
  const share::Progress& progress() const { return progress_; }
  // The head can be missing only during the replay of the log, or within one batch.
  bool has_head() const { return origin_.has_value(); }
  const ProgressOrigin& origin() const { return *origin_; }
  bool empty() const { return !has_head() && page_in_slot_.empty(); }
  // The number of ranges in all pages.
  size_t ranges() const { return ranges_; }
  // Returns a copy of the progress without its pages.
  share::Progress Head() const;

  // Returns nullopt if there is no such page.
  std::optional<int32_t> SlotOf(int64_t page) const;
  // Returns the first free slot that is at least `from`.
  int32_t FreeSlot(int32_t from) const;

  // Replaces everything except the pages. Without `origin`, it removes the head.
  void SetHead(share::Progress head, std::optional<ProgressOrigin> origin);
  // `ranges` must not be empty.
  void SetPage(int32_t slot, int64_t page, std::vector<share::StoredRange> ranges);
  void ClearSlot(int32_t slot);

  friend bool operator==(const StoredProgress&, const StoredProgress&) = default;

 private:
  share::Progress progress_;
  std::optional<ProgressOrigin> origin_;
  std::map<int32_t, int64_t> page_in_slot_;
  std::map<int64_t, int32_t> slot_of_page_;
  size_t ranges_ = 0;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARES_STORED_PROGRESS_H_
