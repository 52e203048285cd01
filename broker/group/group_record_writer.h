#ifndef CONCLAVE_BROKER_GROUP_GROUP_RECORD_WRITER_H_
#define CONCLAVE_BROKER_GROUP_GROUP_RECORD_WRITER_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/group/image.h"
#include "broker/group/records.h"
#include "broker/group/types.h"
#include "common/base/types/time.h"

namespace conclave::group {

// Collects the records of one operation and immediately applies each of them to the image. Either
// all records are appended as one batch, or none. Only a very large operation is split; see
// SplitIntoBatches().
class GroupRecordWriter {
 public:
  // `image` must outlive this object.
  GroupRecordWriter(GroupImage& image, WallTime wall) : image_(image), wall_(wall) {}

  void Put(GroupRecord record) {
    image_.Apply(record);
    records_.push_back(std::move(record));
  }

  // Increases the group epoch by one, but only once for each writer, because all its changes
  // belong together. If `reason` is not given, the group keeps its last reason. Call this after the
  // members have been changed, because it also stores since when the group has been empty.
  GroupEpoch IncreaseEpoch(const std::string& group,
                           std::optional<std::string> reason = std::nullopt);

  // Stores since when the group has had no members; nullopt if it has members.
  void SetEmptySince(const std::string& group, std::optional<WallTime> since);

  // Marks a member whose partitions or epoch have changed. The coordinator must send it its new
  // assignment.
  void MarkChanged(const std::string& group, const std::string& member) {
    changed_[group].insert(member);
  }

  const GroupImage& image() const { return image_; }
  WallTime wall() const { return wall_; }
  const std::map<std::string, std::set<std::string>>& changed() const { return changed_; }
  bool empty() const { return records_.empty(); }
  std::vector<GroupRecord> TakeRecords() { return std::move(records_); }

 private:
  GroupImage& image_;
  const WallTime wall_;
  std::vector<GroupRecord> records_;
  std::map<std::string, GroupEpoch> raised_;
  std::map<std::string, std::set<std::string>> changed_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_GROUP_RECORD_WRITER_H_
