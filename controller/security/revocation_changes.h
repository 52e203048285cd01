#ifndef CONCLAVE_CONTROLLER_SECURITY_REVOCATION_CHANGES_H_
#define CONCLAVE_CONTROLLER_SECURITY_REVOCATION_CHANGES_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/revocation_list.h"
#include "conclave/v1/security.pb.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Revokes a certificate, or ends its revocation. Each change also removes the certificates that
// expired more than 30 days ago. The list has at most 10,000 entries.
absl::StatusOr<Change<v1::RevokeCertificateResponse>> RevokeCertificate(
    const RevocationList& revocations, const v1::RevokeCertificateRequest& request, Now now);

v1::ListRevocationsResponse ListRevocations(const RevocationList& revocations);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SECURITY_REVOCATION_CHANGES_H_
