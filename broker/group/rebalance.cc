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

// Returns the assignor that most members request. If several are equally popular, the first one in
// the enumeration wins.
Assignor ChosenAssignor(const Group& group) {
  std::map<Assignor, int> votes;
  for (const auto& [id, member] : group.members) ++votes[member.description->assignor];
  const auto most = std::max_element(
      votes.begin(), votes.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
  return most == votes.end() ? Assignor::kUniform : most->first;
}

Assignment DrawTargets(const Group& group, const TopicView& topics) {
  AssignmentProblem problem;
  for (const auto& [id, member] : group.members) {
    Subscriber& subscriber = problem.members[id];
    subscriber.before = member.target;
    for (const std::string& name : member.description->topics) {
      const TopicInfo* topic = topics.Find(name);
      if (topic == nullptr) continue;
      subscriber.topics.insert(topic->id);
      problem.topics[topic->id] = topic->partitions;
    }
  }
  return Assign(ChosenAssignor(group), problem);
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

GroupEpoch RecordWriter::IncreaseEpoch(const std::string& group,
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

void StartNewPartitionsAtZero(RecordWriter& writer, const std::string& group,
                              const TopicView& topics) {
  const Group* now = writer.image().Find(group);
  if (now == nullptr) return;
  // Together, the targets contain every partition that existed when they were computed and whose
  // topic a member had subscribed to. A partition that is missing there is newer.
  PartitionSet drawn;
  std::set<std::string> subscribed;
  for (const auto& [id, member] : now->members) {
    drawn.insert(member.target.begin(), member.target.end());
    subscribed.insert(member.description->topics.begin(), member.description->topics.end());
  }
  std::vector<GroupRecord> records;
  for (const std::string& name : subscribed) {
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

void Rebalance(RecordWriter& writer, const std::string& group, const TopicView& topics,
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

void Reconcile(RecordWriter& writer, const std::string& group) {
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

bool ApplyRevocations(RecordWriter& writer, const std::string& group, const std::string& member,
                      GroupEpoch epoch, const PartitionSet& owned) {
  Member next = *writer.image().FindMember(group, member);
  for (auto it = next.held.begin(); it != next.held.end();) {
    const auto& [partition, held] = *it;
    const bool given_up = held.IsRevoked() && held.revoked <= epoch && !owned.contains(partition);
    it = given_up ? next.held.erase(it) : std::next(it);
  }
  if (next.held == writer.image().FindMember(group, member)->held) return false;
  writer.Put(RecordOfHolding(group, member, next));
  return true;
}

void RemoveMember(RecordWriter& writer, const std::string& group, const std::string& member) {
  writer.Put(MemberTombstone(group, member));
  writer.Put(TargetTombstone(group, member));
  writer.Put(HoldingTombstone(group, member));
}

}  // namespace conclave::group
