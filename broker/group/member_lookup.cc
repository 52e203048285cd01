#include "broker/group/member_lookup.h"

#include <utility>

#include "broker/group/rebalance.h"

namespace conclave::group {

size_t MemberLookup::ClassicCount(const std::string& group) const {
  return classic_ == nullptr ? 0 : classic_->MemberCount(group);
}

size_t MemberLookup::Count(const std::string& group) const {
  const Group* stored = runtime_.speculative().Find(group);
  if (stored != nullptr && stored->share) return stored->share->members.size();
  return ClassicCount(group) + (stored == nullptr ? 0 : stored->members.size());
}

std::optional<std::set<TopicId>> MemberLookup::TopicsInUse(const std::string& name) const {
  std::set<TopicId> used;
  std::set<std::string> subscribed;
  if (AreClassic(name)) {
    auto known = classic_->SubscribedTopics(name);
    if (!known) return std::nullopt;
    subscribed = *std::move(known);
  } else if (const Group* group = runtime_.speculative().Find(name)) {
    subscribed = SubscribedTopics(*group, Subscribers::kAll, runtime_.topics());
    for (const auto& [id, member] : group->members) {
      for (const auto& [partition, held] : member.held) used.insert(partition.topic);
    }
  }
  for (const std::string& topic : subscribed) {
    if (const TopicInfo* found = runtime_.topics().Find(topic)) used.insert(found->id);
  }
  return used;
}

}  // namespace conclave::group
