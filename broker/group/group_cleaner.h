#ifndef CONCLAVE_BROKER_GROUP_GROUP_CLEANER_H_
#define CONCLAVE_BROKER_GROUP_GROUP_CLEANER_H_

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/group/assignor.h"
#include "broker/group/group_runtime.h"
#include "broker/group/member_lookup.h"
#include "broker/group/runtime_types.h"
#include "common/base/types/time.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// Removes empty groups (KIP-211), and the offsets of topics that no member reads (KIP-496). It does
// so on request, and after the retention time. Not thread-safe. The arguments of the constructor
// must outlive the object.
class GroupCleaner {
 public:
  GroupCleaner(GroupRuntime& runtime, const MemberLookup& members)
      : runtime_(runtime), members_(members) {}

  // These methods delete an empty group, or some offsets of a group. Each call gets exactly one
  // Reply, which carries its errors.
  void DeleteGroup(RequestId request, const v1::DeleteGroupRequest& asked, Now now);
  void DeleteOffsets(RequestId request, const v1::DeleteOffsetsRequest& asked, Now now);

  // Removes everything that has expired. Call this after loading, and at next_expiry_check().
  void ExpireGroups(Now now);
  MonotonicTime next_expiry_check() const { return next_expiry_check_; }
  // Ends the retention of offsets whose topic has a reader again. Call this when a client fetches
  // offsets, because a reader may leave before the next check.
  void NoteReaders(const std::string& name, Now now);

 private:
  // Removes a group and returns the number of its committed offsets.
  size_t RemoveGroup(const std::string& group, std::vector<Deferred> then, Now now);
  absl::StatusOr<PartitionSet> OffsetsToDelete(const v1::DeleteOffsetsRequest& asked,
                                               v1::DeleteOffsetsResponse& response) const;
  void ExpireUnreadOffsets(const std::string& name, Now now);

  GroupRuntime& runtime_;
  const MemberLookup& members_;
  MonotonicTime next_expiry_check_ = MonotonicTime::Never();
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_GROUP_CLEANER_H_
