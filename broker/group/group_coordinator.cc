#include "broker/group/group_coordinator.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/group/rebalance.h"
#include "common/error/error.h"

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
    : config_(config), random_(random) {}

// --- Loading ---

void GroupCoordinator::LoadFailed(const absl::Status& why) {
  CHECK(state_ != State::kResigned && !epoch_start_ && !why.ok());
  state_ = State::kFailed;
  load_failure_ = why;
}

void GroupCoordinator::Load(GroupImage groups, Offset epoch_start, Now now) {
  CHECK(state_ != State::kResigned && !epoch_start_);
  state_ = State::kLoading;
  committed_ = std::move(groups);
  epoch_start_ = epoch_start;
  if (high_watermark_ >= epoch_start) Activate(now);
}

void GroupCoordinator::Activate(Now now) {
  state_ = State::kServing;
  committed_.RemoveIncomplete();
  speculative_ = committed_;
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
  for (const auto& [name, group] : speculative_.groups()) groups.push_back(name);
  for (const std::string& group : groups) UpdateGroup(group, now);
}

void GroupCoordinator::UpdateGroup(const std::string& group, Now now) {
  RecordWriter writer(speculative_, now.wall);
  StartNewPartitionsAtZero(writer, group, topics_);
  std::vector<PartitionId> gone;
  for (const auto& [partition, offset] : speculative_.Find(group)->offsets) {
    if (deleted_topics_.Contains(partition.topic)) gone.push_back(partition);
  }
  for (const PartitionId& partition : gone) writer.Put(OffsetTombstone(group, partition));
  if (!gone.empty()) {
    AddAction(LogLine{absl::StrCat("group ", group, ": dropped ", gone.size(),
                                   " committed offsets of deleted topics")});
  }
  const Group* now_group = speculative_.Find(group);
  if (now_group != nullptr && now_group->members.empty()) {
    if (now_group->MemberCount() == 0 && !now_group->empty_since) writer.IncreaseEpoch(group);
  } else if (now_group != nullptr) {
    if (TargetsAreOutdated(speculative_, group, topics_)) {
      Rebalance(writer, group, topics_, "its topics have changed");
    } else {
      Reconcile(writer, group);
    }
  }
  Finish(writer, {}, now);
}

// --- The log ---

void GroupCoordinator::Finish(RecordWriter& writer, std::vector<Deferred> then, Now now) {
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
  if (!writer.empty()) {
    const AppendTicket ticket = ++last_ticket_;
    std::vector<GroupRecord> records = writer.TakeRecords();
    AddAction(Append{ticket, records});
    in_flight_.push_back({ticket, std::nullopt, std::move(records), std::move(then)});
    return;
  }
  for (Deferred& deferred : then) Defer(std::move(deferred));
}

std::optional<AppendTicket> GroupCoordinator::Write(RecordWriter& writer,
                                                    std::vector<Reply> replies, Now now) {
  std::vector<Deferred> then;
  for (Reply& reply : replies) {
    if (held_requests_.erase(reply.request) > 0) {
      requests_[reply.request] = now.mono + config_.request_timeout;
      ScheduleTick(now.mono + config_.request_timeout);
    }
    then.push_back(std::move(reply));
  }
  const bool has_records = !writer.empty();
  Finish(writer, std::move(then), now);
  return has_records ? std::optional(last_ticket_) : std::nullopt;
}

void GroupCoordinator::Defer(Deferred deferred) {
  if (in_flight_.empty()) return Execute(std::move(deferred));
  in_flight_.back().then.push_back(std::move(deferred));
}

