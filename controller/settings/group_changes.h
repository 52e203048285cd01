#ifndef CONCLAVE_CONTROLLER_SETTINGS_GROUP_CHANGES_H_
#define CONCLAVE_CONTROLLER_SETTINGS_GROUP_CHANGES_H_

#include <cstddef>
#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Returns an error unless the user may write to the given dead-letter topic.
using CheckWrite = std::function<absl::Status(const std::string& topic)>;

// As in Kafka, the settings of a group stay until somebody unsets them, even if the group is
// deleted. These limits keep the metadata small.
inline constexpr size_t kMaxGroupsWithSettings = 10'000;
// This part of kMaxGroupsWithSettings is reserved for operators, so that applications cannot use
// all of it.
inline constexpr size_t kGroupsReservedForOperators = 1'000;
inline constexpr size_t kMaxNameBytesWithSettings = 255;

// Changes the settings of a group, which need not exist. Returns the errors of ApplyAlterations(),
// and INVALID_GROUP_ID or POLICY_VIOLATION at the limits above. An operator is a user who may
// change the settings of the cluster.
absl::StatusOr<Change<v1::AlterConfigsResponse>> AlterGroupConfigs(
    const MetadataImage& image, const v1::AlterConfigsRequest& request, Now now,
    const CheckWrite& check_write, bool is_operator = true);

v1::DescribeGroupConfigsResponse DescribeGroupConfigs(
    const MetadataImage& image, const v1::DescribeGroupConfigsRequest& request);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SETTINGS_GROUP_CHANGES_H_
