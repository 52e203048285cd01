#ifndef CONCLAVE_BROKER_GROUP_SHARE_SHARE_OFFSET_ADMIN_H_
#define CONCLAVE_BROKER_GROUP_SHARE_SHARE_OFFSET_ADMIN_H_

#include <map>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/group/group_runtime.h"
#include "broker/group/member_lookup.h"
#include "broker/group/types.h"
#include "broker/share/types.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/share.pb.h"

namespace conclave::group {

// Resets and deletes the progress of share groups that have no members. Each call gets exactly one
// Reply, which carries its errors. Not thread-safe. The arguments of the constructor must outlive
// the object.
class ShareOffsetAdmin {
 public:
  ShareOffsetAdmin(GroupRuntime& runtime, const MemberLookup& members)
      : runtime_(runtime), members_(members) {}

  void Reset(RequestId request, const v1::ResetShareOffsetsRequest& reset, Now now);
  // Deletes a share group's progress in the given topics. As in Kafka, a topic without progress
  // gets UNKNOWN_TOPIC_OR_PARTITION.
  void Delete(RequestId request, const v1::DeleteShareOffsetsRequest& deletion, Now now);

 private:
  absl::Status CheckChange(const std::string& group, int items) const;
  absl::StatusOr<v1::ResetShareOffsetsResponse> TryReset(const v1::ResetShareOffsetsRequest& reset,
                                                         Now now);
  void WriteStarts(const std::string& group,
                   const std::map<PartitionId, share::LogPosition>& starts, Now now);

  GroupRuntime& runtime_;
  const MemberLookup& members_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_SHARE_OFFSET_ADMIN_H_
