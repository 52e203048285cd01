#include "broker/group/records.h"

#include <cstdint>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/group/image.h"
#include "broker/group/record_encoding.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/feature/level_gate.h"
#include "conclave/internal/group_records.pb.h"

namespace conclave::group {
namespace {

std::string GroupKeyBytes(const std::string& group) {
  v1::GroupRecordKey key;
  key.mutable_group()->set_group(group);
  return key.SerializeAsString();
}
std::string GenerationKeyBytes(const std::string& group) {
  v1::GroupRecordKey key;
  key.mutable_classic()->set_group(group);
  return key.SerializeAsString();
}
std::string MemberKeyBytes(const std::string& group, const std::string& member) {
  return MemberKey(&v1::GroupRecordKey::mutable_member, group, member).SerializeAsString();
}
std::string TargetKeyBytes(const std::string& group, const std::string& member) {
  return MemberKey(&v1::GroupRecordKey::mutable_target, group, member).SerializeAsString();
}
std::string HoldingKeyBytes(const std::string& group, const std::string& member) {
  return MemberKey(&v1::GroupRecordKey::mutable_holding, group, member).SerializeAsString();
}
std::string OffsetKeyBytes(const std::string& group, const PartitionId& partition) {
  v1::GroupRecordKey key;
  *key.mutable_offset() = OffsetKey(group, partition);
  return key.SerializeAsString();
}
std::string PendingKeyBytes(const std::string& group, const PendingKey& pending) {
  v1::GroupRecordKey key;
  *key.mutable_pending()->mutable_offset() = OffsetKey(group, pending.first);
  key.mutable_pending()->set_producer_id(pending.second.value());
  return key.SerializeAsString();
}

void StoreOffset(const StoredOffset& offset, v1::GroupOffsetValue& out) {
  out.set_offset(offset.offset.value());
  if (offset.leader_epoch) out.set_leader_epoch(offset.leader_epoch->value());
  out.set_metadata(offset.metadata);
  out.set_topic(offset.topic);
  out.set_restore_epoch(offset.truncation_epoch.value());
  out.set_moved_from_link(offset.moved_from_link);
  out.set_committed_unix_ms(offset.committed_at.unix_millis());
  if (offset.unread_since) out.set_unread_since_unix_ms(offset.unread_since->unix_millis());
}

StoredOffset RestoreOffset(const v1::GroupOffsetValue& in) {
  StoredOffset offset{Offset(in.offset()), std::nullopt, in.metadata(), in.topic(),
                      WallTime::FromUnixMillis(in.committed_unix_ms())};
  if (in.has_leader_epoch()) offset.leader_epoch = LeaderEpoch(in.leader_epoch());
  offset.truncation_epoch = LeaderEpoch(in.restore_epoch());
  offset.moved_from_link = in.moved_from_link();
  if (in.has_unread_since_unix_ms())
    offset.unread_since = WallTime::FromUnixMillis(in.unread_since_unix_ms());
  return offset;
}

using StoredProtocols = google::protobuf::RepeatedPtrField<v1::ClassicMemberValue::Protocol>;

void StoreProtocols(const std::vector<MemberProtocol>& protocols, StoredProtocols& out) {
  for (const MemberProtocol& protocol : protocols) {
    v1::ClassicMemberValue::Protocol& stored = *out.Add();
    stored.set_name(protocol.name);
    stored.set_metadata(protocol.metadata);
  }
}

std::vector<MemberProtocol> RestoreProtocols(const StoredProtocols& in) {
  std::vector<MemberProtocol> protocols;
  for (const auto& stored : in) protocols.push_back({stored.name(), stored.metadata()});
  return protocols;
}

absl::StatusOr<RecordName> NameOfGroup(RecordKind kind, const v1::GroupKey& key) {
  if (key.group().empty()) return DamagedRecord("it has no group id");
  return RecordName{kind, key.group(), {}, {}};
}

absl::StatusOr<RecordName> NameOfMember(RecordKind kind, const v1::GroupMemberKey& key) {
  if (key.group().empty() || key.member_id().empty()) return DamagedRecord("it has no member id");
  return RecordName{kind, key.group(), key.member_id(), {}};
}

absl::StatusOr<RecordName> NameOfOffset(RecordKind kind, const v1::GroupOffsetKey& key,
                                        ProducerId producer = {}) {
  ASSIGN_OR_RETURN(const auto topic, ParseTopicId(key.topic_id()));
  if (key.group().empty() || key.partition() < 0)
    return DamagedRecord("an offset has no group id or no partition");
  return RecordName{kind, key.group(), {}, {topic, PartitionIndex(key.partition())}, producer};
}

}  // namespace

absl::Status ClassicJoin::CheckGeneration(int32_t sent) const {
  if (GroupEpoch(sent) == generation) return absl::OkStatus();
  return MakeError(v1::ILLEGAL_GENERATION, "the member is in generation ", generation.value(),
                   ", not ", sent, "; it must join again");
}

GroupRecord RecordOfGroup(const std::string& name, const Group& group) {
  v1::GroupRecordValue value;
  value.mutable_group()->set_epoch(group.epoch.value());
  value.mutable_group()->set_reason(group.reason);
  if (group.empty_since) {
    value.mutable_group()->set_empty_since_unix_ms(group.empty_since->unix_millis());
  }
  return MakeRecord(GroupKeyBytes(name), std::move(value));
}

GroupRecord RecordOfMember(const std::string& group, const std::string& member,
                           const MemberDescription& description) {
  v1::GroupRecordValue value;
  v1::GroupMemberValue& out = *value.mutable_member();
  out.set_instance_id(description.instance_id);
  out.set_client_id(description.client_id);
  for (const std::string& topic : description.topics) out.add_topics(topic);
  out.set_assignor(AssignorName(description.assignor));
  out.set_rebalance_timeout_ms(static_cast<int32_t>(description.rebalance_timeout.milliseconds()));
  out.set_session_timeout_ms(static_cast<int32_t>(description.session_timeout.milliseconds()));
  out.set_topic_pattern(description.topic_pattern);
  out.set_client_host(description.client_host);
  out.set_rack_id(description.rack_id);
  out.set_polls(description.polls);
  if (description.classic) {
    out.mutable_classic()->set_generation(description.classic->generation.value());
    StoreProtocols(description.classic->protocols, *out.mutable_classic()->mutable_protocols());
  }
  return MakeRecord(MemberKeyBytes(group, member), std::move(value));
}

GroupRecord RecordOfTarget(const std::string& group, const std::string& member,
                           const PartitionSet& target) {
  v1::GroupRecordValue value;
  *value.mutable_target() = TargetToProto(target);
  return MakeRecord(TargetKeyBytes(group, member), std::move(value));
}

GroupRecord RecordOfHolding(const std::string& group, const std::string& member,
                            const Member& holding) {
  v1::GroupRecordValue value;
  value.mutable_holding()->set_member_epoch(holding.epoch.value());
  v1::GroupHeldTopic* topic = nullptr;
  std::string id;
  for (const auto& [partition, held] : holding.held) {
    if (std::string bytes = partition.topic.ToBytes(); topic == nullptr || bytes != id) {
      topic = value.mutable_holding()->add_topics();
      topic->set_topic_id(bytes);
      id = std::move(bytes);
    }
    v1::GroupHeldPartition& out = *topic->add_partitions();
    out.set_partition(partition.index.value());
    out.set_since_epoch(held.since.value());
    out.set_revoked_epoch(held.revoked.value());
  }
  return MakeRecord(HoldingKeyBytes(group, member), std::move(value));
}

GroupRecord RecordOfOffset(const std::string& group, const PartitionId& partition,
                           const StoredOffset& offset) {
  v1::GroupRecordValue value;
  StoreOffset(offset, *value.mutable_offset());
  return MakeRecord(OffsetKeyBytes(group, partition), std::move(value));
}

GroupRecord RecordOfPending(const std::string& group, const PendingKey& key,
                            const PendingOffset& pending) {
  v1::GroupRecordValue value;
  StoreOffset(pending.offset, *value.mutable_pending()->mutable_offset());
  value.mutable_pending()->set_transaction_number(pending.transaction_number);
  value.mutable_pending()->set_order(pending.order);
  return MakeRecord(PendingKeyBytes(group, key), std::move(value));
}

GroupRecord RecordOfGeneration(const std::string& group, const ClassicGeneration& generation) {
  v1::GroupRecordValue value;
  v1::ClassicGenerationValue& out = *value.mutable_classic();
  out.set_generation(generation.number);
  out.set_protocol_type(generation.protocol_type);
  out.set_protocol(generation.protocol);
  out.set_leader(generation.leader);
  out.set_is_assigned(generation.is_assigned);
  for (const auto& [id, member] : generation.members) {
    v1::ClassicMemberValue& stored = *out.add_members();
    stored.set_member_id(id);
    stored.set_instance_id(member.instance_id);
    stored.set_client_id(member.client_id);
    stored.set_client_host(member.client_host);
    stored.set_session_timeout_ms(static_cast<int32_t>(member.session_timeout.milliseconds()));
    stored.set_rebalance_timeout_ms(static_cast<int32_t>(member.rebalance_timeout.milliseconds()));
    StoreProtocols(member.protocols, *stored.mutable_protocols());
    stored.set_assignment(member.assignment);
    if (member.own_generation) stored.set_own_generation(*member.own_generation);
  }
  return MakeRecord(GenerationKeyBytes(group), std::move(value));
}

GroupRecord GenerationTombstone(const std::string& group) {
  return {GenerationKeyBytes(group), std::nullopt};
}
GroupRecord GroupTombstone(const std::string& group) {
  return {GroupKeyBytes(group), std::nullopt};
}
GroupRecord MemberTombstone(const std::string& group, const std::string& member) {
  return {MemberKeyBytes(group, member), std::nullopt};
}
GroupRecord TargetTombstone(const std::string& group, const std::string& member) {
  return {TargetKeyBytes(group, member), std::nullopt};
}
GroupRecord HoldingTombstone(const std::string& group, const std::string& member) {
  return {HoldingKeyBytes(group, member), std::nullopt};
}
GroupRecord OffsetTombstone(const std::string& group, const PartitionId& partition) {
  return {OffsetKeyBytes(group, partition), std::nullopt};
}
GroupRecord PendingTombstone(const std::string& group, const PendingKey& key) {
  return {PendingKeyBytes(group, key), std::nullopt};
}

std::string OwnerInValue(std::string_view bytes) {
  v1::GroupRecordValue value;
  return value.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())) ? value.owner() : "";
}

