#include "broker/group/group_coordinator.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/group/pending_offsets.h"
#include "broker/group/rebalance.h"
#include "common/base/error/error.h"

namespace conclave::group {
namespace {

constexpr Duration kExpiryCheckInterval = Duration::Seconds(60);
constexpr Duration kUpdateRetryDelay = Duration::Seconds(1);

std::string Minutes(Duration duration) {
  return absl::StrCat(duration.milliseconds() / 60'000, " min");
}

// Returns true if the group has had neither members nor commits for the time `retention`.
bool HasExpired(const Group& group, Duration retention, WallTime now) {
  const auto is_old = [&](WallTime time) {
    return now.unix_millis() - time.unix_millis() >= retention.milliseconds();
  };
  if (!group.pending.empty()) return false;
  if (group.MemberCount() > 0 || !group.empty_since || !is_old(*group.empty_since)) return false;
  // Commits move `empty_since` only once a minute, which is not enough for a short retention.
  return std::all_of(group.offsets.begin(), group.offsets.end(),
                     [&](const auto& entry) { return is_old(entry.second.committed_at); });
}

bool Subscribes(const Group& group, const std::set<std::string>& topics) {
  std::set<std::string> patterns;
  for (const auto& [id, member] : group.members) {
    for (const std::string& topic : topics) {
      if (member.description->topics.contains(topic)) return true;
    }
    patterns.insert(member.description->topic_pattern);
  }
  return std::ranges::any_of(patterns,
                             [&](const auto& pattern) { return MatchesAnyTopic(pattern, topics); });
}

}  // namespace

GroupCoordinator::GroupCoordinator(CoordinatorConfig config, Random random)
    : CoordinatorRuntime(
          {kGroups, config.self, config.request_timeout, config.max_waiting_requests}),
      config_(config),
      random_(random) {}

// --- Loading ---

void GroupCoordinator::Load(GroupImage groups, Offset epoch_start, Now now) {
  groups.RemoveIncomplete();
  CoordinatorRuntime::Load(std::move(groups), epoch_start, now);
}

void GroupCoordinator::OnActivated(Now now) {
  // No member has contacted this coordinator yet, so each one gets a full session timeout.
  SyncSessions(now, absl::OkStatus());
  for (const auto& [name, session] : sessions_) WatchRevocations(name, now);
  if (classic_ != nullptr) classic_->Activate(now);
  UpdateAllGroups(now);
  ExpireGroups(now);
}

// Adapts all groups to the current topics. Needed after loading, and after a failed append, because
// the groups may not reflect all changes of the topics.
void GroupCoordinator::UpdateAllGroups(Now now) {
  next_group_update_ = MonotonicTime::Never();
  std::vector<std::string> groups;
  for (const auto& [name, group] : speculative().groups()) groups.push_back(name);
  for (const std::string& group : groups) UpdateGroup(group, now);
  ForgetDeletedTopics();
}

void GroupCoordinator::UpdateGroup(const std::string& group, Now now) {
  RecordWriter writer = NewWriter(now);
  StartNewPartitionsAtZero(writer, group, topics_);
  std::vector<PartitionId> gone;
  for (const auto& [partition, offset] : speculative().Find(group)->offsets) {
    if (deleted_topics_.contains(partition.topic)) gone.push_back(partition);
  }
  for (const PartitionId& partition : gone) writer.Put(OffsetTombstone(group, partition));
  DropPendingOffsets(writer, group,
                     [this](const PartitionId& id) { return deleted_topics_.contains(id.topic); });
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

// --- The log ---

std::optional<AppendTicket> GroupCoordinator::Finish(RecordWriter& writer,
                                                     std::vector<Deferred> then, Now now) {
  for (const auto& [group, members] : writer.changed()) {
    for (const std::string& member : members) {
      const MemberName name(group, member);
      WatchRevocations(name, now);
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
  if (const auto* update = std::get_if<MemberUpdate>(&deferred))
    return SendAssignment(update->member);
  if (const auto* welcome = std::get_if<MemberWelcome>(&deferred)) {
    const auto session = sessions_.find(welcome->member);
    if (session == sessions_.end() || session->second.stream != welcome->stream) return;
    session->second.welcomed = true;
    return SendAssignment(welcome->member);
  }
  auto& dismissal = std::get<MemberDismissal>(deferred);
  if (ending_.erase(dismissal.stream) == 0) return;
  if (dismissal.message) AddAction(Send{dismissal.stream, *std::move(dismissal.message)});
  AddAction(EndStream{dismissal.stream, std::move(dismissal.status)});
}

void GroupCoordinator::Fail(Deferred deferred, const absl::Status& why, Now now) {
  if (const auto* reply = std::get_if<Reply>(&deferred)) return Refuse(reply->request, why);
  if (const auto* unconfirmed = std::get_if<ConfirmedReply>(&deferred))
    return Refuse(unconfirmed->reply.request, why);
  if (const auto* welcome = std::get_if<MemberWelcome>(&deferred)) {
    const auto bound = streams_.find(welcome->stream);
    if (bound == streams_.end()) return;
    StreamClosed(welcome->stream, now);
    return AddAction(EndStream{welcome->stream, why});
  }
  const auto* dismissal = std::get_if<MemberDismissal>(&deferred);
  if (dismissal != nullptr && ending_.erase(dismissal->stream) > 0) {
    AddAction(EndStream{dismissal->stream, why});
  }
}

void GroupCoordinator::OnCommitted(AppendTicket ticket, Now now) {
  if (classic_ != nullptr) classic_->Committed(ticket, now);
}

void GroupCoordinator::OnUndone(AppendTicket ticket, std::vector<Deferred> undone,
                                const absl::Status& why, Now now) {
  SyncSessions(now, why);
  for (Deferred& deferred : undone) Fail(std::move(deferred), why, now);
  if (classic_ != nullptr) classic_->AppendFailed(ticket, why, now);
  next_group_update_ = now.mono + kUpdateRetryDelay;
  ScheduleTick(next_group_update_);
}

// Makes sure that there is exactly one session for each member. If the session of a former member
// still has a stream, the stream ends with the status `why`.
void GroupCoordinator::SyncSessions(Now now, const absl::Status& why) {
  for (auto it = sessions_.begin(); it != sessions_.end();) {
    const auto& [name, session] = *it;
    if (speculative().FindMember(name.first, name.second) != nullptr) {
      ++it;
      continue;
    }
    if (session.stream) {
      streams_.erase(*session.stream);
      AddAction(EndStream{*session.stream, why});
    }
    it = sessions_.erase(it);
  }
  for (const auto& [group_name, group] : speculative().groups()) {
    for (const auto& [id, member] : group.members) {
      Session session;
      session.ends_at = now.mono + member.description->session_timeout;
      if (sessions_.emplace(MemberName(group_name, id), session).second)
        ScheduleTick(session.ends_at);
    }
  }
}

void GroupCoordinator::OnResigned(const absl::Status& why) {
  for (const auto& [stream, name] : streams_) AddAction(EndStream{stream, why});
  streams_.clear();
  sessions_.clear();
}

size_t GroupCoordinator::ClassicMemberCount(const std::string& group) const {
  return classic_ == nullptr ? 0 : classic_->MemberCount(group);
}

size_t GroupCoordinator::MemberCount(const std::string& group) const {
  const Group* stored = speculative().Find(group);
  return ClassicMemberCount(group) + (stored == nullptr ? 0 : stored->members.size());
}

// --- Metadata ---

void GroupCoordinator::TopicsChanged(const std::vector<TopicChange>& changes,
                                     const std::vector<TopicId>& deleted, Now now) {
  std::set<std::string> changed;
  bool any_deleted = false;
  const auto note_deleted = [&](TopicId id) {
    deleted_topics_.insert(id);
    any_deleted = true;
  };
  for (const TopicChange& change : changes) {
    const TopicInfo* before = topics_.Find(change.name);
    if (before == nullptr ? !change.topic : change.topic && *before == *change.topic) continue;
    if (before != nullptr && (!change.topic || before->id != change.topic->id)) {
      note_deleted(before->id);
    }
    topics_.Set(change.name, change.topic);
    changed.insert(change.name);
  }
  for (const TopicId& id : deleted) note_deleted(id);
  if (!IsServing() || (changed.empty() && !any_deleted)) return;
  std::vector<std::string> groups;
  for (const auto& [name, group] : speculative().groups()) groups.push_back(name);
  for (const std::string& group : groups) {
    if (Subscribes(*speculative().Find(group), changed)) {
      RecordWriter writer = NewWriter(now);
      StartNewPartitionsAtZero(writer, group, topics_);
      // The reason names no topic, because a member may lack the permission to see it.
      Rebalance(writer, group, topics_, "the partitions of its topics have changed");
      Finish(writer, {}, now);
    }
    if (any_deleted) UpdateGroup(group, now);
  }
  if (classic_ != nullptr) classic_->TopicsChanged(changed, now);
  if (any_deleted) ForgetDeletedTopics();
}

// A broker has up to 50 coordinators, so each keeps only the deleted topics that concern it.
void GroupCoordinator::ForgetDeletedTopics() {
  if (deleted_topics_.empty()) return;
  std::set<TopicId> needed;
  const auto keep = [&](TopicId id) { needed.insert(deleted_topics_.extract(id)); };
  for (const GroupImage* image : {&committed(), &speculative()}) {
    for (const auto& [name, group] : image->groups()) {
      for (const auto& [partition, offset] : group.offsets) keep(partition.topic);
      for (const auto& [key, pending] : group.pending) keep(key.first.topic);
    }
  }
  deleted_topics_ = std::move(needed);
}

// --- Time ---

void GroupCoordinator::OnTick(Now now) {
  EndSessions(now);
  if (classic_ != nullptr) classic_->Tick(now);
  if (next_group_update_ <= now.mono) UpdateAllGroups(now);
  if (next_expiry_check_ <= now.mono) ExpireGroups(now);
  ScheduleTick(next_group_update_);
  ScheduleTick(next_expiry_check_);
}

size_t GroupCoordinator::RemoveGroup(const std::string& group, std::vector<Deferred> then,
                                     Now now) {
  RecordWriter writer = NewWriter(now);
  std::vector<PartitionId> partitions;
  for (const auto& [id, offset] : speculative().Find(group)->offsets) partitions.push_back(id);
  for (const PartitionId& id : partitions) writer.Put(OffsetTombstone(group, id));
  DropPendingOffsets(writer, group, [](const PartitionId&) { return true; });
  const Group* rest = speculative().Find(group);
  if (rest != nullptr && rest->classic) writer.Put(GenerationTombstone(group));
  writer.Put(GroupTombstone(group));
  Finish(writer, std::move(then), now);
  return partitions.size();
}

void GroupCoordinator::ExpireGroups(Now now) {
  next_expiry_check_ = now.mono + kExpiryCheckInterval;
  ScheduleTick(next_expiry_check_);
  std::vector<std::string> expired;
  std::vector<std::string> active;
  for (const auto& [name, group] : speculative().groups()) {
    if (MemberCount(name) > 0) {
      active.push_back(name);
    } else if (HasExpired(group, config_.offsets_retention, now.wall)) {
      expired.push_back(name);
    }
  }
  for (const std::string& name : active) ExpireUnreadOffsets(name, now);
  for (const std::string& name : expired) {
    const size_t offsets = RemoveGroup(name, {}, now);
    AddAction(LogLine{absl::StrCat("group ", name, " has been empty for ",
                                   Minutes(config_.offsets_retention), ": removed it with ",
                                   offsets, " committed offsets")});
  }
}

}  // namespace conclave::group
