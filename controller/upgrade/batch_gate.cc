#include "controller/upgrade/batch_gate.h"

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/feature/level_gate.h"

namespace conclave::controller {

absl::Status AdmitBatches(Batches& batches, FeatureLevel level) {
  for (v1::MetadataBatch& batch : batches) {
    batch.set_test_mark(level >= kTestLevel);
    RETURN_IF_ERROR(CheckLevel(batch, level));
  }
  return absl::OkStatus();
}

}  // namespace conclave::controller
