#include "broker/group/classic/join_check.h"

#include <cstddef>

#include "absl/strings/str_cat.h"
#include "broker/group/classic/protocol_selection.h"
#include "broker/group/names.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::group {
namespace {

constexpr int kMaxProtocolsOfMember = 32;

size_t ProtocolBytes(const ClassicMember& member) {
  size_t bytes = 0;
  for (const MemberProtocol& protocol : member.protocols)
    bytes += protocol.name.size() + protocol.metadata.size();
  return bytes;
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
    return MakeError(v1::INVALID_SESSION_TIMEOUT,
                     absl::StrCat("a session timeout of ", join.session_timeout_ms(),
                                  " ms is not allowed; use a value from ",
                                  config.session_timeout_min.milliseconds(), " to ",
                                  config.session_timeout_max.milliseconds(), " ms"));
  }
  if (join.protocol_type().empty() || join.protocols().empty() ||
      join.protocols_size() > kMaxProtocolsOfMember) {
    return MakeError(v1::INCONSISTENT_GROUP_PROTOCOL,
                     absl::StrCat("a member must send a protocol type and 1 to ",
                                  kMaxProtocolsOfMember, " protocols"));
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
  if (known_id.empty() && group.members.size() >= config.max_members_per_group) {
    return MakeError(v1::GROUP_MAX_SIZE_REACHED,
                     absl::StrCat("group ", name, " has ", group.members.size(),
                                  " members, which is the maximum"));
  }
  if (!group.members.empty() && protocol_type != group.protocol_type) {
    return MakeError(
        v1::INCONSISTENT_GROUP_PROTOCOL,
        absl::StrCat("the members of group ", name, " have the protocol type ", group.protocol_type,
                     ", not ", protocol_type, "; choose another group"));
  }
  if (!SharesProtocol(group, member.protocols)) {
    return MakeError(v1::INCONSISTENT_GROUP_PROTOCOL,
                     absl::StrCat("the member has no protocol that all members of group ", name,
                                  " support; give all members a common assignment strategy"));
  }
  size_t bytes = ProtocolBytes(member);
  for (const auto& [id, other] : group.members) bytes += id == known_id ? 0 : ProtocolBytes(other);
  if (bytes <= config.max_classic_group_bytes) return absl::OkStatus();
  return MakeError(
      v1::GROUP_MAX_SIZE_REACHED,
      absl::StrCat("the metadata of the members of group ", name, " would have ", bytes,
                   " bytes, but the maximum is ", config.max_classic_group_bytes,
                   "; use fewer members, topics or assignment strategies"));
}

}  // namespace conclave::group
