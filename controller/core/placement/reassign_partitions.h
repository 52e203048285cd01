#ifndef CONCLAVE_CONTROLLER_CORE_PLACEMENT_REASSIGN_PARTITIONS_H_
#define CONCLAVE_CONTROLLER_CORE_PLACEMENT_REASSIGN_PARTITIONS_H_

#include "absl/status/statusor.h"
#include "common/base/random/random.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// Changes the replicas of a topic's partitions (see reassignment.h). Either all changes in the
// request take effect or none. The reassignment of a partition ends once all replicas that should
// remain are in the ISR, which may be at once.
absl::StatusOr<Change<v1::ReassignPartitionsResponse>> ReassignPartitions(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::ReassignPartitionsRequest& request, Random& random, Now now,
    v1::MoveReason reason = v1::MOVE_REASON_OPERATOR);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_PLACEMENT_REASSIGN_PARTITIONS_H_
