#ifndef CONCLAVE_CONTROLLER_UPGRADE_BATCH_GATE_H_
#define CONCLAVE_CONTROLLER_UPGRADE_BATCH_GATE_H_

#include "absl/status/status.h"
#include "common/data/feature/release.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Every batch passes this function before it is appended to the log of a cluster with the feature
// level `level`. Returns the errors of CheckLevel().
absl::Status AdmitBatches(Batches& batches, FeatureLevel level);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_UPGRADE_BATCH_GATE_H_
