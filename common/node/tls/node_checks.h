#ifndef CONCLAVE_COMMON_NODE_TLS_NODE_CHECKS_H_
#define CONCLAVE_COMMON_NODE_TLS_NODE_CHECKS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/base/types/node_name.h"
#include "common/data/config/security_config.h"
#include "common/network/tls/tls_material.h"
#include "common/node/tls/node_listener.h"

namespace conclave {

// These functions return INVALID_CONFIG with what the operator should do.

// Returns an error if a listener has a non-loopback address, unless `tls.dir` or
// `security.insecure` is set. Also checks the listener names in `tls.listener.dirs`.
absl::Status CheckListeners(const SecurityConfig& config,
                            const std::vector<NodeListener>& listeners);

// Checks that the certificate belongs to `node`, and that an authority in ca.crt has signed it for
// use by a server and by a client.
absl::Status CheckNodeCertificate(const TlsMaterial& material, const TlsPaths& paths,
                                  const NodeName& node);

// Checks that the certificate covers the advertised hosts of the listeners.
absl::Status CheckHosts(const TlsMaterial& material, const TlsPaths& paths,
                        const std::vector<NodeListener>& listeners);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NODE_TLS_NODE_CHECKS_H_
