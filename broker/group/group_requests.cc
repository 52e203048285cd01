#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/group/group_coordinator.h"
#include "broker/group/names.h"
#include "broker/group/pending_offsets.h"
#include "broker/group/rebalance.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::group {
namespace {

// A commit to a group without members moves Group::empty_since forward, so that the offsets are
// kept longer. This happens at most once in this interval.
constexpr int64_t kEmptySinceStepMs = 60'000;

const char* StateOf(const Group& group) {
  if (group.members.empty()) return "empty";
  return group.IsStable() ? "stable" : "reconciling";
}

// Sets the state and the types of a group without classic members in its description or listing.
template <class Summary>
void Summarize(const Group& group, Summary& out) {
  out.set_state(StateOf(group));
  if (group.classic) {
    out.set_type("classic");
    out.set_protocol_type(group.classic->protocol_type);
  } else if (group.epoch > GroupEpoch(0)) {
    out.set_type("consumer");
    out.set_protocol_type("consumer");
  }
}

}  // namespace

absl::Status GroupCoordinator::UnknownGroup(const std::string& name) {
  return MakeError(v1::GROUP_ID_NOT_FOUND,
                   absl::StrCat("there is no consumer group ", name,
                                "; 'conclave group list' shows all groups"));
}

// --- Commits ---

void GroupCoordinator::CommitOffsets(RequestId request, const v1::CommitOffsetsRequest& commit,
                                     Now now) {
  if (!AcceptRequest(request, now)) return;
  if (absl::Status may = AdmitCommit(commit, now); !may.ok()) return Refuse(request, may);
  if (!commit.has_transaction()) return StoreOffsets(request, commit, std::nullopt, now);
  v1::VerifyTransactionRequest verify;
  verify.set_transactional_id(commit.transaction().transactional_id());
  verify.set_producer_id(commit.transaction().producer_id());
  verify.set_producer_epoch(commit.transaction().producer_epoch());
  verify.add_groups(commit.group());
  verify.set_adds(!commit.transaction().is_added());
  unverified_[request].commit = commit;
  AddAction(VerifyTransaction{request, std::move(verify)});
}

void GroupCoordinator::TransactionVerified(
    RequestId request, const absl::StatusOr<v1::VerifyTransactionResponse>& result, Now now) {
  const auto entry = unverified_.extract(request);
  if (!IsWaiting(request)) return;
  if (!result.ok()) return Refuse(request, result.status());
  const auto& [commit, ended] = entry.mapped();
  if (ended.contains(result->transaction_number())) {
    return Refuse(request, MakeError(v1::COORDINATOR_NOT_AVAILABLE,
                                     "a transaction of the producer has ended while these offsets "
                                     "were waiting. Send them again"));
  }
  // The member may have lost its partitions meanwhile.
  if (absl::Status may = AdmitCommit(commit, now); !may.ok()) return Refuse(request, may);
  StoreOffsets(request, commit, result->transaction_number(), now);
}

void GroupCoordinator::EndTransaction(RequestId request, const v1::EndGroupTransactionRequest& end,
                                      Now now) {
  if (!AcceptRequest(request, now)) return;
  for (auto& [waiting, unverified] : unverified_) {
    if (unverified.commit.transaction().producer_id() == end.producer_id())
      unverified.ended.insert(end.transaction_number());
  }
  RecordWriter writer = NewWriter(now);
  EndPendingOffsets(writer, end.group(), ProducerId(end.producer_id()), end.transaction_number(),
                    end.commit());
  const Reply reply{request, absl::OkStatus(), v1::EndGroupTransactionResponse()};
  if (writer.empty()) return Defer(ConfirmedReply{reply}, now);
  RenewEmptyGroup(writer, end.group());
  Finish(writer, {reply}, now);
}

void GroupCoordinator::RenewEmptyGroup(RecordWriter& writer, const std::string& name) const {
  const Group* group = speculative().Find(name);
  if (writer.empty() || group == nullptr || MemberCount(name) > 0) return;
  const std::optional<WallTime> since = group->empty_since;
  if (!since || writer.wall().unix_millis() - since->unix_millis() >= kEmptySinceStepMs)
    writer.SetEmptySince(name, writer.wall());
}

