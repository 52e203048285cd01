#include "broker/group/image.h"

#include <glog/logging.h>

#include <iterator>
#include <utility>

#include "broker/group/share/share_records.h"
#include "common/base/error/status_macros.h"

namespace conclave::group {
namespace {

void RemoveIncompleteParts(ShareGroup& group) {
  std::erase_if(group.members, [](const auto& entry) { return !entry.second.subscription; });
  std::erase_if(group.partitions, [](const auto& entry) { return !entry.second.has_head(); });
  group.ranges = 0;
  for (const auto& [id, stored] : group.partitions) group.ranges += stored.ranges();
}

}  // namespace

PartitionSet Member::Assigned() const {
  PartitionSet assigned;
  for (const auto& [partition, holding] : held) {
    if (!holding.IsRevoked()) assigned.insert(assigned.end(), partition);
  }
  return assigned;
}

PartitionSet Member::Revoked() const {
  PartitionSet revoked;
  for (const auto& [partition, holding] : held) {
    if (holding.IsRevoked()) revoked.insert(revoked.end(), partition);
  }
  return revoked;
}

bool Member::MustRejoin() const {
  return IsClassic() && (epoch > description->classic->generation || !Revoked().empty());
}

const std::string* Group::FindInstance(const std::string& instance_id) const {
  if (instance_id.empty()) return nullptr;
  for (const auto& [id, member] : members) {
    if (member.description->instance_id == instance_id) return &id;
  }
  return nullptr;
}

bool Group::IsStable() const {
  for (const auto& [id, member] : members) {
    if (member.held.size() != member.target.size() || member.MustRejoin()) return false;
    for (const auto& [partition, holding] : member.held) {
      if (holding.IsRevoked() || !member.target.contains(partition)) return false;
    }
  }
  return true;
}

absl::Status GroupImage::ApplyOffset(const RecordName& name,
                                     std::optional<std::string_view> value) {
  const PendingKey key(name.partition, name.producer);
  if (name.kind == RecordKind::kOffset && value) {
    ASSIGN_OR_RETURN(auto offset, ParseOffsetValue(*value));
    groups_[name.group].offsets[name.partition] = std::move(offset);
  } else if (name.kind == RecordKind::kOffset) {
    groups_[name.group].offsets.erase(name.partition);
  } else if (value) {
    ASSIGN_OR_RETURN(auto pending, ParsePendingValue(*value));
    groups_[name.group].pending[key] = std::move(pending);
  } else {
    groups_[name.group].pending.erase(key);
  }
  RemoveIfEmpty(name.group);
  return absl::OkStatus();
}

absl::Status GroupImage::ApplyToShareGroup(const RecordName& name,
                                           std::optional<std::string_view> value) {
  std::optional<ShareGroup>& group = groups_[name.group].share;
  if (!group) group.emplace();
  absl::Status applied = ApplyShareRecord(name, value, *group);
  if (*group == ShareGroup()) {
    group.reset();
    RemoveIfEmpty(name.group);
  }
  return applied;
}

absl::Status GroupImage::Apply(std::string_view key, std::optional<std::string_view> value) {
  ASSIGN_OR_RETURN(const auto name, ParseRecordKey(key));
  RETURN_IF_ERROR(ApplyValue(name, value));
  if (value && name.IsOfWholeGroup() && groups_.contains(name.group)) {
    if (std::string owner = OwnerInValue(*value); !owner.empty())
      owners_[name.group] = std::move(owner);
  }
  return absl::OkStatus();
}

std::string GroupImage::OwnerOf(const std::string& group) const {
  const auto found = owners_.find(group);
  return found == owners_.end() ? "" : found->second;
}

absl::Status GroupImage::ApplyValue(const RecordName& name, std::optional<std::string_view> value) {
  if (name.IsOfShareGroup()) return ApplyToShareGroup(name, value);
  if (name.kind == RecordKind::kOffset || name.kind == RecordKind::kPending)
    return ApplyOffset(name, value);
  absl::Status parsed;
  Group& group = groups_[name.group];
  if (name.kind == RecordKind::kGroup) {
    if (value) {
      parsed = ParseGroupValue(*value, group);
    } else {
      group.epoch = GroupEpoch(0);
      group.reason.clear();
      group.empty_since.reset();
    }
    RemoveIfEmpty(name.group);
    return parsed;
  }
  if (name.kind == RecordKind::kGeneration) {
    if (value) {
      parsed = ParseGenerationValue(*value, group);
    } else {
      group.classic.reset();
    }
    RemoveIfEmpty(name.group);
    return parsed;
  }
  Member& member = group.members[name.member];
  switch (name.kind) {
    case RecordKind::kMember:
      if (value) {
        parsed = ParseMemberValue(*value, member);
      } else {
        member.description.reset();
      }
      break;
    case RecordKind::kTarget:
      if (value) {
        parsed = ParseTargetValue(*value, member);
      } else {
        member.target.clear();
      }
      break;
    default:
      if (value) {
        parsed = ParseHoldingValue(*value, member);
      } else {
        member.epoch = GroupEpoch(0);
        member.held.clear();
      }
      break;
  }
  if (member == Member()) group.members.erase(name.member);
  RemoveIfEmpty(name.group);
  return parsed;
}

void GroupImage::Apply(const GroupRecord& record) {
  std::optional<std::string_view> value;
  if (record.value) value = *record.value;
  const absl::Status applied = Apply(record.key, value);
  CHECK(applied.ok()) << "this broker has created an invalid record: " << applied;
}

void GroupImage::RemoveIncomplete() {
  for (auto group = groups_.begin(); group != groups_.end();) {
    auto& members = group->second.members;
    for (auto member = members.begin(); member != members.end();) {
      member = member->second.description ? std::next(member) : members.erase(member);
    }
    std::optional<ShareGroup>& share = group->second.share;
    if (share) RemoveIncompleteParts(*share);
    if (share == ShareGroup()) share.reset();
    group = group->second == Group() ? groups_.erase(group) : std::next(group);
  }
}

const Group* GroupImage::Find(const std::string& group) const {
  const auto found = groups_.find(group);
  return found == groups_.end() ? nullptr : &found->second;
}

const Member* GroupImage::FindMember(const std::string& group, const std::string& member) const {
  const Group* found = Find(group);
  if (found == nullptr) return nullptr;
  const auto it = found->members.find(member);
  return it == found->members.end() ? nullptr : &it->second;
}

const ShareGroup* GroupImage::FindShareGroup(const std::string& group) const {
  const Group* found = Find(group);
  return found == nullptr || !found->share ? nullptr : &*found->share;
}

const SharePartitionState* GroupImage::FindProgress(const std::string& group,
                                                    const PartitionId& id) const {
  const ShareGroup* found = FindShareGroup(group);
  if (found == nullptr) return nullptr;
  const auto it = found->partitions.find(id);
  return it == found->partitions.end() ? nullptr : &it->second;
}

void GroupImage::RemoveIfEmpty(const std::string& group) {
  const auto found = groups_.find(group);
  if (found == groups_.end() || found->second != Group()) return;
  owners_.erase(group);
  groups_.erase(found);
}

}  // namespace conclave::group
