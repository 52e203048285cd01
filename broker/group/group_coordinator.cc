#include "broker/group/group_coordinator.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <variant>

#include "absl/strings/str_cat.h"
#include "broker/coordinator/coordinator_errors.h"
#include "broker/group/actions.h"
#include "broker/group/coordinator_config.h"
#include "broker/group/group_record_writer.h"
#include "broker/group/image.h"
#include "broker/group/types.h"
#include "common/base/types/uuid.h"
#include "common/data/feature/release.h"

namespace conclave::group {
namespace {

constexpr Duration kUpdateRetryDelay = Duration::Seconds(1);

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
  GroupRecordWriter writer(groups, now.wall);
  // If the log has records, an earlier coordinator has stored the lost groups.
  if (const auto lost = std::exchange(lost_groups_, {}); epoch_start == Offset(0))
    PutLostGroups(lost, writer);
  first_records_ = writer.TakeRecords();
  stale_offsets_.LowerBeforeLoad(groups);
  CoordinatorRuntime::Load(std::move(groups), epoch_start, now);
}

void GroupCoordinator::OnActivated(Now now) {
  sessions_.Activate(now);
  share_members_.SyncSessions(now);
  if (members_.classic() != nullptr) members_.classic()->Activate(now);
  topic_changes_.UpdateAllGroups(now);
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
  if (!AcceptRequest(request, now)) return;
  cleaner_.NoteReaders(fetch.group(), now);
  StartRead({request, fetch});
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
                                  const GroupQueryHandler::Filter& is_listed) {
  if (absl::Status serving = CheckServing(); !serving.ok()) {
    return AddAction(Reply{request, std::move(serving), {}});
  }
  AddAction(Reply{request, absl::OkStatus(), reader_.ListGroups(list, is_listed)});
}

// --- The log ---

std::optional<AppendTicket> GroupCoordinator::Finish(GroupRecordWriter& writer,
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
  if (!first_records_.empty() && !first_ticket_) first_ticket_ = Commit(first_records_, {}, now);
  return Commit(writer.TakeRecords(), std::move(then), now);
}

std::optional<AppendTicket> GroupCoordinator::Write(GroupRecordWriter& writer,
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
  if (ticket == first_ticket_) first_records_ = {};
  if (members_.classic() != nullptr) members_.classic()->Committed(ticket, now);
}

void GroupCoordinator::OnUndone(AppendTicket ticket, std::vector<Deferred> undone,
                                const absl::Status& why, Now now) {
  if (ticket <= first_ticket_) first_ticket_.reset();
  sessions_.Sync(now, why);
  share_members_.SyncSessions(now);
  for (Deferred& deferred : undone) Fail(std::move(deferred), why, now);
  if (members_.classic() != nullptr) members_.classic()->AppendFailed(ticket, why, now);
  next_group_update_ = now.mono + kUpdateRetryDelay;
  ScheduleTick(next_group_update_);
}

// --- Time ---

void GroupCoordinator::OnTick(Now now) {
  for (const auto& [group, reasons] : sessions_.FindExpired(now))
    RemoveMembers(group, reasons, now);
  if (members_.classic() != nullptr) members_.classic()->Tick(now);
  share_members_.Tick(now);
  if (next_group_update_ <= now.mono) {
    next_group_update_ = MonotonicTime::Never();
    topic_changes_.UpdateAllGroups(now);
  }
  if (cleaner_.next_expiry_check() <= now.mono) cleaner_.ExpireGroups(now);
  ScheduleTick(next_group_update_);
  ScheduleTick(cleaner_.next_expiry_check());
}

}  // namespace conclave::group
