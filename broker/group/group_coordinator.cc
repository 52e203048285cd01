#include "broker/group/group_coordinator.h"

#include <algorithm>
#include <cstdint>
#include <variant>

#include "absl/strings/str_cat.h"
#include "broker/group/deleted_topics.h"
#include "broker/group/pending_offsets.h"
#include "broker/group/rebalance.h"
#include "broker/group/rewound_offsets.h"
#include "broker/group/shares/truncated_progress.h"
#include "common/base/types/uuid.h"

namespace conclave::group {
namespace {

constexpr Duration kUpdateRetryDelay = Duration::Seconds(1);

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

GroupCoordinator::GroupCoordinator(CoordinatorConfig config, Random random)
    : CoordinatorRuntime(
          {kGroups, config.self, config.request_timeout, config.max_waiting_requests}),
      config_(config),
      random_(random) {}

std::string GroupCoordinator::DrawMemberId() {
  const uint64_t high = random_.Next();
  return Uuid<struct MemberIdTag>::FromRandom(high, random_.Next()).ToString();
}

void GroupCoordinator::Load(GroupImage groups, Offset epoch_start, Now now) {
  groups.RemoveIncomplete();
  for (std::string& line : restored_offsets_.Lower(groups, topics_))
    AddAction(LogLine{std::move(line)});
  CoordinatorRuntime::Load(std::move(groups), epoch_start, now);
}

void GroupCoordinator::OnActivated(Now now) {
  sessions_.Activate(now);
  share_members_.SyncSessions(now);
  if (members_.classic() != nullptr) members_.classic()->Activate(now);
  UpdateAllGroups(now);
  cleaner_.ExpireGroups(now);
}

// --- Members and reads ---

void GroupCoordinator::HandleMemberMessage(StreamId stream, const v1::MemberMessage& message,
                                           Now now) {
  if (absl::Status serving = CheckServing(); !serving.ok()) {
    return AddAction(EndStream{stream, std::move(serving)});
  }
  if (message.has_subscription() && IsBacklogged()) {
    sessions_.StreamClosed(stream, now);
    return AddAction(EndStream{stream, coordinator::TooManyUncommittedBytes()});
  }
  const size_t patterns = topics_.pattern_count();
  consumers_.HandleMessage(stream, message, now);
  if (topics_.pattern_count() > patterns) ForgetUnusedPatterns();
}

void GroupCoordinator::ForgetUnusedPatterns() {
  if (topics_.pattern_count() == 0) return;
  std::set<std::string_view> used;
  for (const auto& [name, group] : speculative().groups()) {
    for (const auto& [id, member] : group.members) used.insert(member.description->topic_pattern);
  }
  topics_.KeepPatterns(used);
}

void GroupCoordinator::FetchOffsets(RequestId request, const v1::FetchOffsetsRequest& fetch,
                                    Now now) {
  if (AcceptRequest(request, now)) StartRead({request, fetch});
}

void GroupCoordinator::DescribeGroups(RequestId request, const v1::DescribeGroupsRequest& describe,
                                      Now now) {
  if (AcceptRequest(request, now)) StartRead({request, describe});
}

void GroupCoordinator::DescribeShareOffsets(RequestId request,
                                            const v1::DescribeShareOffsetsRequest& asked, Now now) {
  if (AcceptRequest(request, now)) StartRead({request, asked});
}

void GroupCoordinator::ListGroups(RequestId request, const v1::ListGroupsRequest& list,
                                  const GroupReader::Filter& is_listed) {
  if (absl::Status serving = CheckServing(); !serving.ok()) {
    return AddAction(Reply{request, std::move(serving), {}});
  }
  AddAction(Reply{request, absl::OkStatus(), reader_.ListGroups(list, is_listed)});
}

// --- The log ---

std::optional<AppendTicket> GroupCoordinator::Finish(RecordWriter& writer,
                                                     std::vector<Deferred> then, Now now) {
  for (const auto& [group, members] : writer.changed()) {
    for (const std::string& member : members) {
      const MemberName name(group, member);
      sessions_.WatchRevocations(name, now);
      const bool has_update = std::any_of(then.begin(), then.end(), [&](const Deferred& deferred) {
        const auto* update = std::get_if<MemberUpdate>(&deferred);
        const auto* welcome = std::get_if<MemberWelcome>(&deferred);
        return (update != nullptr && update->member == name) ||
               (welcome != nullptr && welcome->member == name);
      });
      if (!has_update) then.push_back(MemberUpdate{name});
    }
  }
  return Commit(writer.TakeRecords(), std::move(then), now);
}

std::optional<AppendTicket> GroupCoordinator::Write(RecordWriter& writer,
                                                    std::vector<Reply> replies, Now now) {
  std::vector<Deferred> then;
  for (Reply& reply : replies) {
    Release(reply.request, now);
    then.push_back(std::move(reply));
  }
  return Finish(writer, std::move(then), now);
}

void GroupCoordinator::Execute(Deferred deferred, Now) {
  if (auto* reply = std::get_if<Reply>(&deferred)) return Answer(std::move(*reply));
  if (const auto* unconfirmed = std::get_if<ConfirmedReply>(&deferred))
    return StartRead({unconfirmed->reply.request, unconfirmed->reply});
  sessions_.Execute(std::move(deferred));
}

void GroupCoordinator::Fail(Deferred deferred, const absl::Status& why, Now now) {
  if (const auto* reply = std::get_if<Reply>(&deferred)) return Refuse(reply->request, why);
  if (const auto* unconfirmed = std::get_if<ConfirmedReply>(&deferred))
    return Refuse(unconfirmed->reply.request, why);
  sessions_.Fail(deferred, why, now);
}

size_t GroupCoordinator::BytesOf(const Deferred& deferred) const {
  const auto* reply = std::get_if<Reply>(&deferred);
  if (reply == nullptr) return 0;
  return std::visit(
      [](const auto& response) -> size_t {
        if constexpr (requires { response.ByteSizeLong(); }) return response.ByteSizeLong();
        return 0;
      },
      reply->response);
}

void GroupCoordinator::OnCommitted(AppendTicket ticket, Now now) {
  if (members_.classic() != nullptr) members_.classic()->Committed(ticket, now);
}

void GroupCoordinator::OnUndone(AppendTicket ticket, std::vector<Deferred> undone,
                                const absl::Status& why, Now now) {
  sessions_.Sync(now, why);
  share_members_.SyncSessions(now);
  for (Deferred& deferred : undone) Fail(std::move(deferred), why, now);
  if (members_.classic() != nullptr) members_.classic()->AppendFailed(ticket, why, now);
  next_group_update_ = now.mono + kUpdateRetryDelay;
  ScheduleTick(next_group_update_);
}

// --- Metadata ---

void GroupCoordinator::TopicsChanged(const std::vector<TopicChange>& changes,
                                     const std::vector<TopicId>& purged, Now now) {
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
  if (!IsServing() || (changed.empty() && !any_deleted && !any_linked)) return;
  std::vector<std::string> groups;
  for (const auto& [name, group] : speculative().groups()) groups.push_back(name);
  for (const std::string& group : groups) {
    const Group& stored = *speculative().Find(group);
    const bool subscribes =
        stored.share ? Subscribes(*stored.share, changed) : Subscribes(stored, changed, topics_);
    const auto admission = subscribes ? AdmitNewPartitions(group, now) : nullptr;
    if (IsShareGroup(group)) {
      if (subscribes) share_members_.FollowTopics(group, now);
      if (any_linked || any_deleted) AdaptProgressToTopics(*this, group, purged_topics_, now);
      continue;
    }
    // A rewind raises a leader epoch, so its topic is among the changes.
    if (any_linked) LowerRewoundOffsets(*this, members_, group, now);
    if (subscribes && !speculative().Find(group)->members.empty()) {
      RecordWriter writer = NewWriter(now);
      StartNewPartitionsAtZero(writer, group, topics_);
      // The reason names no topic, because a member may lack the permission to see it.
      Rebalance(writer, group, topics_, "the partitions of its topics have changed");
      Finish(writer, {}, now);
    }
    FollowDeletedTopics(*this, members_, group, now);
    if (any_deleted) UpdateGroup(group, now);
  }
  if (members_.classic() != nullptr) members_.classic()->TopicsChanged(changed, now);
  if (any_deleted) ForgetPurgedTopics();
}

std::shared_ptr<void> GroupCoordinator::AdmitNewPartitions(const std::string& group, Now now) {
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

// Adapts all groups to the current topics. Needed after loading, and after a failed append, because
// the groups may not reflect all changes of the topics.
void GroupCoordinator::UpdateAllGroups(Now now) {
  next_group_update_ = MonotonicTime::Never();
  std::vector<std::string> groups;
  for (const auto& [name, group] : speculative().groups()) groups.push_back(name);
  for (const std::string& group : groups) {
    const auto admission = AdmitNewPartitions(group, now);
    if (IsShareGroup(group)) {
      share_members_.FollowTopics(group, now);
      AdaptProgressToTopics(*this, group, purged_topics_, now);
      continue;
    }
    restored_offsets_.Store(*this, members_, group, now);
    LowerRewoundOffsets(*this, members_, group, now);
    FollowDeletedTopics(*this, members_, group, now);
    UpdateGroup(group, now);
    if (members_.classic() != nullptr) members_.classic()->MaybeConvertToClassic(group, now);
  }
  ForgetPurgedTopics();
}

void GroupCoordinator::UpdateGroup(const std::string& group, Now now) {
  RecordWriter writer = NewWriter(now);
  StartNewPartitionsAtZero(writer, group, topics_);
  std::vector<PartitionId> gone;
  for (const auto& [partition, offset] : speculative().Find(group)->offsets) {
    if (purged_topics_.contains(partition.topic)) gone.push_back(partition);
  }
  for (const PartitionId& partition : gone) writer.Put(OffsetTombstone(group, partition));
  DropPendingOffsets(writer, group,
                     [this](const PartitionId& id) { return purged_topics_.contains(id.topic); });
  if (!gone.empty()) {
    AddAction(LogLine{absl::StrCat("group ", group, ": dropped ", gone.size(),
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
  Finish(writer, {}, now);
}

// A broker has up to 50 coordinators, so each keeps only the purged topics that concern it.
void GroupCoordinator::ForgetPurgedTopics() {
  if (purged_topics_.empty()) return;
  std::set<TopicId> needed;
  const auto keep = [&](TopicId id) { needed.insert(purged_topics_.extract(id)); };
  for (const GroupImage* image : {&committed(), &speculative()}) {
    for (const auto& [name, group] : image->groups()) {
      for (const auto& [partition, offset] : group.offsets) keep(partition.topic);
      for (const auto& [key, pending] : group.pending) keep(key.first.topic);
      if (!group.share) continue;
      for (const auto& [partition, progress] : group.share->partitions) keep(partition.topic);
    }
  }
  purged_topics_ = std::move(needed);
}

// --- Time ---

void GroupCoordinator::OnTick(Now now) {
  for (const auto& [group, reasons] : sessions_.FindExpired(now))
    RemoveMembers(group, reasons, now);
  if (members_.classic() != nullptr) members_.classic()->Tick(now);
  share_members_.Tick(now);
  if (next_group_update_ <= now.mono) UpdateAllGroups(now);
  if (cleaner_.next_expiry_check() <= now.mono) cleaner_.ExpireGroups(now);
  ScheduleTick(next_group_update_);
  ScheduleTick(cleaner_.next_expiry_check());
}

}  // namespace conclave::group
