#ifndef CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_CHANGES_H_
#define CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_CHANGES_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"
#include "controller/core/leadership/leadership_plan.h"

namespace conclave::controller {

// Changes the settings of a topic. Either all changes take effect or none. Returns INVALID_CONFIG
// for invalid settings, and for settings under which __consumer_offsets could lose committed
// offsets (CheckRequiredTopicConfigs).
absl::StatusOr<Change<v1::AlterConfigsResponse>> AlterConfigs(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::AlterConfigsRequest& request, Now now);

// Adds what happens at once to the partitions of a topic whose settings in effect become `after`:
// - If unclean election becomes allowed, partitions without a leader elect one.
// - If the minimum ISR size changes, the ELRs of partitions with a leader are cleared.
// - With flush.policy=replicated, later unclean stops remove replicas from the ISR.
void PlanForSettings(const Topic& topic, const ConfigMap& after, LeadershipPlan& plan);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_CHANGES_H_