void GroupCoordinator::StoreOffsets(RequestId request, const v1::CommitOffsetsRequest& commit,
                                    std::optional<int32_t> transaction_number, Now now) {
  RecordWriter writer = NewWriter(now);
  v1::CommitOffsetsResponse response;
  PartitionSet replaced;
  for (const v1::OffsetCommit& offset : commit.offsets()) {
    v1::OffsetCommitResult& result = *response.add_offsets();
    result.set_topic(offset.topic());
    result.set_topic_id(offset.topic_id());
    result.set_partition(offset.partition());
    PartitionId partition;
    std::string topic;
    if (absl::Status good = CheckOffset(commit, offset, partition, topic); !good.ok()) {
      *result.mutable_error() = ErrorFromStatus(good);
      continue;
    }
    result.set_topic(topic);
    result.set_topic_id(partition.topic.ToBytes());
    const StoredOffset stored{Offset(offset.offset()), LeaderEpoch(offset.leader_epoch()),
                              offset.metadata(), topic, now.wall};
    const Group* group = speculative().Find(commit.group());
    if (transaction_number) {
      AddPendingOffset(writer, commit.group(),
                       {partition, ProducerId(commit.transaction().producer_id())}, stored,
                       *transaction_number);
      continue;
    }
    if (group != nullptr && HasPendingOffset(*group, partition)) replaced.insert(partition);
    if (offset.offset() >= 0) {
      writer.Put(RecordOfOffset(commit.group(), partition, stored));
    } else if (group != nullptr && group->offsets.contains(partition)) {
      // Kafka's clients commit a negative offset in order to have none.
      writer.Put(OffsetTombstone(commit.group(), partition));
    }
  }
  if (!replaced.empty())
    DropPendingOffsets(writer, commit.group(),
                       [&](const PartitionId& id) { return replaced.contains(id); });
  RenewEmptyGroup(writer, commit.group());
  std::vector<Deferred> then;
  then.push_back(Reply{request, absl::OkStatus(), std::move(response)});
  Finish(writer, std::move(then), now);
}

absl::Status GroupCoordinator::AdmitCommit(const v1::CommitOffsetsRequest& commit, Now now) {
  RETURN_IF_ERROR(CheckGroupId(commit.group()));
  if (static_cast<size_t>(commit.offsets_size()) > config_.max_items_per_request) {
    return MakeError(
        v1::INVALID_REQUEST,
        absl::StrCat("a commit has at most ", config_.max_items_per_request, " offsets, not ",
                     commit.offsets_size(), "; send the rest in another request"));
  }
  const size_t members = MemberCount(commit.group());
  if (commit.kafka_rules()) {
    if (members == 0 && commit.member_epoch() < 0) return absl::OkStatus();
    const bool names_no_member =
        commit.member_id().empty() && commit.instance_id().empty() && commit.member_epoch() < 0;
    if (commit.has_transaction() && names_no_member) return absl::OkStatus();
    if (members == 0 && speculative().Find(commit.group()) == nullptr)
      return UnknownGroup(commit.group());
  } else if (commit.member_id().empty()) {
    if (commit.member_epoch() != -1) {
      return MakeError(v1::INVALID_REQUEST,
                       "a commit without a member id must have member epoch -1, and is allowed "
                       "only while the group has no members");
    }
    if (members == 0) return absl::OkStatus();
    return MakeError(
        v1::NON_EMPTY_GROUP,
        absl::StrCat("group ", commit.group(), " has members (", members,
                     "), and only they may commit offsets. Stop them, or commit as a member"));
  }
  if (ClassicMemberCount(commit.group()) > 0) return classic_->AdmitCommit(commit, now);
  const Member* member = speculative().FindMember(commit.group(), commit.member_id());
  if (member == nullptr) return UnknownMember({commit.group(), commit.member_id()});
  if (GroupEpoch(commit.member_epoch()) > member->epoch) {
    return MakeError(
        v1::FENCED_MEMBER_EPOCH,
        absl::StrCat("member ", commit.member_id(), " of group ", commit.group(), " is at epoch ",
                     member->epoch.value(), ", but the commit has epoch ", commit.member_epoch(),
                     ", which the member never received"));
  }
  return absl::OkStatus();
}

