#include "common/data/metadata/revocation_list.h"

#include "common/base/error/error.h"

namespace conclave {

absl::Status CheckRevokedCertificate(const v1::RevokedCertificate& certificate) {
  const std::string& id = certificate.id();
  if (id.size() != 48 || id.find_first_not_of("0123456789abcdef") != std::string::npos) {
    return MakeError(v1::INVALID_REQUEST,
                     "the id of a certificate has 48 hexadecimal digits in lower case; its login "
                     "in the audit log shows it");
  }
  // No certificate is valid after the year 9999.
  constexpr int64_t kLatestExpiryMs = 253'402'300'800'000;
  const int64_t expiry = certificate.expires_unix_ms();
  if (certificate.subject().size() <= 255 && expiry >= 0 && expiry <= kLatestExpiryMs)
    return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST,
                   "a revoked certificate needs a subject of at most 255 bytes, and an expiry "
                   "between the years 1970 and 9999");
}

void RevocationList::Apply(const v1::RevocationRecord& record) {
  const v1::RevokedCertificate& certificate = record.certificate();
  if (record.removed()) {
    entries_.erase(certificate.id());
  } else {
    entries_[certificate.id()] = {certificate.subject(), certificate.expires_unix_ms()};
  }
}

std::vector<v1::RevokedCertificate> RevocationList::ToList() const {
  std::vector<v1::RevokedCertificate> certificates;
  for (const auto& [id, entry] : entries_) {
    v1::RevokedCertificate& certificate = certificates.emplace_back();
    certificate.set_id(id);
    certificate.set_subject(entry.subject);
    certificate.set_expires_unix_ms(entry.expires_unix_ms);
  }
  return certificates;
}

}  // namespace conclave
