#ifndef CONCLAVE_BROKER_GROUP_CLASSIC_CLASSIC_MEMBER_ADAPTER_H_
#define CONCLAVE_BROKER_GROUP_CLASSIC_CLASSIC_MEMBER_ADAPTER_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/group/classic_generation.h"
#include "broker/group/group_runtime.h"
#include "broker/group/types.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// Serves the classic members of groups of type `consumer`. Such a mixed group has no leader and no
// common generation, and each classic member rebalances alone:
// 1. Heartbeat returns REBALANCE_IN_PROGRESS when the partitions of the member must change.
// 2. JoinGroup stores the partitions that the member still owns, and gives it a new generation.
// 3. SyncGroup frees the partitions that the member has revoked, and returns its assignment.
//
// All state is in the records and in MemberSessionManager. The group of each call must be of type
// `consumer` and have members. Not thread-safe.
class ClassicMemberAdapter {
 public:
  // `runtime` must outlive this object.
  explicit ClassicMemberAdapter(GroupRuntime& runtime) : runtime_(runtime) {}

  // Join() and Sync() handle JoinGroup and SyncGroup. After an error, the caller must send the
  // reply. `member` comes from MemberOfJoin(). `new_id` is the member id for a client that has
  // none.
  absl::Status Join(RequestId request, const v1::JoinGroupRequest& join,
                    const ClassicMember& member, const std::string& new_id, Now now);
  absl::Status Sync(RequestId request, const v1::SyncGroupRequest& sync, Now now);

  absl::Status Heartbeat(const v1::ClassicHeartbeatRequest& heartbeat, Now now);

 private:
  // Returns the id that the caller has in the group, or the id of the static member that it
  // replaces. The result is empty for a new member.
  absl::StatusOr<std::string> KnownId(const v1::JoinGroupRequest& join,
                                      const ClassicMember& caller) const;
  void StoreJoin(RequestId request, const MemberName& name, const std::string& known_id,
                 MemberDescription description, Now now);
  // Looks up a member that uses the classic protocol. Errors: UNKNOWN_MEMBER_ID,
  // FENCED_INSTANCE_ID.
  absl::StatusOr<const Member*> FindClassic(const MemberName& name,
                                            const std::string& instance_id) const;
  // Looks up a classic member and checks its generation. Returns ILLEGAL_GENERATION or the errors
  // of FindClassic().
  absl::StatusOr<const Member*> FindInGeneration(const MemberName& name,
                                                 const std::string& instance_id,
                                                 int32_t generation) const;

  GroupRuntime& runtime_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_CLASSIC_CLASSIC_MEMBER_ADAPTER_H_
