#ifndef CONCLAVE_CONTROLLER_CORE_LEADERSHIP_LEADER_ELECTION_H_
#define CONCLAVE_CONTROLLER_CORE_LEADERSHIP_LEADER_ELECTION_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// Handles an election that an operator requested (KIP-460). Each partition gets its own result.
// ELECTION_NOT_NEEDED means that the partition already has a suitable leader.
// ELIGIBLE_LEADERS_NOT_AVAILABLE means that the preferred replica cannot lead or, in an unclean
// election, that no replica can. An unknown topic or partition, or an unknown election type, fails
// the whole request.
absl::StatusOr<Change<v1::ElectLeadersResponse>> ElectLeaders(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::ElectLeadersRequest& request, Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_LEADERSHIP_LEADER_ELECTION_H_