void GroupCoordinator::Execute(Deferred deferred) {
  if (auto* reply = std::get_if<Reply>(&deferred)) return Answer(std::move(*reply));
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

void GroupCoordinator::Appended(AppendTicket ticket, Offset end) {
  for (InFlight& batch : in_flight_) {
    if (batch.ticket == ticket) batch.end = end;
  }
}

void GroupCoordinator::AppendFailed(AppendTicket ticket, const absl::Status& why, Now now) {
  std::vector<Deferred> failed;
  while (!in_flight_.empty() && in_flight_.back().ticket >= ticket) {
    auto& then = in_flight_.back().then;
    failed.insert(failed.begin(), std::make_move_iterator(then.begin()),
                  std::make_move_iterator(then.end()));
    in_flight_.pop_back();
  }
  std::erase_if(actions_, [&](const Action& action) {
    const auto* append = std::get_if<Append>(&action);
    return append != nullptr && append->ticket >= ticket;
  });
  speculative_ = committed_;
  for (const InFlight& batch : in_flight_) {
    for (const GroupRecord& record : batch.records) speculative_.Apply(record);
  }
  SyncSessions(now, why);
  for (Deferred& deferred : failed) Fail(std::move(deferred), why, now);
  if (classic_ != nullptr) classic_->AppendFailed(ticket, why, now);
  next_group_update_ = now.mono + kUpdateRetryDelay;
  ScheduleTick(next_group_update_);
}

// Makes sure that there is exactly one session for each member. If the session of a former member
// still has a stream, the stream ends with the status `why`.
void GroupCoordinator::SyncSessions(Now now, const absl::Status& why) {
  for (auto it = sessions_.begin(); it != sessions_.end();) {
    const auto& [name, session] = *it;
    if (speculative_.FindMember(name.first, name.second) != nullptr) {
      ++it;
      continue;
    }
    if (session.stream) {
      streams_.erase(*session.stream);
      AddAction(EndStream{*session.stream, why});
    }
    it = sessions_.erase(it);
  }
  for (const auto& [group_name, group] : speculative_.groups()) {
    for (const auto& [id, member] : group.members) {
      Session session;
      session.ends_at = now.mono + member.description->session_timeout;
      if (sessions_.emplace(MemberName(group_name, id), session).second)
        ScheduleTick(session.ends_at);
    }
  }
}

void GroupCoordinator::HighWatermark(Offset high_watermark, Now now) {
  high_watermark_ = std::max(high_watermark_, high_watermark);
  if (state_ == State::kLoading && epoch_start_ && high_watermark_ >= *epoch_start_) Activate(now);
  while (!in_flight_.empty() && in_flight_.front().end &&
         *in_flight_.front().end <= high_watermark_) {
    InFlight batch = std::move(in_flight_.front());
    in_flight_.pop_front();
    for (const GroupRecord& record : batch.records) committed_.Apply(record);
    for (Deferred& deferred : batch.then) Execute(std::move(deferred));
    if (classic_ != nullptr) classic_->Committed(batch.ticket, now);
  }
}

void GroupCoordinator::OutcomeUnknown(const absl::Status& why) {
  for (const InFlight& batch : in_flight_) {
    for (const Deferred& deferred : batch.then) {
      if (const auto* reply = std::get_if<Reply>(&deferred)) Refuse(reply->request, why);
    }
  }
}

void GroupCoordinator::Resign(const v1::NodeHint& hint) {
  if (state_ == State::kResigned) return;
  state_ = State::kResigned;
  hint_ = hint;
  const absl::Status moved = CheckServing();
  const absl::Status unknown =
      MakeError(v1::LEADER_CHANGED_AFTER_APPEND,
                "the group's coordinator changed before the request was committed, so the change "
                "may be kept or lost; find the new coordinator and retry",
                hint);
  for (const auto& [stream, name] : streams_) AddAction(EndStream{stream, moved});
  streams_.clear();
  sessions_.clear();
  for (InFlight& batch : std::exchange(in_flight_, {})) {
    for (Deferred& deferred : batch.then) {
      Fail(std::move(deferred), batch.end ? unknown : moved, Now());
    }
  }
  // Refuse all other waiting requests, such as reads.
  while (!requests_.empty()) Refuse(requests_.begin()->first, moved);
  while (!held_requests_.empty()) Refuse(*held_requests_.begin(), moved);
  std::erase_if(actions_, [](const Action& a) { return std::holds_alternative<Append>(a); });
  round_reads_.clear();
  next_reads_.clear();
  round_under_way_ = false;
  committed_ = GroupImage();
  speculative_ = GroupImage();
  next_deadline_ = MonotonicTime::Never();
}

absl::Status GroupCoordinator::CheckServing() const {
  switch (state_) {
    case State::kServing:
      return absl::OkStatus();
    case State::kLoading:
      return MakeError(v1::COORDINATOR_LOAD_IN_PROGRESS,
                       absl::StrCat("broker ", config_.self.value(),
                                    " is still loading the group; retry in a moment"));
    case State::kFailed:
      return load_failure_;
    case State::kResigned:
      break;
  }
  return MakeError(
      v1::NOT_COORDINATOR,
      absl::StrCat("broker ", config_.self.value(),
                   " does not coordinate this group any more; find the new coordinator"),
      hint_);
}

size_t GroupCoordinator::ClassicMemberCount(const std::string& group) const {
  return classic_ == nullptr ? 0 : classic_->MemberCount(group);
}

size_t GroupCoordinator::MemberCount(const std::string& group) const {
  const Group* stored = speculative_.Find(group);
  return ClassicMemberCount(group) + (stored == nullptr ? 0 : stored->members.size());
}

// --- Metadata ---

void GroupCoordinator::TopicsChanged(const std::vector<TopicChange>& changes,
                                     const std::vector<TopicId>& deleted, Now now) {
  std::set<std::string> changed;
  bool any_deleted = false;
  const auto note_deleted = [&](TopicId id) {
    if (!deleted_topics_.Contains(id)) deleted_topics_.Add(id);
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
  if (state_ != State::kServing || (changed.empty() && !any_deleted)) return;
  std::vector<std::string> groups;
  for (const auto& [name, group] : speculative_.groups()) groups.push_back(name);
  for (const std::string& group : groups) {
    if (Subscribes(*speculative_.Find(group), changed)) {
      RecordWriter writer(speculative_, now.wall);
      StartNewPartitionsAtZero(writer, group, topics_);
      // The reason names no topic, because a member may lack the permission to see it.
      Rebalance(writer, group, topics_, "the partitions of its topics have changed");
      Finish(writer, {}, now);
    }
    if (any_deleted) UpdateGroup(group, now);
  }
}

// --- Time ---

void GroupCoordinator::Tick(Now now) {
  if (state_ != State::kServing) return;
  next_deadline_ = MonotonicTime::Never();
  for (auto it = requests_.begin(); it != requests_.end();) {
    const auto [request, until] = *it++;
    if (until > now.mono) {
      ScheduleTick(until);
      continue;
    }
    Refuse(request, MakeError(v1::REQUEST_TIMED_OUT,
                              "the replicas of __consumer_offsets did not answer in time; the "
                              "change may still happen. Retry"));
  }
  EndSessions(now);
  if (classic_ != nullptr) classic_->Tick(now);
  if (next_group_update_ <= now.mono) UpdateAllGroups(now);
  if (next_expiry_check_ <= now.mono) ExpireGroups(now);
  ScheduleTick(next_group_update_);
  ScheduleTick(next_expiry_check_);
}

size_t GroupCoordinator::RemoveGroup(const std::string& group, std::vector<Deferred> then,
                                     Now now) {
  RecordWriter writer(speculative_, now.wall);
  std::vector<PartitionId> partitions;
  for (const auto& [id, offset] : speculative_.Find(group)->offsets) partitions.push_back(id);
  for (const PartitionId& id : partitions) writer.Put(OffsetTombstone(group, id));
  const Group* rest = speculative_.Find(group);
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
  for (const auto& [name, group] : speculative_.groups()) {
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
