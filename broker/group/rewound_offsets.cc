#include "broker/group/rewound_offsets.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/group/image.h"
#include "broker/group/kafka_members.h"
#include "broker/group/record_writer.h"
#include "broker/group/records.h"

namespace conclave::group {

LeaderEpoch EpochOfLastTruncation(const TopicView& topics, const PartitionId& id) {
  const auto restored = topics.FindRestoredEnd(id);
  return std::max(restored ? restored->restore_epoch : LeaderEpoch(0),
                  LeaderEpoch(topics.links().CopyOf(id).rewind().leader_epoch()));
}

void LowerRewoundOffsets(GroupRuntime& runtime, const PresentMembers& members,
                         const std::string& group, Now now) {
  const Group* found = runtime.speculative().Find(group);
  if (found == nullptr) return;
  std::vector<GroupRecord> records;
  for (const auto& [id, stored] : found->offsets) {
    const auto& copy = runtime.topics().links().CopyOf(id);
    // A consumer that starts below the log start may jump to the end.
    const Offset end(std::max(copy.rewind().offset(), copy.begin_offset()));
    if (stored.restore_epoch.value() >= copy.rewind().leader_epoch() || stored.offset <= end)
      continue;
    StoredOffset lowered = stored;
    lowered.offset = end;
    lowered.leader_epoch = LeaderEpoch(copy.rewind().leader_epoch());
    records.push_back(RecordOfOffset(group, id, lowered));
  }
  if (records.empty()) return;
  runtime.Log(absl::StrCat("group ", group, ": lowered ", records.size(),
                           " committed offsets, because a link has rewound their partitions"));
  RemoveKafkaMembers(runtime, members, group, "a link has rewound its partitions", now);
  RecordWriter writer = runtime.NewWriter(now);
  for (GroupRecord& record : records) writer.Put(std::move(record));
  runtime.Finish(writer, {}, now);
}

}  // namespace conclave::group
