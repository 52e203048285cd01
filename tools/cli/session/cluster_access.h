#ifndef CONCLAVE_TOOLS_CLI_SESSION_CLUSTER_ACCESS_H_
#define CONCLAVE_TOOLS_CLI_SESSION_CLUSTER_ACCESS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/config/client_config.h"
#include "common/network/transport/client_security.h"
#include "tools/cli/base/cli.h"

namespace conclave::tools {

class LocalCluster;

// The cluster that a command uses, and the credentials for that cluster.
struct ClusterAccess {
  std::vector<std::string> bootstrap;
  ClientSecurity security;
};

// Finds the cluster of a command.
//
// The addresses are the first of: --bootstrap, those in the file of --client-config,
// $CONCLAVE_BOOTSTRAP, those in the file of $CONCLAVE_CLIENT_CONFIG, those of the local cluster in
// ./.conclave, and those in ~/.config/conclave/client.toml. For a local cluster these are the
// running brokers, or the controllers if no broker runs.
//
// The credentials are the first of: --client-config, none for a local cluster without TLS,
// $CONCLAVE_CLIENT_CONFIG, those of ./.conclave for its own addresses, and the file in ~/.config.
//
// Errors: INVALID_REQUEST if there are no addresses; INVALID_CONFIG if an address or the
// credentials are malformed; NETWORK_EXCEPTION if the local cluster is stopped;
// INCONSISTENT_CLUSTER_ID if another cluster uses its addresses.
absl::StatusOr<ClusterAccess> FindCluster(const Globals& globals);
// Finds the cluster of a command like FindCluster(), but returns only the addresses, the TLS
// setting and the CA certificate. It does not read credential files.
absl::StatusOr<client::ClientConfig> FindClusterWithoutLogin(const Globals& globals);

// Reports an error of FindCluster() and returns the exit code for it.
int ReportNoCluster(const absl::Status& status);

// Returns the credentials with which 'conclave cluster' checks the nodes of a local cluster. It
// prefers the cluster's administrator certificate, and otherwise chooses credentials like
// FindCluster().
absl::StatusOr<ClientSecurity> LoginForNodes(const Globals& globals, const LocalCluster& cluster);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SESSION_CLUSTER_ACCESS_H_
