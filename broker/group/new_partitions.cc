#include "broker/group/new_partitions.h"

#include <map>
#include <string>

#include "broker/group/rebalance.h"

namespace conclave::group {

NewPartitions CountNewPartitions(const Group& group, const TopicView& topics) {
  PartitionSet assigned;
  // The value is true if the topic's new partitions get an offset.
  std::map<std::string, bool> subscribed;
  for (const auto& [id, member] : group.members) {
    assigned.insert(member.target.begin(), member.target.end());
    for (const std::string& name : SubscribedTopics(*member.description, topics))
      subscribed[name] |= !member.description->polls;
  }
  if (group.share) {
    for (const auto& [id, member] : group.share->members) {
      if (member.subscription->reads_all_partitions) continue;
      assigned.insert(member.assignment.begin(), member.assignment.end());
      for (const std::string& name : member.subscription->topics) subscribed[name] = false;
    }
  }
  NewPartitions count;
  for (const auto& [name, gets_offsets] : subscribed) {
    const TopicInfo* topic = topics.Find(name);
    for (int32_t i = 0; topic != nullptr && i < topic->partitions; ++i) {
      const PartitionId id{topic->id, PartitionIndex(i)};
      if (assigned.contains(id)) continue;
      ++count.unassigned;
      count.without_offset += gets_offsets && !group.offsets.contains(id);
    }
  }
  return count;
}

}  // namespace conclave::group
