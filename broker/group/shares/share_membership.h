#ifndef CONCLAVE_BROKER_GROUP_SHARES_SHARE_MEMBERSHIP_H_
#define CONCLAVE_BROKER_GROUP_SHARES_SHARE_MEMBERSHIP_H_

#include <map>
#include <string>

#include "absl/status/status.h"
#include "broker/group/group_runtime.h"
#include "broker/group/present_members.h"
#include "broker/group/record_writer.h"
#include "broker/group/runtime_types.h"
#include "broker/group/shares/share_group.h"
#include "broker/group/types.h"
#include "common/base/types/time.h"
#include "conclave/v1/share.pb.h"

namespace conclave::group {

// Keeps the members of share groups and their sessions, and assigns partitions to them (KIP-932).
// Members and assignments are stored, so a new coordinator continues with them. Not thread-safe.
// The arguments of the constructor must outlive the object.
class ShareMembership {
 public:
  ShareMembership(GroupRuntime& runtime, const PresentMembers& members)
      : runtime_(runtime), members_(members) {}

  // The call gets exactly one Reply, which carries its errors.
  void Heartbeat(RequestId request, const v1::ShareHeartbeatRequest& heartbeat, Now now);
  // See GroupRuntime::RemoveMembers().
  void RemoveMembers(const std::string& group, const std::map<std::string, std::string>& reasons,
                     Now now);
  // Adapts the assignments of an existing share group to the present topics.
  void FollowTopics(const std::string& group, Now now);

  // Gives each stored member a session, and ends all others. Call this after loading, and after a
  // failed append.
  void SyncSessions(Now now);
  // Removes the members whose sessions have expired.
  void Tick(Now now);

 private:
  const ShareMember* Find(const MemberName& name) const;
  absl::Status CheckJoin(const v1::ShareHeartbeatRequest& heartbeat) const;
  absl::Status Check(const v1::ShareHeartbeatRequest& heartbeat) const;
  void StoreMember(RecordWriter& writer, const v1::ShareHeartbeatRequest& heartbeat) const;
  v1::ShareHeartbeatResponse ResponseTo(const v1::ShareHeartbeatRequest& heartbeat) const;
  void RenewSession(const MemberName& name, Now now);

  GroupRuntime& runtime_;
  const PresentMembers& members_;
  // The end of the session of each member in the speculative image.
  std::map<MemberName, MonotonicTime> deadlines_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARES_SHARE_MEMBERSHIP_H_
