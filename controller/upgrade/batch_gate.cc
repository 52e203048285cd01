#include "controller/upgrade/batch_gate.h"

#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/feature/level_gate.h"

namespace conclave::controller {

absl::Status AdmitBatches(Batches& batches, FeatureLevel level) {
  for (v1::MetadataBatch& batch : batches) {
    batch.set_test_mark(level >= kTestLevel);
    RETURN_IF_ERROR(CheckLevel(batch, level));
  }
  return absl::OkStatus();
}

}  // namespace conclave::controller
