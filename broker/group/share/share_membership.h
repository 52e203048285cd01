#ifndef CONCLAVE_BROKER_GROUP_SHARE_SHARE_MEMBERSHIP_H_
#define CONCLAVE_BROKER_GROUP_SHARE_SHARE_MEMBERSHIP_H_

#include <map>
#include <string>

#include "absl/status/status.h"
#include "broker/group/group_record_writer.h"
#include "broker/group/group_runtime.h"
#include "broker/group/member_lookup.h"
#include "broker/group/runtime_types.h"
#include "broker/group/share/share_group.h"
#include "broker/group/types.h"
#include "common/base/types/time.h"
#include "conclave/v1/share.pb.h"

namespace conclave::group {

// Keeps the members of share groups and their sessions, and assigns partitions to them (KIP-932).
// Members and assignments are stored, so a new coordinator continues with them. Not thread-safe.
// The arguments of the constructor must outlive the object.
class ShareMembership {
 public:
  ShareMembership(GroupRuntime& runtime, const MemberLookup& members)
      : runtime_(runtime), members_(members) {}

  // Handles a member's heartbeat, which may also join or leave the group. The call gets exactly one
  // Reply, which carries its errors.
  void Heartbeat(RequestId request, const v1::ShareHeartbeatRequest& heartbeat, Now now);
  // Removes members from a share group. `reasons` maps each member id to the reason, which is empty
  // if the member has left by itself.
  void RemoveMembers(const std::string& group, const std::map<std::string, std::string>& reasons,
                     Now now);
  // Adapts the assignments of an existing share group to the current topics.
  void FollowTopics(const std::string& group, Now now);

  // Gives each stored member a session, and ends all other sessions. Call this after loading, and
  // after a failed append.
  void SyncSessions(Now now);
  // Removes the members whose sessions have expired.
  void Tick(Now now);

 private:
  const ShareMember* Find(const MemberName& name) const;
  absl::Status CheckJoin(const v1::ShareHeartbeatRequest& heartbeat) const;
  absl::Status Check(const v1::ShareHeartbeatRequest& heartbeat) const;
  void StoreMember(GroupRecordWriter& writer, const v1::ShareHeartbeatRequest& heartbeat) const;
  v1::ShareHeartbeatResponse ResponseTo(const v1::ShareHeartbeatRequest& heartbeat) const;
  void RenewSession(const MemberName& name, Now now);

  GroupRuntime& runtime_;
  const MemberLookup& members_;
  // The time at which each member's session expires, including members whose join is not committed
  // yet.
  std::map<MemberName, MonotonicTime> deadlines_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_SHARE_MEMBERSHIP_H_
