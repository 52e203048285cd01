#ifndef CONCLAVE_CONTROLLER_CORE_LEADERSHIP_ISR_CHANGES_H_
#define CONCLAVE_CONTROLLER_CORE_LEADERSHIP_ISR_CHANGES_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/controller.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// Handles the proposals of a partition leader to change the ISR (KIP-497) or to hand over the
// leadership. Each partition in the request gets its own result, in the same order.
//
// The proposal contains the broker epoch under which each ISR member acknowledged its log position
// (KIP-903). The result is INELIGIBLE_REPLICA if a member has restarted since, is fenced, or is
// stopping or damaged and would be added to the ISR. If the broker epoch of the leader itself is
// outdated, the whole request fails.
absl::StatusOr<Change<v1::AlterPartitionResponse>> AlterPartition(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::AlterPartitionRequest& request, Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_LEADERSHIP_ISR_CHANGES_H_