absl::Status GroupCoordinator::CheckOffset(const v1::CommitOffsetsRequest& commit,
                                           const v1::OffsetCommit& offset, PartitionId& partition,
                                           std::string& topic) const {
  ASSIGN_OR_RETURN(const auto located,
                   Locate(offset.topic(), offset.topic_id(), offset.partition()));
  partition = located;
  const TopicView::Named* named = topics_.Find(partition.topic);
  if (named == nullptr) {
    return MakeError(v1::UNKNOWN_TOPIC_ID,
                     absl::StrCat("there is no topic with id ", partition.topic.ToString(),
                                  ": it has been deleted, or this broker does not know it yet"));
  }
  topic = named->name;
  if (partition.index.value() >= named->partitions) {
    return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION,
                     absl::StrCat("topic ", topic, " has ", named->partitions,
                                  " partitions; it has no partition ", offset.partition()));
  }
  if ((offset.offset() < 0 && !commit.kafka_rules()) || offset.leader_epoch() < -1) {
    return MakeError(
        v1::INVALID_REQUEST,
        absl::StrCat("offset ", offset.offset(), " at leader epoch ", offset.leader_epoch(),
                     " is not a valid position in ", topic, "-", offset.partition()));
  }
  if (offset.metadata().size() > config_.max_offset_metadata_bytes) {
    return MakeError(
        v1::OFFSET_METADATA_TOO_LARGE,
        absl::StrCat("the metadata of an offset has at most ", config_.max_offset_metadata_bytes,
                     " bytes, not ", offset.metadata().size()));
  }
  if (!IsValidUtf8(offset.metadata())) {
    return MakeError(v1::INVALID_REQUEST, "the metadata of an offset must be valid UTF-8");
  }
  // The coordinator does not know who owns the partitions of a classic group.
  const Member* found = speculative().FindMember(commit.group(), commit.member_id());
  if (found == nullptr) return absl::OkStatus();
  const Member& member = *found;
  // Kafka's clients may commit any partition with their current epoch.
  if (member.description->polls && member.epoch == GroupEpoch(commit.member_epoch()))
    return absl::OkStatus();
  // Otherwise a member may commit only for partitions that it owns and already owned at the epoch
  // of its request.
  const auto held = member.held.find(partition);
  if (held != member.held.end() && held->second.since <= GroupEpoch(commit.member_epoch())) {
    return absl::OkStatus();
  }
  return MakeError(
      v1::STALE_MEMBER_EPOCH,
      absl::StrCat("member ", commit.member_id(), " of group ", commit.group(),
                   held == member.held.end() ? " does not own "
                                             : " has received in a later epoch partition ",
                   topic, "-", offset.partition(), ": the commit has epoch ", commit.member_epoch(),
                   ", but the member has epoch ", member.epoch.value(),
                   ". The committed offset was not changed"));
}

// Finds the partition by the topic id if it is given, otherwise by the name.
absl::StatusOr<PartitionId> GroupCoordinator::Locate(const std::string& topic,
                                                     const std::string& topic_id,
                                                     int32_t partition) const {
  if (partition < 0) {
    return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION,
                     absl::StrCat("there is no partition ", partition, " of topic ", topic));
  }
  if (!topic_id.empty()) {
    const auto id = TopicId::FromBytes(topic_id);
    if (id && !id->IsNone()) return PartitionId{*id, PartitionIndex(partition)};
    return MakeError(v1::INVALID_REQUEST,
                     absl::StrCat("the id given for topic ", topic, " does not have 16 bytes"));
  }
  const TopicInfo* found = topics_.Find(topic);
  if (found != nullptr) return PartitionId{found->id, PartitionIndex(partition)};
  return MakeError(
      v1::UNKNOWN_TOPIC_OR_PARTITION,
      absl::StrCat("topic ", topic, " does not exist, or this broker does not know it yet"));
}

// --- Deletion ---

void GroupCoordinator::DeleteGroup(RequestId request, const v1::DeleteGroupRequest& asked,
                                   Now now) {
  if (!AcceptRequest(request, now)) return;
  if (const size_t members = MemberCount(asked.group()); members > 0) {
    return Refuse(request, MakeError(v1::NON_EMPTY_GROUP,
                                     absl::StrCat("group ", asked.group(), " has members (",
                                                  members, "); stop them before you delete it")));
  }
  const Group* group = speculative().Find(asked.group());
  if (group == nullptr) return Refuse(request, UnknownGroup(asked.group()));
  v1::DeleteGroupResponse response;
  response.set_offsets(static_cast<int32_t>(group->offsets.size()));
  std::vector<Deferred> then;
  then.push_back(Reply{request, absl::OkStatus(), std::move(response)});
  RemoveGroup(asked.group(), std::move(then), now);
}

