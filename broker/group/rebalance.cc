#include "broker/group/rebalance.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/group/assignor.h"

namespace conclave::group {
namespace {

Assignment DrawTargets(const Group& group, const TopicView& topics) {
  // The assignors order the members by these keys. A static member keeps its place, and so its
  // partitions, when it restarts with a new member id.
  const auto key_of = [](const std::string& id, const Member& member) {
    const std::string& instance = member.description->instance_id;
    return instance.empty() ? "dynamic " + id : "static " + instance;
  };
  AssignmentProblem problem;
  const auto add = [&](const std::set<std::string>& names, std::set<TopicId>& ids) {
    for (const std::string& name : names) {
      const TopicInfo* topic = topics.Find(name);
      if (topic == nullptr) continue;
      ids.insert(topic->id);
      problem.topics[topic->id] = topic->partitions;
    }
  };
  std::map<std::string, std::set<TopicId>> by_pattern;
  for (const auto& [id, member] : group.members) {
    const std::string& pattern = member.description->topic_pattern;
    const auto [matches, is_new] = by_pattern.try_emplace(pattern);
    if (is_new) add(topics.Matching(pattern), matches->second);
    Subscriber& subscriber = problem.members[key_of(id, member)];
    subscriber.before = member.target;
    subscriber.topics = matches->second;
    add(member.description->topics, subscriber.topics);
  }
  Assignment by_key = Assign(ChosenAssignor(group), problem);
  Assignment targets;
  for (const auto& [id, member] : group.members)
    targets[id] = std::move(by_key[key_of(id, member)]);
  return targets;
}

// Returns the member after its next step towards its target. `holders` contains the current owner
// of each partition.
Member NextState(const Member& member, const std::map<PartitionId, std::string>& holders,
                 GroupEpoch epoch) {
  Member next = member;
  for (auto& [partition, held] : next.held) {
    if (!held.IsRevoked() && !member.target.contains(partition)) held.revoked = epoch;
  }
  for (const PartitionId& partition : member.target) {
    if (!holders.contains(partition)) next.held[partition] = {epoch, GroupEpoch(0)};
  }
  if (next.held != member.held) next.epoch = epoch;
  return next;
}

}  // namespace

Assignor ChosenAssignor(const Group& group) {
  std::map<Assignor, int> votes;
  for (const auto& [id, member] : group.members) {
    if (!member.IsClassic()) ++votes[member.description->assignor];
  }
  const auto most = std::max_element(
      votes.begin(), votes.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
  return most == votes.end() ? Assignor::kUniform : most->first;
}

std::set<std::string> SubscribedTopics(const Group& group, Subscribers which,
                                       const TopicView& topics) {
  std::set<std::string> names;
  std::set<std::string> patterns;
  for (const auto& [id, member] : group.members) {
    const MemberDescription& sent = *member.description;
    if (which == Subscribers::kWithStream && sent.polls) continue;
    names.insert(sent.topics.begin(), sent.topics.end());
    patterns.insert(sent.topic_pattern);
  }
  for (const std::string& pattern : patterns) {
    const std::set<std::string>& matches = topics.Matching(pattern);
    names.insert(matches.begin(), matches.end());
  }
  return names;
}

void GroupRecordWriter::SetEmptySince(const std::string& group, std::optional<WallTime> since) {
  Group header;
  if (const Group* now = image_.Find(group)) {
    header.epoch = now->epoch;
    header.reason = now->reason;
  }
  header.empty_since = since;
  Put(RecordOfGroup(group, header));
}

GroupEpoch GroupRecordWriter::IncreaseEpoch(const std::string& group,
                                            std::optional<std::string> reason) {
  if (const auto raised = raised_.find(group); raised != raised_.end()) return raised->second;
  Group header;
  if (const Group* now = image_.Find(group); now != nullptr) {
    header.epoch = now->epoch;
    header.reason = now->reason;
    if (now->members.empty()) header.empty_since = now->empty_since ? now->empty_since : wall_;
  } else {
    header.empty_since = wall_;
  }
  ++header.epoch;
  if (reason) header.reason = *std::move(reason);
  raised_[group] = header.epoch;
  Put(RecordOfGroup(group, header));
  return header.epoch;
}

void StartNewPartitionsAtZero(GroupRecordWriter& writer, const std::string& group,
                              const TopicView& topics) {
  const Group* now = writer.image().Find(group);
  if (now == nullptr) return;
  // Together, the targets contain every partition that existed when they were computed and whose
  // topic a member had subscribed to. A partition that is missing there is newer.
  PartitionSet drawn;
  for (const auto& [id, member] : now->members)
    drawn.insert(member.target.begin(), member.target.end());
  std::vector<GroupRecord> records;
  for (const std::string& name : SubscribedTopics(*now, Subscribers::kWithStream, topics)) {
    const TopicInfo* topic = topics.Find(name);
    for (int32_t i = 0; topic != nullptr && i < topic->partitions; ++i) {
      const PartitionId partition{topic->id, PartitionIndex(i)};
      if (drawn.contains(partition) || now->offsets.contains(partition)) continue;
      StoredOffset start;
      start.topic = name;
      start.committed_at = writer.wall();
      records.push_back(RecordOfOffset(group, partition, start));
    }
  }
  for (GroupRecord& record : records) writer.Put(std::move(record));
}

void Rebalance(GroupRecordWriter& writer, const std::string& group, const TopicView& topics,
               const std::string& reason) {
  writer.IncreaseEpoch(group, reason);
  const Group& now = *writer.image().Find(group);
  for (auto& [member, target] : DrawTargets(now, topics)) {
    if (now.members.at(member).target == target) continue;
    writer.Put(RecordOfTarget(group, member, target));
  }
  Reconcile(writer, group);
}

bool TargetsAreOutdated(const GroupImage& image, const std::string& group,
                        const TopicView& topics) {
  const Group& now = *image.Find(group);
  for (const auto& [member, target] : DrawTargets(now, topics)) {
    if (now.members.at(member).target != target) return true;
  }
  return false;
}

void Reconcile(GroupRecordWriter& writer, const std::string& group) {
  const Group* now = writer.image().Find(group);
  std::map<PartitionId, std::string> holders;
  for (const auto& [id, member] : now->members) {
    for (const auto& [partition, held] : member.held) holders.emplace(partition, id);
  }
  // The targets of different members never overlap, so the steps of one member cannot take a
  // partition from another one.
  std::map<std::string, Member> steps;
  for (const auto& [id, member] : now->members) {
    Member next = NextState(member, holders, now->epoch + 1);
    if (next.held != member.held) steps.emplace(id, std::move(next));
  }
  if (steps.empty()) return;
  const GroupEpoch epoch = writer.IncreaseEpoch(group);
  for (const auto& [id, planned] : steps) {
    const Member& member = writer.image().Find(group)->members.at(id);
    writer.Put(RecordOfHolding(group, id, NextState(member, holders, epoch)));
    writer.MarkChanged(group, id);
  }
}

bool ApplyRevocations(GroupRecordWriter& writer, const std::string& group,
                      const std::string& member, GroupEpoch epoch, const PartitionSet& owned) {
  Member next = *writer.image().FindMember(group, member);
  for (auto it = next.held.begin(); it != next.held.end();) {
    const auto& [partition, held] = *it;
    const bool given_up = held.IsRevoked() && held.revoked <= epoch && !owned.contains(partition);
    it = given_up ? next.held.erase(it) : std::next(it);
  }
  if (next.held == writer.image().FindMember(group, member)->held) return false;
  // A polling member may commit any partition with its current epoch. With a new epoch, a delayed
  // commit of a revoked partition cannot overwrite the offset of the next owner. A classic member
  // has received its new epoch when it joined again.
  if (next.description->polls && !next.IsClassic()) {
    next.epoch = writer.IncreaseEpoch(group);
    writer.MarkChanged(group, member);
  }
  writer.Put(RecordOfHolding(group, member, next));
  return true;
}

bool ReleaseUndelivered(GroupRecordWriter& writer, const std::string& group,
                        const std::string& member, GroupEpoch epoch) {
  const auto is_undelivered = [&](const auto& entry) {
    return entry.second.IsRevoked() && entry.second.since > epoch;
  };
  const Member& now = *writer.image().FindMember(group, member);
  if (std::ranges::none_of(now.held, is_undelivered)) return false;
  Member next = now;
  std::erase_if(next.held, is_undelivered);
  writer.Put(RecordOfHolding(group, member, next));
  return true;
}

void RemoveMember(GroupRecordWriter& writer, const std::string& group, const std::string& member) {
  writer.Put(MemberTombstone(group, member));
  writer.Put(TargetTombstone(group, member));
  writer.Put(HoldingTombstone(group, member));
}

}  // namespace conclave::group
