#ifndef CONCLAVE_COMMON_DATA_METADATA_REVOCATION_LIST_H_
#define CONCLAVE_COMMON_DATA_METADATA_REVOCATION_LIST_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "conclave/internal/security_records.pb.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave {

// Returns INVALID_REQUEST if a field does not have the form that v1::RevokedCertificate documents.
absl::Status CheckRevokedCertificate(const v1::RevokedCertificate& certificate);

// The certificates of clients that the nodes refuse.
class RevocationList {
 public:
  // A wildcard id that revokes all client certificates. A controller adds it after losing metadata,
  // because the lost part may have contained revocations. The id is never stored.
  static constexpr char kUnknownRevocations[] = "*";

  // Adds, replaces or removes one entry.
  void Apply(const v1::RevocationRecord& record);

  bool Contains(const std::string& id) const { return entries_.contains(id); }
  size_t size() const { return entries_.size(); }
  // Returns the entries, sorted by their ids.
  std::vector<v1::RevokedCertificate> ToList() const;

  friend bool operator==(const RevocationList&, const RevocationList&) = default;

 private:
  struct Entry {
    std::string subject;
    int64_t expires_unix_ms;

    friend bool operator==(const Entry&, const Entry&) = default;
  };

  std::map<std::string, Entry> entries_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_REVOCATION_LIST_H_
