#ifndef CONCLAVE_BROKER_GROUP_CLASSIC_JOIN_CHECK_H_
#define CONCLAVE_BROKER_GROUP_CLASSIC_JOIN_CHECK_H_

#include <cstddef>
#include <string>

#include "absl/status/statusor.h"
#include "broker/group/classic_generation.h"
#include "broker/group/coordinator_config.h"
#include "broker/group/image.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// Validates a JoinGroup request without looking at the group's state, and returns the member that
// it describes. Errors: INVALID_GROUP_ID, INVALID_SESSION_TIMEOUT, INCONSISTENT_GROUP_PROTOCOL,
// INVALID_REQUEST.
absl::StatusOr<ClassicMember> MemberOfJoin(const v1::JoinGroupRequest& join,
                                           const CoordinatorConfig& config);

// Returns OK if `group` can accept `member` with this protocol type. `known_id` is the id of the
// member that it replaces; empty for a new member. Errors: INCONSISTENT_GROUP_PROTOCOL,
// GROUP_MAX_SIZE_REACHED.
absl::Status CheckMemberFits(const std::string& name, const ClassicGeneration& group,
                             const std::string& protocol_type, const ClassicMember& member,
                             const std::string& known_id, const CoordinatorConfig& config);

// Checks that a classic member may join a group of type `consumer`. The conditions are those of a
// classic group, because the group is converted to a classic group when its KIP-848 members have
// left.
absl::Status CheckMemberFits(const std::string& name, const Group& group,
                             const std::string& protocol_type, const ClassicMember& member,
                             const std::string& known_id, const CoordinatorConfig& config);

// Returns GROUP_MAX_SIZE_REACHED if a group with this number of members cannot accept another one.
absl::Status CheckRoomForMember(const std::string& name, size_t members,
                                const CoordinatorConfig& config);

// Returns INCONSISTENT_GROUP_PROTOCOL if the feature level of the cluster does not allow members of
// both protocols in one group.
absl::Status CheckLevelForMixedGroup(const std::string& name, const CoordinatorConfig& config);

// Returns the response that asks a new member to join again with the id `id` (KIP-394).
v1::JoinGroupResponse MemberIdRequired(const std::string& id);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_CLASSIC_JOIN_CHECK_H_
