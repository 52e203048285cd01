#ifndef CONCLAVE_TOOLS_INSPECT_GROUP_PROGRESS_H_
#define CONCLAVE_TOOLS_INSPECT_GROUP_PROGRESS_H_

#include <google/protobuf/repeated_ptr_field.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/data/record/epoch_starts.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/group.pb.h"

namespace conclave::tools {

// The progress of a group in one partition.
struct PartitionProgress {
  // The committed offset; nullopt if there is none.
  std::optional<int64_t> committed;
  // The bounds of the log, as the leader reported them; nullopt if it did not answer.
  std::optional<int64_t> log_start;
  std::optional<int64_t> high_watermark;
  // True if the topic is compacted, so that lag() also counts records that were removed.
  bool is_compacted = false;
  // The offsets of recent transaction markers, in ascending order.
  std::vector<int64_t> markers = {};
  // The leader epoch that was committed with the offset, if any.
  std::optional<int32_t> leader_epoch = std::nullopt;
  EpochStarts epoch_starts = {};

  // The number of records that the group has not read yet. Deleted records and markers do not
  // count. Unknown without a committed offset, because only the consumers know their reset policy.
  std::optional<int64_t> lag() const;
  // Returns true if the committed offset lies beyond the end of its leader epoch.
  bool IsBeyondItsEpoch() const;
};

// The progress of a group in all partitions of the topics that it reads.
class GroupProgress {
 public:
  // Topics with the log bounds of their partitions, by name.
  using Topics = std::map<std::string, v1::TopicDescription>;

  void AddCommitted(const google::protobuf::RepeatedPtrField<v1::CommittedOffset>& offsets);
  // Adds the partitions that the members of the group own.
  void AddAssigned(const v1::GroupDescription& group);
  // Adds the log bounds of all partitions of topic_ids(), including partitions without a committed
  // offset. Call it after AddCommitted() and AddAssigned().
  void AddLogBounds(const Topics& topics);

  // The id of each topic that the group reads, by name.
  const std::map<std::string, std::string>& topic_ids() const { return topic_ids_; }
  // The progress by topic and partition.
  const std::map<std::pair<std::string, int32_t>, PartitionProgress>& partitions() const {
    return partitions_;
  }
  // The number of partitions with a committed offset.
  int committed() const;
  // The total lag of the partitions whose lag is known; nullopt if no partition's lag is known.
  std::optional<int64_t> lag() const;
  // The total lag; nullopt if it may lack records, because the lag of a partition is unknown. An
  // empty partition needs no committed offset.
  std::optional<int64_t> CompleteLag() const;
  // The lag as text. It begins with ">=" if the lag of some partitions is unknown, and is "-" if it
  // is known for none. It begins with "<=" if it counts offsets of compacted topics, and with "~"
  // if both apply.
  std::string LagText() const;
  // Returns why LagText() is not exact; empty if it is.
  std::string Note() const;

 private:
  std::string UnknownNote() const;
  bool CountsCompactedOffsets() const;

  std::map<std::string, std::string> topic_ids_;
  std::map<std::pair<std::string, int32_t>, PartitionProgress> partitions_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_INSPECT_GROUP_PROGRESS_H_
