#include "broker/group/topic_change_handler.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "broker/group/group_record_writer.h"
#include "broker/group/pending_offsets.h"
#include "broker/group/rebalance.h"
#include "broker/group/records.h"
#include "broker/group/share/share_group.h"
#include "broker/group/share/truncated_progress.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {
namespace {

bool Subscribes(const Group& group, const std::set<std::string>& topics, const TopicView& view) {
  std::set<std::string> patterns;
  for (const auto& [id, member] : group.members) {
    for (const std::string& topic : topics) {
      if (member.description->topics.contains(topic)) return true;
    }
    patterns.insert(member.description->topic_pattern);
  }
  return std::ranges::any_of(patterns, [&](const auto& pattern) {
    return !pattern.empty() && std::ranges::any_of(topics, [&](const auto& topic) {
      return view.Compiled(pattern).Matches(topic);
    });
  });
}

bool Subscribes(const ShareGroup& group, const std::set<std::string>& topics) {
  for (const auto& [id, member] : group.members) {
    for (const std::string& topic : topics) {
      if (member.subscription->topics.contains(topic)) return true;
    }
  }
  return false;
}

}  // namespace

void TopicChangeHandler::Apply(const std::vector<TopicChange>& changes,
                               const std::vector<TopicId>& purged, bool is_serving, Now now) {
  std::set<std::string> changed;
  bool any_deleted = !purged.empty();
  bool any_linked = false;
  for (const TopicChange& change : changes) {
    any_linked |= change.topic && topics_.links().FindTopic(change.topic->id) != nullptr;
    const TopicInfo* before = topics_.Find(change.name);
    if (before == nullptr ? !change.topic : change.topic && *before == *change.topic) continue;
    any_deleted |= before != nullptr && (!change.topic || before->id != change.topic->id);
    topics_.Set(change.name, change.topic);
    changed.insert(change.name);
  }
  purged_topics_.insert(purged.begin(), purged.end());
  if (!is_serving || (changed.empty() && !any_deleted && !any_linked)) return;
  std::vector<std::string> groups;
  for (const auto& [name, group] : speculative().groups()) groups.push_back(name);
  for (const std::string& group : groups) {
    const Group& stored = *speculative().Find(group);
    const bool subscribes =
        stored.share ? Subscribes(*stored.share, changed) : Subscribes(stored, changed, topics_);
    const auto admission = subscribes ? AdmitNewPartitions(group, now) : nullptr;
    if (speculative().FindShareGroup(group) != nullptr) {
      if (subscribes) share_members_.FollowTopics(group, now);
      if (any_linked || any_deleted) AdaptProgressToTopics(runtime_, group, purged_topics_, now);
      continue;
    }
    if (subscribes && !speculative().Find(group)->members.empty()) {
      GroupRecordWriter writer = runtime_.NewWriter(now);
      StartNewPartitionsAtZero(writer, group, topics_);
      // The reason names no topic, because a member may lack the permission to see it.
      Rebalance(writer, group, topics_, "the partitions of its topics have changed");
      runtime_.Finish(writer, {}, now);
    }
    // A rewind raises a leader epoch, so its topic is among the changes.
    stale_offsets_.Correct(group, /*after_load=*/false, now);
    if (any_deleted) UpdateGroup(group, now);
  }
  if (members_.classic() != nullptr) members_.classic()->TopicsChanged(changed, now);
  if (any_deleted) ForgetPurgedTopics();
}

std::shared_ptr<void> TopicChangeHandler::AdmitNewPartitions(const std::string& group, Now now) {
  if (!admit_partitions_) return nullptr;
  const Group& stored = *speculative().Find(group);
  const auto admission = admit_partitions_(group, CountNewPartitions(stored, topics_));
  if (admission.ok()) return *admission;
  const std::string why(admission.status().message());
  std::map<std::string, std::string> reasons;
  if (stored.share) {
    for (const auto& [id, member] : stored.share->members) reasons[id] = why;
    share_members_.RemoveMembers(group, reasons, now);
  } else {
    for (const auto& [id, member] : stored.members) reasons[id] = why;
    consumers_.RemoveMembers(group, reasons, now, /*stores_new_offsets=*/false);
  }
  return nullptr;
}

void TopicChangeHandler::UpdateAllGroups(Now now) {
  std::vector<std::string> groups;
  for (const auto& [name, group] : speculative().groups()) groups.push_back(name);
  for (const std::string& group : groups) {
    const auto admission = AdmitNewPartitions(group, now);
    if (speculative().FindShareGroup(group) != nullptr) {
      share_members_.FollowTopics(group, now);
      AdaptProgressToTopics(runtime_, group, purged_topics_, now);
      continue;
    }
    stale_offsets_.Correct(group, /*after_load=*/true, now);
    UpdateGroup(group, now);
    if (members_.classic() != nullptr) members_.classic()->MaybeConvertToClassic(group, now);
  }
  ForgetPurgedTopics();
}

void TopicChangeHandler::UpdateGroup(const std::string& group, Now now) {
  GroupRecordWriter writer = runtime_.NewWriter(now);
  StartNewPartitionsAtZero(writer, group, topics_);
  std::vector<PartitionId> gone;
  for (const auto& [partition, offset] : speculative().Find(group)->offsets) {
    if (purged_topics_.contains(partition.topic)) gone.push_back(partition);
  }
  for (const PartitionId& partition : gone) writer.Put(OffsetTombstone(group, partition));
  DropPendingOffsets(writer, group,
                     [this](const PartitionId& id) { return purged_topics_.contains(id.topic); });
  if (!gone.empty()) {
    runtime_.AddAction(LogLine{absl::StrCat("group ", group, ": dropped ", gone.size(),
                                            " committed offsets of deleted topics")});
  }
  const Group* now_group = speculative().Find(group);
  if (now_group != nullptr && now_group->members.empty()) {
    if (now_group->MemberCount() == 0 && !now_group->empty_since) writer.IncreaseEpoch(group);
  } else if (now_group != nullptr) {
    if (TargetsAreOutdated(speculative(), group, topics_)) {
      Rebalance(writer, group, topics_, "its topics have changed");
    } else {
      Reconcile(writer, group);
    }
  }
  runtime_.Finish(writer, {}, now);
}

// A broker has up to 50 coordinators, so each keeps only the purged topics that concern it.
void TopicChangeHandler::ForgetPurgedTopics() {
  if (purged_topics_.empty()) return;
  std::set<TopicId> needed;
  const auto keep = [&](TopicId id) { needed.insert(purged_topics_.extract(id)); };
  for (const GroupImage* image : {&runtime_.committed(), &speculative()}) {
    for (const auto& [name, group] : image->groups()) {
      for (const auto& [partition, offset] : group.offsets) keep(partition.topic);
      for (const auto& [key, pending] : group.pending) keep(key.first.topic);
      if (!group.share) continue;
      for (const auto& [partition, progress] : group.share->partitions) keep(partition.topic);
    }
  }
  purged_topics_ = std::move(needed);
}

}  // namespace conclave::group
