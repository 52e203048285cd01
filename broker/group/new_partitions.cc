#include "broker/group/new_partitions.h"

#include <map>
#include <string>

#include "broker/group/rebalance.h"

namespace conclave::group {
namespace {

size_t CountNewMatches(const Group& group, const PartitionSet& assigned, const TopicView& topics) {
  std::map<std::string, size_t> members;
  for (const auto& [id, member] : group.members) ++members[member.description->topic_pattern];
  size_t matches = 0;
  for (const auto& [pattern, count] : members) {
    for (const std::string& name : topics.Matching(pattern)) {
      if (!assigned.contains({topics.Find(name)->id, PartitionIndex(0)})) matches += count;
    }
  }
  return matches;
}

}  // namespace

NewPartitions CountNewPartitions(const Group& group, const TopicView& topics) {
  PartitionSet assigned;
  // The value is true if the topic's new partitions get an offset.
  std::map<std::string, bool> subscribed;
  for (const std::string& name : SubscribedTopics(group, Subscribers::kAll, topics))
    subscribed[name] = false;
  for (const std::string& name : SubscribedTopics(group, Subscribers::kWithStream, topics))
    subscribed[name] = true;
  for (const auto& [id, member] : group.members)
    assigned.insert(member.target.begin(), member.target.end());
  if (group.share) {
    for (const auto& [id, member] : group.share->members) {
      if (member.subscription->reads_all_partitions) continue;
      assigned.insert(member.assignment.begin(), member.assignment.end());
      for (const std::string& name : member.subscription->topics) subscribed[name] = false;
    }
  }
  NewPartitions count;
  count.matches = CountNewMatches(group, assigned, topics);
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
