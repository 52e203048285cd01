#include "common/node/tls/node_checks.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/data/config/listener.h"
#include "common/network/sockets/listening_sockets.h"

namespace conclave {

absl::Status CheckListeners(const SecurityConfig& config,
                            const std::vector<NodeListener>& listeners) {
  for (const NodeListener& listener : listeners) {
    if (!config.tls_dir.empty() || config.insecure || !IsBeyondLoopback(listener.address)) continue;
    return MakeError(
        v1::INVALID_CONFIG, "other machines can reach the listener \"", listener.name, "\" at ",
        ToString(listener.address),
        ", but this node has no TLS and checks no logins. Create a certificate with 'conclave "
        "cert' and set "
        "tls.dir (docs/security.md), or set security.insecure=true to serve everybody");
  }
  for (const auto& [name, directory] : config.listener_tls_dirs) {
    if (name == kDefaultListener) {
      return MakeError(v1::INVALID_CONFIG,
                       "tls.listener.dirs: the listener grpc always shows the certificate in "
                       "tls.dir, because other nodes "
                       "connect to it. Add a listener for clients with the setting listeners");
    }
    if (std::ranges::find(listeners, name, &NodeListener::name) != listeners.end()) continue;
    const auto names =
        absl::StrJoin(listeners.begin() + 1, listeners.end(), ", ",
                      [](std::string* out, const NodeListener& each) { *out += each.name; });
    return MakeError(v1::INVALID_CONFIG, "tls.listener.dirs: this node has no listener \"", name,
                     "\"; use one of: ", names);
  }
  return absl::OkStatus();
}

absl::Status CheckNodeCertificate(const TlsMaterial& material, const TlsPaths& paths,
                                  const NodeName& node) {
  const CertificateNames names = material.chain.front().names();
  if (names.node != node) {
    const CertificateNames wanted{.node = node};
    return MakeError(v1::INVALID_CONFIG, paths.cert_file, " is the certificate of ",
                     names.ToString(), ", but this node is ", wanted.ToString(),
                     ". Copy the directory of this node here. If it has none, create "
                     "it with 'conclave cert node'; the certificate needs the URI ",
                     wanted.Uri());
  }
  for (const auto purpose : {TrustStore::Purpose::kServer, TrustStore::Purpose::kClient}) {
    const absl::Status verified = material.cluster_trust.Verify(material.chain, purpose).status();
    if (verified.ok()) continue;
    return MakeError(v1::INVALID_CONFIG, "the authorities in ", paths.ca_file, " do not vouch for ",
                     paths.cert_file, " as a ",
                     purpose == TrustStore::Purpose::kServer ? "server" : "client", " (",
                     verified.message(),
                     "). ca.crt must contain its root authority, and it must allow serverAuth and "
                     "clientAuth");
  }
  return absl::OkStatus();
}

absl::Status CheckHosts(const TlsMaterial& material, const TlsPaths& paths,
                        const std::vector<NodeListener>& listeners) {
  const Certificate& certificate = material.chain.front();
  for (const NodeListener& listener : listeners) {
    if (!listener.advertised_host || certificate.Covers(*listener.advertised_host)) continue;
    const std::string hosts = absl::StrJoin(certificate.names().hosts, ", ");
    return MakeError(v1::INVALID_CONFIG, paths.cert_file, " is not valid for ",
                     *listener.advertised_host, ", the advertised host of the listener \"",
                     listener.name, "\"; its hosts are: ", hosts.empty() ? "none" : hosts,
                     ". Advertise one of them, or change them with 'conclave cert renew --host'");
  }
  return absl::OkStatus();
}

}  // namespace conclave
