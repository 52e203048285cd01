#include "broker/group/offset_commit_handler.h"

#include <cstddef>
#include <utility>
#include <vector>

#include "broker/group/assignor.h"
#include "broker/group/names.h"
#include "broker/group/partition_protos.h"
#include "broker/group/pending_offsets.h"
#include "broker/group/records.h"
#include "broker/group/runtime_types.h"
#include "broker/group/share/share_checks.h"
#include "broker/group/topic_view.h"
#include "broker/group/truncations.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"

namespace conclave::group {
namespace {

// A commit to a group without members moves Group::empty_since forward, so that the offsets are
// kept longer. This happens at most once in this interval.
constexpr int64_t kEmptySinceStepMs = 60'000;

}  // namespace

void OffsetCommitHandler::CommitOffsets(RequestId request, const v1::CommitOffsetsRequest& commit,
                                        Now now) {
  if (!runtime_.AcceptRequest(request, now)) return;
  if (absl::Status may = AdmitCommit(commit, now); !may.ok()) return runtime_.Refuse(request, may);
  if (!commit.has_transaction()) return StoreOffsets(request, commit, std::nullopt, now);
  v1::VerifyTransactionRequest verify;
  verify.set_transactional_id(commit.transaction().transactional_id());
  verify.set_producer_id(commit.transaction().producer_id());
  verify.set_producer_epoch(commit.transaction().producer_epoch());
  verify.add_groups(commit.group());
  verify.set_adds(!commit.transaction().is_added());
  unverified_[request].commit = commit;
  runtime_.AddAction(VerifyTransaction{request, std::move(verify)});
}

void OffsetCommitHandler::TransactionVerified(
    RequestId request, const absl::StatusOr<v1::VerifyTransactionResponse>& result, Now now) {
  const auto entry = unverified_.extract(request);
  if (!runtime_.IsWaiting(request)) return;
  if (!result.ok()) return runtime_.Refuse(request, result.status());
  const auto& [commit, ended] = entry.mapped();
  if (ended.contains(result->transaction_number())) {
    return runtime_.Refuse(request,
                           MakeError(v1::COORDINATOR_NOT_AVAILABLE,
                                     "a transaction of the producer has ended while these offsets "
                                     "were waiting. Send them again"));
  }
  // The member may have lost its partitions meanwhile.
  if (absl::Status may = AdmitCommit(commit, now); !may.ok()) return runtime_.Refuse(request, may);
  StoreOffsets(request, commit, result->transaction_number(), now);
}

void OffsetCommitHandler::EndTransaction(RequestId request,
                                         const v1::EndGroupTransactionRequest& end, Now now) {
  if (!runtime_.AcceptRequest(request, now)) return;
  for (auto& [waiting, unverified] : unverified_) {
    if (unverified.commit.transaction().producer_id() == end.producer_id())
      unverified.ended.insert(end.transaction_number());
  }
  GroupRecordWriter writer = runtime_.NewWriter(now);
  EndPendingOffsets(writer, end.group(), ProducerId(end.producer_id()), end.transaction_number(),
                    end.commit());
  const Reply reply{request, absl::OkStatus(), v1::EndGroupTransactionResponse()};
  RenewEmptyGroup(writer, end.group());
  runtime_.Finish(writer, {writer.empty() ? Deferred(ConfirmedReply{reply}) : Deferred(reply)},
                  now);
}

void OffsetCommitHandler::RenewEmptyGroup(GroupRecordWriter& writer,
                                          const std::string& name) const {
  const Group* group = runtime_.speculative().Find(name);
  if (writer.empty() || group == nullptr || members_.Count(name) > 0) return;
  const std::optional<WallTime> since = group->empty_since;
  if (!since || writer.wall().unix_millis() - since->unix_millis() >= kEmptySinceStepMs)
    writer.SetEmptySince(name, writer.wall());
}

void OffsetCommitHandler::RenewUnreadOffsets(const std::string& name, Now now) {
  const Group* group = runtime_.speculative().Find(name);
  if (group == nullptr || members_.Count(name) > 0) return;
  std::vector<GroupRecord> records;
  for (const auto& [partition, offset] : group->offsets) {
    if (!offset.unread_since) continue;
    StoredOffset renewed = offset;
    renewed.unread_since.reset();
    records.push_back(RecordOfOffset(name, partition, renewed));
  }
  if (records.empty()) return;
  GroupRecordWriter writer = runtime_.NewWriter(now);
  for (GroupRecord& record : records) writer.Put(std::move(record));
  runtime_.Finish(writer, {}, now);
}

void OffsetCommitHandler::StoreOffsets(RequestId request, const v1::CommitOffsetsRequest& commit,
                                       std::optional<int32_t> transaction_number, Now now) {
  RenewUnreadOffsets(commit.group(), now);
  GroupRecordWriter writer = runtime_.NewWriter(now);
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
    StoredOffset stored{Offset(PositionOf(offset)), LeaderEpochOf(offset), offset.metadata(), topic,
                        now.wall};
    if (commit.kafka_rules())
      stored.leader_epoch = ConfirmedEpoch(runtime_.topics(), partition, LeaderEpochOf(offset));
    stored.truncation_epoch = EpochOfLastTruncation(runtime_.topics(), partition);
    stored.moved_from_link = runtime_.topics().links().CopyingLinkOf(partition.topic);
    const Group* group = runtime_.speculative().Find(commit.group());
    if (offset.has_start_offset()) {
      if (group == nullptr || !group->offsets.contains(partition))
        writer.Put(RecordOfOffset(commit.group(), partition, stored));
      continue;
    }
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
  runtime_.Finish(writer, std::move(then), now);
}

absl::Status OffsetCommitHandler::AdmitCommit(const v1::CommitOffsetsRequest& commit, Now now) {
  RETURN_IF_ERROR(CheckGroupId(commit.group()));
  RETURN_IF_ERROR(CheckIsNoShareGroup(runtime_, commit.group(), v1::GROUP_ID_NOT_FOUND));
  if (static_cast<size_t>(commit.offsets_size()) > runtime_.config().max_items_per_request) {
    return MakeError(v1::INVALID_REQUEST, "a commit has at most ",
                     runtime_.config().max_items_per_request, " offsets, not ",
                     commit.offsets_size(), "; send the rest in another request");
  }
  const size_t members = members_.Count(commit.group());
  if (commit.kafka_rules()) {
    if (members == 0 && commit.member_epoch() < 0) return absl::OkStatus();
    const bool names_no_member =
        commit.member_id().empty() && commit.instance_id().empty() && commit.member_epoch() < 0;
    if (commit.has_transaction() && names_no_member) return absl::OkStatus();
    if (members == 0 && runtime_.speculative().Find(commit.group()) == nullptr)
      return UnknownGroup(commit.group());
  } else if (commit.member_id().empty()) {
    if (commit.member_epoch() != -1) {
      return MakeError(v1::INVALID_REQUEST,
                       "a commit without a member id must have member epoch -1, and is allowed "
                       "only while the group has no members");
    }
    if (members == 0) return absl::OkStatus();
    return MakeError(v1::NON_EMPTY_GROUP, "group ", commit.group(), " has members (", members,
                     "), and only they may commit offsets. Stop them, or commit as a member");
  }
  if (members_.AreClassic(commit.group())) return members_.classic()->AdmitCommit(commit, now);
  const Member* member = runtime_.speculative().FindMember(commit.group(), commit.member_id());
  if (member == nullptr) return sessions_.UnknownMember({commit.group(), commit.member_id()});
  if (member->IsClassic())
    return member->description->classic->CheckGeneration(commit.member_epoch());
  if (GroupEpoch(commit.member_epoch()) > member->epoch) {
    return MakeError(v1::FENCED_MEMBER_EPOCH, "member ", commit.member_id(), " of group ",
                     commit.group(), " is at epoch ", member->epoch.value(),
                     ", but the commit has epoch ", commit.member_epoch(),
                     ", which the member never received");
  }
  return absl::OkStatus();
}

absl::Status OffsetCommitHandler::CheckOffset(const v1::CommitOffsetsRequest& commit,
                                              const v1::OffsetCommit& offset,
                                              PartitionId& partition, std::string& topic) const {
  ASSIGN_OR_RETURN(const auto located, LocatePartition(runtime_.topics(), offset.topic(),
                                                       offset.topic_id(), offset.partition()));
  partition = located;
  const TopicView::Named* named = runtime_.topics().Find(partition.topic);
  if (named == nullptr) {
    return MakeError(v1::UNKNOWN_TOPIC_ID, "there is no topic with id ", partition.topic.ToString(),
                     ": it has been deleted, or this broker does not know it yet");
  }
  topic = named->name;
  if (partition.index.value() >= named->partitions) {
    return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "topic ", topic, " has ", named->partitions,
                     " partitions; it has no partition ", offset.partition());
  }
  if (offset.has_start_offset() && (commit.has_transaction() || commit.kafka_rules()))
    return MakeError(v1::INVALID_REQUEST, "start_offset cannot have a transaction or kafka_rules");
  if ((PositionOf(offset) < 0 && !commit.kafka_rules()) || offset.leader_epoch() < -1) {
    return MakeError(v1::INVALID_REQUEST, "offset ", PositionOf(offset), " at leader epoch ",
                     offset.leader_epoch(), " is not a valid position in ", topic, "-",
                     offset.partition());
  }
  if (offset.metadata().size() > runtime_.config().max_offset_metadata_bytes) {
    return MakeError(v1::OFFSET_METADATA_TOO_LARGE, "the metadata of an offset has at most ",
                     runtime_.config().max_offset_metadata_bytes, " bytes, not ",
                     offset.metadata().size());
  }
  if (!IsValidUtf8(offset.metadata())) {
    return MakeError(v1::INVALID_REQUEST, "the metadata of an offset must be valid UTF-8");
  }
  return CheckOwner(commit, partition, topic);
}

absl::Status OffsetCommitHandler::CheckOwner(const v1::CommitOffsetsRequest& commit,
                                             const PartitionId& partition,
                                             const std::string& topic) const {
  // A classic member may commit any partition with its last generation.
  const Member* found = runtime_.speculative().FindMember(commit.group(), commit.member_id());
  if (found == nullptr || found->IsClassic()) return absl::OkStatus();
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
      v1::STALE_MEMBER_EPOCH, "member ", commit.member_id(), " of group ", commit.group(),
      held == member.held.end() ? " does not own " : " has received in a later epoch partition ",
      topic, "-", partition.index.value(), ": the commit has epoch ", commit.member_epoch(),
      ", but the member has epoch ", member.epoch.value(),
      ". The committed offset was not changed");
}

}  // namespace conclave::group
