#include "broker/group/share/share_records.h"

#include <algorithm>
#include <utility>

#include "broker/group/record_encoding.h"
#include "broker/group/share/share_partition_state.h"
#include "broker/share/progress_protos.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "conclave/internal/group_records.pb.h"

namespace conclave::group {
namespace {

using RecordValue = v1::GroupRecordValue;

absl::Status ApplyShareHeader(std::optional<std::string_view> bytes, ShareGroup& group) {
  ASSIGN_OR_RETURN(const auto value,
                   bytes ? ParseValue(*bytes, RecordValue::kShareGroup) : RecordValue());
  group.epoch = GroupEpoch(value.share_group().epoch());
  group.changed_at = WallTime::FromUnixMillis(value.share_group().changed_unix_ms());
  return absl::OkStatus();
}

absl::Status ApplyShareSubscription(std::optional<std::string_view> bytes, ShareMember& member) {
  if (!bytes) {
    member.subscription.reset();
    return absl::OkStatus();
  }
  ASSIGN_OR_RETURN(const auto value, ParseValue(*bytes, RecordValue::kShareMember));
  const v1::ShareMemberValue& in = value.share_member();
  member.subscription = ShareSubscription{{in.topics().begin(), in.topics().end()},
                                          in.client_id(),
                                          in.client_host(),
                                          in.rack_id(),
                                          in.reads_all_partitions()};
  return absl::OkStatus();
}

absl::Status ApplyShareAssignment(std::optional<std::string_view> bytes, ShareMember& member) {
  ASSIGN_OR_RETURN(const auto value,
                   bytes ? ParseValue(*bytes, RecordValue::kShareAssignment) : RecordValue());
  ASSIGN_OR_RETURN(auto partitions, TargetFromProto(value.share_assignment().partitions()));
  member.assignment = std::move(partitions);
  member.epoch = GroupEpoch(value.share_assignment().member_epoch());
  return absl::OkStatus();
}

absl::Status ApplyProgressHead(std::optional<std::string_view> bytes, SharePartitionState& stored) {
  if (!bytes) {
    stored.SetHead({}, std::nullopt);
    return absl::OkStatus();
  }
  ASSIGN_OR_RETURN(const auto value, ParseValue(*bytes, RecordValue::kShareProgress));
  const v1::ShareProgressValue& in = value.share_progress();
  share::Progress head = share::FromProto(in.progress());
  if (!HasPossibleNumbers(head))
    return DamagedRecord("the progress of a share group is impossible");
  stored.SetHead(std::move(head),
                 ProgressOrigin{in.initial_partitions(), LeaderEpoch(in.restore_epoch()),
                                in.moved_from_link()});
  return absl::OkStatus();
}

absl::Status ApplyProgressPage(int32_t slot, std::optional<std::string_view> bytes,
                               SharePartitionState& stored) {
  if (!bytes) {
    stored.ClearSlot(slot);
    return absl::OkStatus();
  }
  ASSIGN_OR_RETURN(const auto value, ParseValue(*bytes, RecordValue::kSharePage));
  auto ranges = share::FromProto(value.share_page());
  if (ranges.empty() || ranges.front().offsets.empty())
    return DamagedRecord("a page of a share group is empty");
  stored.SetPage(slot, value.share_page().number(), std::move(ranges));
  return absl::OkStatus();
}

}  // namespace

GroupRecord RecordOfShareGroup(const std::string& group, GroupEpoch epoch, WallTime changed_at) {
  RecordValue value;
  value.mutable_share_group()->set_epoch(epoch.value());
  value.mutable_share_group()->set_changed_unix_ms(changed_at.unix_millis());
  return MakeRecord(ShareGroupTombstone(group).key, std::move(value));
}

GroupRecord RecordOfShareMember(const std::string& group, const std::string& member,
                                const ShareSubscription& subscription) {
  RecordValue value;
  v1::ShareMemberValue& out = *value.mutable_share_member();
  for (const std::string& topic : subscription.topics) out.add_topics(topic);
  out.set_client_id(subscription.client_id);
  out.set_client_host(subscription.client_host);
  out.set_rack_id(subscription.rack_id);
  out.set_reads_all_partitions(subscription.reads_all_partitions);
  return MakeRecord(ShareMemberTombstone(group, member).key, std::move(value));
}

GroupRecord RecordOfShareAssignment(const std::string& group, const std::string& member,
                                    GroupEpoch epoch, const PartitionSet& assignment) {
  RecordValue value;
  value.mutable_share_assignment()->set_member_epoch(epoch.value());
  *value.mutable_share_assignment()->mutable_partitions() = TargetToProto(assignment);
  return MakeRecord(ShareAssignmentTombstone(group, member).key, std::move(value));
}

GroupRecord RecordOfShareProgress(const std::string& group, const PartitionId& id,
                                  const share::Progress& head, const ProgressOrigin& origin) {
  RecordValue value;
  v1::ShareProgressValue& out = *value.mutable_share_progress();
  *out.mutable_progress() = share::ToProto(head);
  out.set_initial_partitions(origin.initial_partitions);
  out.set_restore_epoch(origin.truncation_epoch.value());
  out.set_moved_from_link(origin.moved_from_link);
  return MakeRecord(ShareProgressTombstone(group, id).key, std::move(value));
}

GroupRecord RecordOfSharePage(const std::string& group, const PartitionId& id, int32_t slot,
                              int64_t page, const std::vector<share::StoredRange>& ranges) {
  v1::GroupRecordKey key;
  *key.mutable_share_page()->mutable_partition() = OffsetKey(group, id);
  key.mutable_share_page()->set_slot(slot);
  if (ranges.empty()) return {key.SerializeAsString(), std::nullopt};
  RecordValue value;
  *value.mutable_share_page() = share::ToProto(page, ranges);
  return MakeRecord(key.SerializeAsString(), std::move(value));
}

GroupRecord ShareGroupTombstone(const std::string& group) {
  v1::GroupRecordKey key;
  key.mutable_share_group()->set_group(group);
  return {key.SerializeAsString(), std::nullopt};
}

GroupRecord ShareMemberTombstone(const std::string& group, const std::string& member) {
  return {MemberKey(&v1::GroupRecordKey::mutable_share_member, group, member).SerializeAsString(),
          std::nullopt};
}

GroupRecord ShareAssignmentTombstone(const std::string& group, const std::string& member) {
  return {
      MemberKey(&v1::GroupRecordKey::mutable_share_assignment, group, member).SerializeAsString(),
      std::nullopt};
}

GroupRecord ShareProgressTombstone(const std::string& group, const PartitionId& id) {
  v1::GroupRecordKey key;
  *key.mutable_share_progress() = OffsetKey(group, id);
  return {key.SerializeAsString(), std::nullopt};
}

bool HasPossibleNumbers(const share::Progress& progress) {
  const share::Totals& totals = progress.totals;
  const auto [least, most] =
      std::ranges::minmax({progress.end.offset.value(), totals.accepted, totals.dead_letters,
                           totals.discarded, totals.deleted});
  return least >= 0 && most <= kMaxCommittedOffset;
}

absl::Status ApplyShareRecord(const RecordName& name, std::optional<std::string_view> value,
                              ShareGroup& group) {
  if (name.kind == RecordKind::kShareGroup) return ApplyShareHeader(value, group);
  if (name.kind == RecordKind::kShareMember || name.kind == RecordKind::kShareAssignment) {
    ShareMember& member = group.members[name.member];
    absl::Status applied = name.kind == RecordKind::kShareMember
                               ? ApplyShareSubscription(value, member)
                               : ApplyShareAssignment(value, member);
    if (member == ShareMember()) group.members.erase(name.member);
    return applied;
  }
  SharePartitionState& stored = group.partitions[name.partition];
  group.ranges -= stored.ranges();
  absl::Status applied = name.kind == RecordKind::kShareProgress
                             ? ApplyProgressHead(value, stored)
                             : ApplyProgressPage(name.slot, value, stored);
  group.ranges += stored.ranges();
  if (stored.empty()) group.partitions.erase(name.partition);
  return applied;
}

}  // namespace conclave::group
