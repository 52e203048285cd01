#ifndef CONCLAVE_CONTROLLER_UPGRADE_UPGRADE_STEP_H_
#define CONCLAVE_CONTROLLER_UPGRADE_UPGRADE_STEP_H_

#include <vector>

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/base/change.h"
#include "controller/upgrade/node_versions.h"

namespace conclave::controller {

// Takes the next step to raise the feature level, unless a node blocks the upgrade. The first step
// raises the required level; it needs all `nodes` to run a version that supports it. The second one
// raises the feature level; it needs all of them to have stored the required level.
//
// Returns INVALID_REQUEST if the request asks for a lower level than the cluster requires.
absl::StatusOr<Change<v1::UpgradeClusterResponse>> PlanUpgradeStep(
    const MetadataImage& image, const std::vector<NodeVersion>& nodes,
    const v1::UpgradeClusterRequest& request, Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_UPGRADE_UPGRADE_STEP_H_
