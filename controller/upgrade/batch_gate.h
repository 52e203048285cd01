#ifndef CONCLAVE_CONTROLLER_UPGRADE_BATCH_GATE_H_
#define CONCLAVE_CONTROLLER_UPGRADE_BATCH_GATE_H_

#include "absl/status/status.h"
#include "common/data/feature/release.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Checks that the batches contain only data that the feature level `level` allows. Call this before
// every append to the metadata log. Returns the errors of CheckLevel().
absl::Status AdmitBatches(Batches& batches, FeatureLevel level);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_UPGRADE_BATCH_GATE_H_
