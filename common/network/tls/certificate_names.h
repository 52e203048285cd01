#ifndef CONCLAVE_COMMON_NETWORK_TLS_CERTIFICATE_NAMES_H_
#define CONCLAVE_COMMON_NETWORK_TLS_CERTIFICATE_NAMES_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/node_name.h"

namespace conclave {

// The names by which a certificate identifies its owner. The names within a cluster are URIs among
// the subject's alternative names: conclave://<cluster id>/ followed by broker/<id>,
// controller/<id>, admin, authority or server.
struct CertificateNames {
  // Sets the field that `uri` stands for. Ignores the URIs of other systems.
  void AddUri(std::string_view uri);
  // Returns the conclave:// URI that identifies the certificate's owner; empty for an ordinary
  // user.
  std::string Uri() const;
  // Returns a text for operators, such as "broker 3 of cluster …" or "user ada".
  std::string ToString() const;
  std::optional<ClusterId> cluster_id() const;

  friend bool operator==(const CertificateNames&, const CertificateNames&) = default;

  // Empty if the subject has no common name, several, or one with control characters.
  std::string common_name = {};
  // At most one of `node`, `admin_of`, `authority_of` and `server_of` is set.
  std::optional<NodeName> node = std::nullopt;
  std::optional<ClusterId> admin_of = std::nullopt;
  std::optional<ClusterId> authority_of = std::nullopt;
  // The cluster id, if the certificate belongs to a server that is not a node, such as the web
  // console. Such a certificate cannot be used to log in.
  std::optional<ClusterId> server_of = std::nullopt;
  // Host names and IP addresses.
  std::vector<std::string> hosts = {};
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_CERTIFICATE_NAMES_H_