// --- Reads: answered from committed state; all except ListGroups() after a leadership check ---

void GroupCoordinator::FetchOffsets(RequestId request, const v1::FetchOffsetsRequest& fetch,
                                    Now now) {
  if (AcceptRequest(request, now)) StartRead({request, fetch});
}

void GroupCoordinator::DescribeGroups(RequestId request, const v1::DescribeGroupsRequest& describe,
                                      Now now) {
  if (AcceptRequest(request, now)) StartRead({request, describe});
}

absl::Status GroupCoordinator::CheckReader(const v1::FetchOffsetsRequest& fetch) const {
  RETURN_IF_ERROR(CheckGroupId(fetch.group()));
  const Group* group = committed().Find(fetch.group());
  if (fetch.member_id().empty() || group == nullptr || group->members.empty())
    return absl::OkStatus();
  const Member* member = committed().FindMember(fetch.group(), fetch.member_id());
  if (member == nullptr) return UnknownMember({fetch.group(), fetch.member_id()});
  if (GroupEpoch(fetch.member_epoch()) <= member->epoch) return absl::OkStatus();
  return MakeError(
      v1::STALE_MEMBER_EPOCH,
      absl::StrCat("member ", fetch.member_id(), " of group ", fetch.group(), " has epoch ",
                   member->epoch.value(), ", but the request has epoch ", fetch.member_epoch(),
                   ", which the member never received"));
}

Reply GroupCoordinator::ReplyTo(const Read& read) const {
  if (const auto* ready = std::get_if<Reply>(&read.what)) return *ready;
  Reply reply{read.request, absl::OkStatus(), {}};
  if (const auto* fetch = std::get_if<v1::FetchOffsetsRequest>(&read.what)) {
    reply.status = CheckReader(*fetch);
    if (!reply.status.ok()) return reply;
    v1::FetchOffsetsResponse response = OffsetsOf(*fetch);
    if (fetch->require_stable()) MarkUnstable(*fetch, response);
    reply.response = std::move(response);
    return reply;
  }
  v1::DescribeGroupsResponse response;
  for (const std::string& group : std::get<v1::DescribeGroupsRequest>(read.what).groups()) {
    *response.add_groups() = DescriptionOf(group);
  }
  reply.response = std::move(response);
  return reply;
}

v1::CommittedOffset GroupCoordinator::OffsetToProto(const PartitionId& partition,
                                                    const StoredOffset* offset) const {
  v1::CommittedOffset out;
  out.set_topic_id(partition.topic.ToBytes());
  out.set_partition(partition.index.value());
  const TopicView::Named* named = topics_.Find(partition.topic);
  if (named != nullptr) out.set_topic(named->name);
  out.set_leader_epoch(-1);
  if (offset == nullptr) return out;
  if (named == nullptr) out.set_topic(offset->topic);
  out.set_offset(offset->offset.value());
  out.set_leader_epoch(offset->leader_epoch.value());
  out.set_metadata(offset->metadata);
  return out;
}

v1::FetchOffsetsResponse GroupCoordinator::OffsetsOf(const v1::FetchOffsetsRequest& fetch) const {
  v1::FetchOffsetsResponse response;
  const Group* group = committed().Find(fetch.group());
  if (fetch.topics().empty()) {
    if (group == nullptr) return response;
    for (const auto& [partition, offset] : group->offsets) {
      *response.add_offsets() = OffsetToProto(partition, &offset);
    }
    return response;
  }
  PartitionSet answered;
  for (const v1::GroupTopicPartitions& topic : fetch.topics()) {
    for (const int32_t number : topic.partitions()) {
      const auto partition = Locate(topic.topic(), topic.topic_id(), number);
      if (!partition.ok()) {
        v1::CommittedOffset& out = *response.add_offsets();
        out.set_topic(topic.topic());
        out.set_topic_id(topic.topic_id());
        out.set_partition(number);
        *out.mutable_error() = ErrorFromStatus(partition.status());
        continue;
      }
      const StoredOffset* offset = nullptr;
      if (group != nullptr) {
        const auto found = group->offsets.find(*partition);
        if (found != group->offsets.end()) offset = &found->second;
      }
      v1::CommittedOffset& out = *response.add_offsets() = OffsetToProto(*partition, offset);
      // Otherwise a small request could cause a huge response. clear_metadata() would keep the
      // memory.
      if (!answered.insert(*partition).second) std::string().swap(*out.mutable_metadata());
    }
  }
  return response;
}

