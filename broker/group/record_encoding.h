#ifndef CONCLAVE_BROKER_GROUP_RECORD_ENCODING_H_
#define CONCLAVE_BROKER_GROUP_RECORD_ENCODING_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/group/assignor.h"
#include "broker/group/records.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/group_records.pb.h"

namespace conclave::group {

// These functions are the common parts of the records of all types of groups.

// Return CORRUPT_MESSAGE and UNSUPPORTED_VERSION for a record that cannot be read.
absl::Status DamagedRecord(std::string why);
absl::Status WrittenByNewerVersion(const std::string& what);

v1::GroupRecordKey MemberKey(v1::GroupMemberKey* (v1::GroupRecordKey::*kind)(),
                             const std::string& group, const std::string& member);
v1::GroupOffsetKey OffsetKey(const std::string& group, const PartitionId& partition);
v1::GroupTargetValue TargetToProto(const PartitionSet& target);
// Sets the version of the value, and serializes it.
GroupRecord MakeRecord(std::string key, v1::GroupRecordValue value);

// These parsers return CORRUPT_MESSAGE or UNSUPPORTED_VERSION for input that they cannot read.
absl::StatusOr<v1::GroupRecordValue> ParseValue(std::string_view bytes,
                                                v1::GroupRecordValue::ValueCase kind);
absl::StatusOr<TopicId> ParseTopicId(const std::string& bytes);
absl::StatusOr<PartitionSet> TargetFromProto(const v1::GroupTargetValue& value);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_RECORD_ENCODING_H_
