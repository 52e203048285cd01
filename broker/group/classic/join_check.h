#ifndef CONCLAVE_BROKER_GROUP_CLASSIC_JOIN_CHECK_H_
#define CONCLAVE_BROKER_GROUP_CLASSIC_JOIN_CHECK_H_

#include <string>

#include "absl/status/statusor.h"
#include "broker/group/classic_generation.h"
#include "broker/group/coordinator_config.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// Returns the member that `join` describes, if the request is valid for some group. Errors:
// INVALID_GROUP_ID, INVALID_SESSION_TIMEOUT, INCONSISTENT_GROUP_PROTOCOL, INVALID_REQUEST.
absl::StatusOr<ClassicMember> MemberOfJoin(const v1::JoinGroupRequest& join,
                                           const CoordinatorConfig& config);

// Returns OK if `group` can accept `member` with this protocol type. `known_id` is the id of the
// member that it replaces; empty for a new member. Errors: INCONSISTENT_GROUP_PROTOCOL,
// GROUP_MAX_SIZE_REACHED.
absl::Status CheckMemberFits(const std::string& name, const ClassicGeneration& group,
                             const std::string& protocol_type, const ClassicMember& member,
                             const std::string& known_id, const CoordinatorConfig& config);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_CLASSIC_JOIN_CHECK_H_
