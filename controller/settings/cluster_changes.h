#ifndef CONCLAVE_CONTROLLER_SETTINGS_CLUSTER_CHANGES_H_
#define CONCLAVE_CONTROLLER_SETTINGS_CLUSTER_CHANGES_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"
#include "controller/core/health/health.h"

namespace conclave::controller {

// Changes settings of the cluster or of one broker. Either all changes take effect or none.
//
// A changed default has the same effects on partitions as a changed topic; see PlanForSettings().
// The response lists all topics that can lose records. Without `allow_deletion`, such a change
// returns POLICY_VIOLATION, whose message names no topic. Other errors: those of
// ApplyAlterations(), INVALID_CONFIG for a setting in the wrong scope, and INVALID_REQUEST for an
// unknown broker. `brokers` has the settings from the configuration file of each broker; see
// MayChangeOffsetsRetention().
absl::StatusOr<Change<v1::AlterConfigsResponse>> AlterBrokerConfigs(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::AlterConfigsRequest& request, Now now, const BrokerAnswers& brokers = {});

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SETTINGS_CLUSTER_CHANGES_H_