absl::Status AdmitRecord(GroupRecord& record, FeatureLevel level,
                         const std::function<std::string(const std::string&)>& owner_of) {
  v1::GroupRecordKey key;
  v1::GroupRecordValue value;
  if (!key.ParseFromString(record.key) || (record.value && !value.ParseFromString(*record.value)))
    return MakeError(v1::INVALID_REQUEST, "a text in the state of the group is not valid UTF-8");
  if (owner_of && level >= kOwnerLevel &&
      (value.has_group() || value.has_classic() || value.has_share_group())) {
    ASSIGN_OR_RETURN(const RecordName name, ParseRecordKey(record.key));
    value.set_owner(owner_of(name.group));
    record.value = value.SerializeAsString();
  }
  if (record.value && level >= kTestLevel) {
    value.set_test_mark(true);
    record.value = value.SerializeAsString();
  }
  RETURN_IF_ERROR(CheckLevel(key, level));
  return CheckLevel(value, level);
}

absl::StatusOr<RecordName> ParseRecordKey(std::string_view bytes) {
  v1::GroupRecordKey key;
  if (!key.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return DamagedRecord("its key is invalid");
  }
  switch (key.key_case()) {
    case v1::GroupRecordKey::kGroup:
      return NameOfGroup(RecordKind::kGroup, key.group());
    case v1::GroupRecordKey::kClassic:
      return NameOfGroup(RecordKind::kGeneration, key.classic());
    case v1::GroupRecordKey::kMember:
      return NameOfMember(RecordKind::kMember, key.member());
    case v1::GroupRecordKey::kTarget:
      return NameOfMember(RecordKind::kTarget, key.target());
    case v1::GroupRecordKey::kHolding:
      return NameOfMember(RecordKind::kHolding, key.holding());
    case v1::GroupRecordKey::kOffset:
      return NameOfOffset(RecordKind::kOffset, key.offset());
    case v1::GroupRecordKey::kPending:
      return NameOfOffset(RecordKind::kPending, key.pending().offset(),
                          ProducerId(key.pending().producer_id()));
    case v1::GroupRecordKey::kShareGroup:
      return NameOfGroup(RecordKind::kShareGroup, key.share_group());
    case v1::GroupRecordKey::kShareMember:
      return NameOfMember(RecordKind::kShareMember, key.share_member());
    case v1::GroupRecordKey::kShareAssignment:
      return NameOfMember(RecordKind::kShareAssignment, key.share_assignment());
    case v1::GroupRecordKey::kShareProgress:
      return NameOfOffset(RecordKind::kShareProgress, key.share_progress());
    case v1::GroupRecordKey::kSharePage: {
      auto name = NameOfOffset(RecordKind::kSharePage, key.share_page().partition());
      if (name.ok()) name->slot = key.share_page().slot();
      return name;
    }
    case v1::GroupRecordKey::KEY_NOT_SET:
      break;
  }
  return WrittenByNewerVersion("an unknown kind of key");
}

