#include "broker/group/classic/join_check.h"

#include <algorithm>
#include <set>
#include <vector>

#include "broker/group/classic/consumer_format.h"
#include "broker/group/classic/protocol_selection.h"
#include "broker/group/names.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::group {
namespace {

constexpr int kMaxProtocolsOfMember = 32;
constexpr FeatureLevel kMixedGroupLevel = 4;

size_t ProtocolBytes(const std::vector<MemberProtocol>& protocols) {
  size_t bytes = 0;
  for (const MemberProtocol& protocol : protocols)
    bytes += protocol.name.size() + protocol.metadata.size();
  return bytes;
}

absl::Status CheckProtocolType(const std::string& name, const std::string& of_group,
                               const std::string& of_member) {
  if (of_member == of_group) return absl::OkStatus();
  return MakeError(v1::INCONSISTENT_GROUP_PROTOCOL, "the members of group ", name,
                   " have the protocol type ", of_group, ", not ", of_member,
                   "; choose another group");
}

absl::Status NoCommonProtocol(const std::string& name) {
  return MakeError(v1::INCONSISTENT_GROUP_PROTOCOL,
                   "the member has no protocol that all members of group ", name,
                   " support; give all members a common assignment strategy");
}

absl::Status CheckProtocolBytes(const std::string& name, size_t bytes,
                                const CoordinatorConfig& config) {
  if (bytes <= config.max_classic_group_bytes) return absl::OkStatus();
  return MakeError(v1::GROUP_MAX_SIZE_REACHED, "the metadata of the members of group ", name,
                   " would have ", bytes, " bytes, but the maximum is ",
                   config.max_classic_group_bytes,
                   "; use fewer members, topics or assignment strategies");
}

}  // namespace

absl::StatusOr<ClassicMember> MemberOfJoin(const v1::JoinGroupRequest& join,
                                           const CoordinatorConfig& config) {
  RETURN_IF_ERROR(CheckGroupId(join.group()));
  RETURN_IF_ERROR(
      CheckNames("an instance id, a client id or a protocol type",
                 {join.instance_id(), join.client_id(), join.client_host(), join.protocol_type()}));
  ClassicMember member;
  member.instance_id = join.instance_id();
  member.client_id = join.client_id();
  member.client_host = join.client_host();
  member.session_timeout = Duration::Milliseconds(join.session_timeout_ms());
  member.rebalance_timeout = join.rebalance_timeout_ms() > 0
                                 ? Duration::Milliseconds(join.rebalance_timeout_ms())
                                 : member.session_timeout;
  if (member.session_timeout < config.session_timeout_min ||
      member.session_timeout > config.session_timeout_max) {
    return MakeError(v1::INVALID_SESSION_TIMEOUT, "a session timeout of ",
                     join.session_timeout_ms(), " ms is not allowed; use a value from ",
                     config.session_timeout_min.milliseconds(), " to ",
                     config.session_timeout_max.milliseconds(), " ms");
  }
  if (join.protocol_type().empty() || join.protocols().empty() ||
      join.protocols_size() > kMaxProtocolsOfMember) {
    return MakeError(v1::INCONSISTENT_GROUP_PROTOCOL,
                     "a member must send a protocol type and 1 to ", kMaxProtocolsOfMember,
                     " protocols");
  }
  for (const v1::ClassicProtocol& protocol : join.protocols()) {
    RETURN_IF_ERROR(CheckNames("the name of a protocol", {protocol.name()}));
    member.protocols.push_back({protocol.name(), protocol.metadata()});
  }
  return member;
}

absl::Status CheckMemberFits(const std::string& name, const ClassicGeneration& group,
                             const std::string& protocol_type, const ClassicMember& member,
                             const std::string& known_id, const CoordinatorConfig& config) {
  if (known_id.empty()) RETURN_IF_ERROR(CheckRoomForMember(name, group.members.size(), config));
  if (!group.members.empty())
    RETURN_IF_ERROR(CheckProtocolType(name, group.protocol_type, protocol_type));
  if (!SharesProtocol(group, member.protocols)) return NoCommonProtocol(name);
  size_t bytes = ProtocolBytes(member.protocols);
  for (const auto& [id, other] : group.members)
    bytes += id == known_id ? 0 : ProtocolBytes(other.protocols);
  return CheckProtocolBytes(name, bytes, config);
}

absl::Status CheckMemberFits(const std::string& name, const Group& group,
                             const std::string& protocol_type, const ClassicMember& member,
                             const std::string& known_id, const CoordinatorConfig& config) {
  if (known_id.empty()) RETURN_IF_ERROR(CheckRoomForMember(name, group.members.size(), config));
  RETURN_IF_ERROR(CheckProtocolType(name, kConsumerProtocolType, protocol_type));
  std::set<std::string> common;
  for (const MemberProtocol& protocol : member.protocols) common.insert(protocol.name);
  size_t bytes = ProtocolBytes(member.protocols);
  for (const auto& [id, other] : group.members) {
    if (id == known_id || !other.IsClassic()) continue;
    const std::vector<MemberProtocol>& supported = other.description->classic->protocols;
    bytes += ProtocolBytes(supported);
    std::erase_if(common, [&](const std::string& protocol) {
      return std::ranges::count(supported, protocol, &MemberProtocol::name) == 0;
    });
  }
  return common.empty() ? NoCommonProtocol(name) : CheckProtocolBytes(name, bytes, config);
}

absl::Status CheckRoomForMember(const std::string& name, size_t members,
                                const CoordinatorConfig& config) {
  if (members < config.max_members_per_group) return absl::OkStatus();
  return MakeError(v1::GROUP_MAX_SIZE_REACHED, "group ", name, " has ", members,
                   " members, which is the maximum");
}

absl::Status CheckLevelForMixedGroup(const std::string& name, const CoordinatorConfig& config) {
  const FeatureLevel level = config.feature_level();
  if (level >= kMixedGroupLevel) return absl::OkStatus();
  return MakeError(v1::INCONSISTENT_GROUP_PROTOCOL, "the members of group ", name,
                   " use another group protocol. A group with both protocols needs feature level ",
                   kMixedGroupLevel, ", but the cluster has level ", level,
                   ". Run 'conclave cluster upgrade', or stop all members first");
}

v1::JoinGroupResponse MemberIdRequired(const std::string& id) {
  v1::JoinGroupResponse response;
  *response.mutable_error() = ErrorFromStatus(
      MakeError(v1::MEMBER_ID_REQUIRED, "join again with the member id of this response"));
  response.set_member_id(id);
  response.set_generation(-1);
  return response;
}

}  // namespace conclave::group
