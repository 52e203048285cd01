#ifndef CONCLAVE_BROKER_GROUP_SHARE_SHARE_CHECKS_H_
#define CONCLAVE_BROKER_GROUP_SHARE_SHARE_CHECKS_H_

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "broker/group/group_runtime.h"
#include "broker/group/member_lookup.h"
#include "broker/group/topic_view.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::group {

// These checks also see uncommitted records. As in Kafka, a name belongs either to a consumer group
// or to a share group until that group is deleted. The error for a group of the wrong type depends
// on the request, so the caller passes it as `wrong_type`.

absl::Status CheckIsNoShareGroup(const GroupRuntime& runtime, const std::string& name,
                                 v1::ErrorCode wrong_type);

// Returns GROUP_ID_NOT_FOUND unless the share group exists.
absl::Status CheckShareGroupExists(const GroupRuntime& runtime, const std::string& name);

// Returns OK if the share group exists or may be created. Other errors: INVALID_GROUP_ID,
// and UNSUPPORTED_VERSION if the feature level is too low.
absl::Status AdmitShareGroup(const GroupRuntime& runtime, const MemberLookup& members,
                             const std::string& name, v1::ErrorCode wrong_type);

// Returns UNKNOWN_TOPIC_OR_PARTITION if the partition does not exist, or its topic is deleted.
absl::Status CheckPartitionExists(const TopicView& topics, const PartitionId& id);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_SHARE_CHECKS_H_
