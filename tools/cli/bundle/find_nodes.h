#ifndef CONCLAVE_TOOLS_CLI_BUNDLE_FIND_NODES_H_
#define CONCLAVE_TOOLS_CLI_BUNDLE_FIND_NODES_H_

#include <string>
#include <vector>

#include "common/base/types/time.h"
#include "common/network/transport/client_security.h"
#include "tools/cli/bundle/node_directory.h"

namespace conclave::tools {

// Returns every broker and controller that the bootstrap addresses lead to, also those that are
// down. It needs no quorum, because it asks every discovered node directly for its list of nodes.
// It asks in at most three rounds, each of which takes at most `timeout`.
std::vector<KnownNode> FindNodes(const std::vector<std::string>& bootstrap,
                                 const ClientSecurity& security, Duration timeout);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUNDLE_FIND_NODES_H_