absl::Status ParseGroupValue(std::string_view bytes, Group& group) {
  ASSIGN_OR_RETURN(const auto value, ParseValue(bytes, v1::GroupRecordValue::kGroup));
  const v1::GroupValue& in = value.group();
  group.epoch = GroupEpoch(in.epoch());
  group.reason = in.reason();
  group.empty_since.reset();
  if (in.has_empty_since_unix_ms()) {
    group.empty_since = WallTime::FromUnixMillis(in.empty_since_unix_ms());
  }
  return absl::OkStatus();
}

absl::Status ParseGenerationValue(std::string_view bytes, Group& group) {
  ASSIGN_OR_RETURN(const auto value, ParseValue(bytes, v1::GroupRecordValue::kClassic));
  const v1::ClassicGenerationValue& in = value.classic();
  ClassicGeneration generation{in.generation(), in.protocol_type(), in.protocol(),
                               in.leader(),     in.is_assigned(),   {}};
  for (const v1::ClassicMemberValue& stored : in.members()) {
    ClassicMember& member = generation.members[stored.member_id()];
    member.instance_id = stored.instance_id();
    member.client_id = stored.client_id();
    member.client_host = stored.client_host();
    member.session_timeout = Duration::Milliseconds(stored.session_timeout_ms());
    member.rebalance_timeout = Duration::Milliseconds(stored.rebalance_timeout_ms());
    member.protocols = RestoreProtocols(stored.protocols());
    member.assignment = stored.assignment();
    if (stored.has_own_generation()) member.own_generation = stored.own_generation();
  }
  group.classic = std::move(generation);
  return absl::OkStatus();
}