void GroupCoordinator::MarkUnstable(const v1::FetchOffsetsRequest& fetch,
                                    v1::FetchOffsetsResponse& response) const {
  const Group* group = committed().Find(fetch.group());
  if (group == nullptr || group->pending.empty()) return;
  PartitionSet only_pending;
  for (const auto& [key, pending] : group->pending) {
    if (fetch.topics().empty() && !group->offsets.contains(key.first) &&
        only_pending.insert(key.first).second)
      *response.add_offsets() = OffsetToProto(key.first, &pending.offset);
  }
  for (v1::CommittedOffset& offset : *response.mutable_offsets()) {
    const auto topic = TopicId::FromBytes(offset.topic_id());
    if (!topic || !HasPendingOffset(*group, {*topic, PartitionIndex(offset.partition())})) continue;
    offset.clear_offset();
    offset.clear_metadata();
    offset.set_leader_epoch(-1);
    *offset.mutable_error() = ErrorFromStatus(
        MakeError(v1::UNSTABLE_OFFSET_COMMIT,
                  "an open transaction may change this offset. Try again after its end; "
                  "'conclave transaction list' shows it"));
  }
}

void GroupCoordinator::DescribeMember(const Member& member, v1::MemberDescription& out) const {
  const MemberDescription& description = *member.description;
  out.set_instance_id(description.instance_id);
  out.set_client_id(description.client_id);
  out.set_client_host(description.client_host);
  out.set_rack_id(description.rack_id);
  for (const std::string& topic : description.topics) out.add_topics(topic);
  out.set_topic_pattern(description.topic_pattern);
  out.set_member_epoch(member.epoch.value());
  out.mutable_assignment()->Swap(ToProto(member.Assigned()).mutable_topics());
  out.mutable_revoking()->Swap(ToProto(member.Revoked()).mutable_topics());
  out.mutable_target()->Swap(ToProto(member.target).mutable_topics());
}

v1::GroupDescription GroupCoordinator::DescriptionOf(const std::string& name) const {
  v1::GroupDescription out;
  out.set_group(name);
  const Group* group = committed().Find(name);
  if (ClassicMemberCount(name) > 0) {
    classic_->Describe(name, out);
  } else if (group == nullptr) {
    *out.mutable_error() = ErrorFromStatus(UnknownGroup(name));
    return out;
  } else {
    Summarize(*group, out);
    out.set_epoch(group->classic ? group->classic->number : group->epoch.value());
    if (out.type() == "consumer") out.set_protocol(AssignorName(ChosenAssignor(*group)));
    for (const auto& [id, member] : group->members) {
      v1::MemberDescription& described = *out.add_members();
      described.set_member_id(id);
      DescribeMember(member, described);
    }
  }
  out.set_coordinator(config_.self.value());
  if (group == nullptr) return out;
  for (const auto& [partition, offset] : group->offsets) {
    *out.add_offsets() = OffsetToProto(partition, &offset);
  }
  return out;
}

void GroupCoordinator::ListGroups(RequestId request, const v1::ListGroupsRequest& list) {
  if (absl::Status serving = CheckServing(); !serving.ok()) {
    return AddAction(Reply{request, std::move(serving), {}});
  }
  // A new classic group has no records before its first generation.
  std::map<std::string, const Group*> groups;
  if (classic_ != nullptr) {
    for (const std::string& name : classic_->GroupsWithMembers()) groups[name] = nullptr;
  }
  for (const auto& [name, group] : committed().groups()) groups[name] = &group;
  v1::ListGroupsResponse response;
  for (const auto& [name, group] : groups) {
    v1::GroupListing& listing = *response.add_groups();
    listing.set_group(name);
    if (ClassicMemberCount(name) > 0) {
      classic_->List(name, listing);
    } else {
      Summarize(*group, listing);
      listing.set_members(static_cast<int32_t>(group->members.size()));
    }
    if (!list.with_offsets() || group == nullptr) continue;
    for (const auto& [partition, offset] : group->offsets) {
      v1::CommittedOffset& out = *listing.add_offsets();
      out = OffsetToProto(partition, &offset);
      out.clear_metadata();
    }
  }
  AddAction(Reply{request, absl::OkStatus(), std::move(response)});
}

}  // namespace conclave::group
