#ifndef CONCLAVE_COMMON_NODE_MAIN_NODE_FILES_CHECK_H_
#define CONCLAVE_COMMON_NODE_MAIN_NODE_FILES_CHECK_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/base/types/node_name.h"
#include "common/data/config/security_config.h"
#include "common/node/tls/node_listener.h"

namespace conclave {

// Checks the data directories, the certificates and the OIDC keys of a node as its start would, but
// without locks and without writes. A directory that is not formatted yet causes only a warning.
absl::Status CheckNodeFiles(NodeRole role, int32_t id, const std::vector<std::string>& data_dirs,
                            const SecurityConfig& security,
                            const std::vector<NodeListener>& listeners);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NODE_MAIN_NODE_FILES_CHECK_H_