absl::Status ParseMemberValue(std::string_view bytes, Member& member) {
  ASSIGN_OR_RETURN(const auto value, ParseValue(bytes, v1::GroupRecordValue::kMember));
  const v1::GroupMemberValue& in = value.member();
  const auto assignor = ParseAssignor(in.assignor());
  if (!assignor) return WrittenByNewerVersion(absl::StrCat("the assignor ", in.assignor(), ","));
  if (in.has_classic() && in.classic().protocols().empty())
    return DamagedRecord("a classic member has no protocol");
  member.description = MemberDescription{
      .instance_id = in.instance_id(),
      .client_id = in.client_id(),
      .topics = {in.topics().begin(), in.topics().end()},
      .assignor = *assignor,
      .rebalance_timeout = Duration::Milliseconds(in.rebalance_timeout_ms()),
      .session_timeout = Duration::Milliseconds(in.session_timeout_ms()),
      .topic_pattern = in.topic_pattern(),
      .client_host = in.client_host(),
      .rack_id = in.rack_id(),
      .polls = in.polls(),
  };
  if (in.has_classic()) {
    member.description->classic = ClassicJoin{GroupEpoch(in.classic().generation()),
                                              RestoreProtocols(in.classic().protocols())};
  }
  return absl::OkStatus();
}

absl::Status ParseTargetValue(std::string_view bytes, Member& member) {
  ASSIGN_OR_RETURN(const auto value, ParseValue(bytes, v1::GroupRecordValue::kTarget));
  ASSIGN_OR_RETURN(auto target, TargetFromProto(value.target()));
  member.target = std::move(target);
  return absl::OkStatus();
}

absl::Status ParseHoldingValue(std::string_view bytes, Member& member) {
  ASSIGN_OR_RETURN(const auto value, ParseValue(bytes, v1::GroupRecordValue::kHolding));
  std::map<PartitionId, OwnedPartition> held;
  for (const v1::GroupHeldTopic& topic : value.holding().topics()) {
    ASSIGN_OR_RETURN(const auto id, ParseTopicId(topic.topic_id()));
    for (const v1::GroupHeldPartition& partition : topic.partitions()) {
      held[{id, PartitionIndex(partition.partition())}] = {GroupEpoch(partition.since_epoch()),
                                                           GroupEpoch(partition.revoked_epoch())};
    }
  }
  member.epoch = GroupEpoch(value.holding().member_epoch());
  member.held = std::move(held);
  return absl::OkStatus();
}

absl::StatusOr<StoredOffset> ParseOffsetValue(std::string_view bytes) {
  ASSIGN_OR_RETURN(const auto value, ParseValue(bytes, v1::GroupRecordValue::kOffset));
  return RestoreOffset(value.offset());
}

absl::StatusOr<PendingOffset> ParsePendingValue(std::string_view bytes) {
  ASSIGN_OR_RETURN(const auto value, ParseValue(bytes, v1::GroupRecordValue::kPending));
  const v1::PendingOffsetValue& in = value.pending();
  return PendingOffset{RestoreOffset(in.offset()), in.transaction_number(), in.order()};
}

}  // namespace conclave::group
