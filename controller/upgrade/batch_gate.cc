#include "controller/upgrade/batch_gate.h"

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/feature/level_gate.h"
#include "common/data/metadata/acl.h"

namespace conclave::controller {

namespace {

// An older node knows the field of the principal, but ends if its value is not a user.
absl::Status CheckPrincipalLevel(const v1::MetadataBatch& batch, FeatureLevel level) {
  if (level >= kRoleLevel) return absl::OkStatus();
  for (const v1::MetadataRecord& record : batch.records()) {
    if (!record.has_acl() || record.acl().acl().principal().starts_with(kUserPrefix)) continue;
    return MakeError(v1::UNSUPPORTED_VERSION, "an ACL for a role or a group needs feature level ",
                     kRoleLevel, ", but the cluster has level ", level,
                     ". Upgrade all nodes, and run 'conclave cluster upgrade'");
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status AdmitBatches(Batches& batches, FeatureLevel level) {
  for (v1::MetadataBatch& batch : batches) {
    batch.set_test_mark(level >= kTestLevel);
    RETURN_IF_ERROR(CheckLevel(batch, level));
    RETURN_IF_ERROR(CheckPrincipalLevel(batch, level));
  }
  return absl::OkStatus();
}

}  // namespace conclave::controller
