#ifndef CONCLAVE_BROKER_GROUP_SHARE_SHARE_RECORDS_H_
#define CONCLAVE_BROKER_GROUP_SHARE_SHARE_RECORDS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "broker/group/assignor.h"
#include "broker/group/records.h"
#include "broker/group/share/share_group.h"
#include "broker/group/types.h"
#include "broker/share/progress.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// These functions create and apply the records of share groups (group_records.proto).

GroupRecord RecordOfShareGroup(const std::string& group, GroupEpoch epoch, WallTime changed_at);
GroupRecord RecordOfShareMember(const std::string& group, const std::string& member,
                                const ShareSubscription& subscription);
GroupRecord RecordOfShareAssignment(const std::string& group, const std::string& member,
                                    GroupEpoch epoch, const PartitionSet& assignment);
// Returns the record for a share group's progress in a partition, without the offset ranges.
// RecordOfSharePage() stores those.
GroupRecord RecordOfShareProgress(const std::string& group, const PartitionId& id,
                                  const share::Progress& head, const ProgressOrigin& origin);
// Returns the record for one page of a share group's offset ranges, or a tombstone if `ranges` is
// empty.
GroupRecord RecordOfSharePage(const std::string& group, const PartitionId& id, int32_t slot,
                              int64_t page, const std::vector<share::StoredRange>& ranges);

GroupRecord ShareGroupTombstone(const std::string& group);
GroupRecord ShareMemberTombstone(const std::string& group, const std::string& member);
GroupRecord ShareAssignmentTombstone(const std::string& group, const std::string& member);
GroupRecord ShareProgressTombstone(const std::string& group, const PartitionId& id);

// Returns true if the end offset and the counters of `progress` are not negative, and small enough
// that sums cannot overflow.
bool HasPossibleNumbers(const share::Progress& progress);

// Applies a record of a share group. If it is invalid, the group stays unchanged, and the result is
// CORRUPT_MESSAGE or UNSUPPORTED_VERSION.
absl::Status ApplyShareRecord(const RecordName& name, std::optional<std::string_view> value,
                              ShareGroup& group);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_SHARE_RECORDS_H_
