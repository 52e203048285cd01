#include "controller/security/revocation_changes.h"

#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "controller/core/base/batch_builder.h"

namespace conclave::controller {
namespace {

constexpr size_t kMaxRevocations = 10'000;
// A revocation outlasts its certificate, because a node whose clock is behind still accepts that
// certificate.
constexpr Duration kKeptAfterExpiry = Duration::Seconds(30 * 24 * 3600);

v1::MetadataRecord RevocationRecordOf(const v1::RevokedCertificate& certificate, bool removed) {
  v1::MetadataRecord record;
  *record.mutable_revocation()->mutable_certificate() = certificate;
  record.mutable_revocation()->set_removed(removed);
  return record;
}

}  // namespace

absl::StatusOr<Change<v1::RevokeCertificateResponse>> RevokeCertificate(
    const RevocationList& revocations, const v1::RevokeCertificateRequest& request, Now now) {
  const v1::RevokedCertificate& certificate = request.certificate();
  RETURN_IF_ERROR(CheckRevokedCertificate(certificate));
  const bool is_revoked = revocations.Contains(certificate.id());
  if (request.undo() && !is_revoked) {
    return MakeError(v1::RESOURCE_NOT_FOUND, "the certificate ", certificate.id(),
                     " is not revoked; see 'conclave cert list-revoked'");
  }
  BatchBuilder builder(now.wall);
  size_t kept = revocations.size();
  const int64_t oldest_kept_ms = now.wall.unix_millis() - kKeptAfterExpiry.milliseconds();
  for (const v1::RevokedCertificate& old : revocations.ToList()) {
    if (old.expires_unix_ms() == 0 || old.expires_unix_ms() >= oldest_kept_ms) continue;
    builder.Add(RevocationRecordOf(old, /*removed=*/true));
    --kept;
  }
  if (!is_revoked && kept >= kMaxRevocations) {
    return MakeError(v1::POLICY_VIOLATION, "the cluster has ", kMaxRevocations,
                     " revoked certificates, which is the maximum. Replace their "
                     "authority, and remove them with 'conclave cert revoke --undo'");
  }
  builder.Add(RevocationRecordOf(certificate, request.undo()));
  return Change<v1::RevokeCertificateResponse>{builder.Take(), {}};
}

v1::ListRevocationsResponse ListRevocations(const RevocationList& revocations) {
  v1::ListRevocationsResponse response;
  for (v1::RevokedCertificate& certificate : revocations.ToList())
    *response.add_certificates() = std::move(certificate);
  return response;
}

}  // namespace conclave::controller
