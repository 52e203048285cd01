#ifndef CONCLAVE_BROKER_GROUP_SHARE_SHARE_PARTITION_STATE_H_
#define CONCLAVE_BROKER_GROUP_SHARE_SHARE_PARTITION_STATE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "broker/share/progress.h"
#include "common/base/types/ids.h"

namespace conclave::group {

// The topic metadata that is stored with a share group's progress in a partition.
// ShareProgressValue explains the fields.
struct ProgressOrigin {
  int32_t initial_partitions = 0;
  LeaderEpoch truncation_epoch{0};
  uint64_t moved_from_link = 0;

  friend bool operator==(const ProgressOrigin&, const ProgressOrigin&) = default;
};

// The progress of a share group in one partition, built from its records. Its offset ranges are
// split into pages. Each page is one record, whose key has a slot number. The head record has all
// other fields. The class is a value type.
class SharePartitionState {
 public:
  const share::Progress& progress() const { return progress_; }
  // Returns true if the head record exists, which stores all fields except the offset ranges. It
  // can be missing only while the log is replayed, or while a batch is partly applied.
  bool has_head() const { return origin_.has_value(); }
  const ProgressOrigin& origin() const { return *origin_; }
  bool empty() const { return !has_head() && page_in_slot_.empty(); }
  // The number of stored offset ranges.
  size_t ranges() const { return ranges_; }
  // Returns a copy of the progress without its offset ranges.
  share::Progress Head() const;

  // Returns the slot number in the record key of a page; nullopt if the page is not stored.
  std::optional<int32_t> SlotOf(int64_t page) const;
  // Returns the lowest unused slot number from `from` on. A slot number identifies a record with
  // offset ranges.
  int32_t FreeSlot(int32_t from) const;

  // Replaces all fields except the offset ranges. Without `origin`, has_head() becomes false.
  void SetHead(share::Progress head, std::optional<ProgressOrigin> origin);
  // Stores one page of offset ranges under the record key `slot`. `ranges` must not be empty.
  void SetPage(int32_t slot, int64_t page, std::vector<share::StoredRange> ranges);
  void ClearSlot(int32_t slot);

  friend bool operator==(const SharePartitionState&, const SharePartitionState&) = default;

 private:
  share::Progress progress_;
  std::optional<ProgressOrigin> origin_;
  std::map<int32_t, int64_t> page_in_slot_;
  std::map<int64_t, int32_t> slot_of_page_;
  size_t ranges_ = 0;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_SHARE_PARTITION_STATE_H_
