#ifndef CONCLAVE_COMMON_NETWORK_TLS_AUTHORITY_H_
#define CONCLAVE_COMMON_NETWORK_TLS_AUTHORITY_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/base/types/node_name.h"
#include "common/base/types/time.h"

namespace conclave {

// The name of the file with the key of an authority. Its certificate is in ca.crt.
inline constexpr char kCaKeyFileName[] = "ca.key";

inline constexpr Duration kAuthorityLifetime = Duration::Seconds(3650 * 24 * 3600);
inline constexpr Duration kCertificateLifetime = Duration::Seconds(365 * 24 * 3600);

// The certificate authority of one cluster. It lives in a directory with ca.crt and ca.key, and
// writes TLS directories (see TlsPaths::InDirectory) for nodes and clients. All keys are ECDSA
// P-256, and their files have the mode 0600. Missing directories are created. The errors are
// INVALID_REQUEST for wrong arguments, INVALID_CONFIG for wrong files, and STORAGE_ERROR.
// Thread-safe.
class Authority {
 public:
  // Creates a new authority. Fails if the directory already has one.
  static absl::StatusOr<Authority> Create(const std::string& directory, ClusterId cluster_id,
                                          Duration lifetime = kAuthorityLifetime);
  // Creates a new authority for the cluster of `previous`, which is the directory or the ca.crt of
  // an older authority. The new authority can renew the certificates of the older authority.
  static absl::StatusOr<Authority> CreateSuccessor(const std::string& directory,
                                                   const std::string& previous,
                                                   Duration lifetime = kAuthorityLifetime);
  static absl::StatusOr<Authority> Open(const std::string& directory);

  ClusterId cluster_id() const;

  // These write a new TLS directory, and fail if `directory` already has a certificate. A
  // certificate never lasts longer than its authority. `hosts` are the names and IP addresses at
  // which others reach the node. An administrator needs no ACLs.
  absl::Status IssueNode(const std::string& directory, NodeRole role, int32_t id,
                         const std::vector<std::string>& hosts,
                         Duration lifetime = kCertificateLifetime) const;
  absl::Status IssueClient(const std::string& directory, const std::string& user,
                           Duration lifetime = kCertificateLifetime) const;
  absl::Status IssueAdmin(const std::string& directory, const std::string& user,
                          Duration lifetime = kCertificateLifetime) const;
  // Writes a TLS directory in the same way, for a web server such as the console. Nodes refuse this
  // certificate as a login, because it does not allow client authentication.
  absl::Status IssueServer(const std::string& directory, const std::vector<std::string>& hosts,
                           Duration lifetime = kCertificateLifetime) const;

  // Replaces the key and the certificate in a TLS directory by new ones with the same names. This
  // authority or its predecessor must have signed the old certificate, which may have expired. The
  // directory's ca.crt must contain this authority. `hosts`, unless empty, replace those of a node
  // or a web server.
  absl::Status Renew(const std::string& directory, const std::vector<std::string>& hosts = {},
                     Duration lifetime = kCertificateLifetime) const;

 private:
  struct State;
  explicit Authority(std::shared_ptr<const State> state);

  std::shared_ptr<const State> state_;
};

// Replaces ca.crt in each of the TLS directories by exactly these authorities. Each is the
// directory of an authority, or a PEM file. Changes nothing if the certificate in one of the
// directories would no longer be trusted.
absl::Status TrustAuthorities(const std::vector<std::string>& directories,
                              const std::vector<std::string>& authorities);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_AUTHORITY_H_
