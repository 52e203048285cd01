#include "tools/cli/session/cluster_access.h"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <utility>

#include "client/config/client_config.h"
#include "client/config/credentials.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/posix_file_system.h"
#include "common/data/config/endpoint.h"
#include "common/data/identity/identity.h"
#include "tools/cluster/cluster_registry.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/readiness.h"

namespace conclave::tools {
namespace {

constexpr char kLocalDir[] = ".conclave";

using Addresses = std::vector<std::string>;

absl::StatusOr<Addresses> ParseAddresses(const std::string& text) {
  ASSIGN_OR_RETURN(const auto endpoints, ParseEndpointList(text));
  Addresses addresses;
  for (const Endpoint& endpoint : endpoints) addresses.push_back(ToString(endpoint));
  return addresses;
}

absl::StatusOr<Addresses> AddressesInFile(const std::string& path) {
  if (path.empty()) return Addresses();
  ASSIGN_OR_RETURN(auto config, client::LoadClientConfig(path));
  return std::move(config.bootstrap);
}

// Returns the addresses of the running nodes of the local cluster, after checking that they belong
// to it. Returns none if there is no local cluster.
absl::StatusOr<Addresses> LocalAddresses(const Globals& globals) {
  PosixFileSystem fs;
  const auto cluster = LocalCluster::Load(fs, kLocalDir);
  if (absl::IsNotFound(cluster.status())) return Addresses();
  if (!cluster.ok()) return cluster.status();
  const std::vector<const LocalNode*> running = cluster->Running();
  if (running.empty()) {
    return MakeError(v1::NETWORK_EXCEPTION, "the local cluster in ./", kLocalDir,
                     " is stopped; start it with 'conclave cluster start', or choose "
                     "another cluster with --bootstrap");
  }
  // A node of another cluster may listen on the port of a node that is just starting.
  ASSIGN_OR_RETURN(const auto login, LoginForNodes(globals, *cluster));
  RETURN_IF_ERROR(CheckClusterId(*cluster, login, running));
  Addresses addresses;
  for (const NodeRole role : {NodeRole::kBroker, NodeRole::kController}) {
    for (const LocalNode* node : running) {
      if (node->role == role && node->listener) addresses.push_back(node->endpoint());
    }
    // Uses controllers only if no broker is running, because only brokers serve data.
    if (!addresses.empty()) break;
  }
  return addresses;
}

absl::StatusOr<Addresses> FindAddresses(const Globals& globals) {
  if (!globals.bootstrap.empty()) return ParseAddresses(globals.bootstrap);
  const auto is_decided = [](const auto& found) { return !found.ok() || !found->empty(); };
  if (auto found = AddressesInFile(globals.client_config); is_decided(found)) return found;
  const char* variable = std::getenv("CONCLAVE_BOOTSTRAP");
  if (variable != nullptr && *variable != '\0') return ParseAddresses(variable);
  // The addresses in a file count only if its credentials are used, too.
  const std::string named = client::ClientConfigPathFromEnvironment();
  const bool has_option = !globals.client_config.empty();
  if (auto found = AddressesInFile(has_option ? "" : named); is_decided(found)) return found;
  if (auto found = LocalAddresses(globals); is_decided(found)) return found;
  const std::string own = has_option || !named.empty() ? "" : client::UserClientConfigPath();
  if (auto found = AddressesInFile(own); is_decided(found)) return found;
  return MakeError(v1::INVALID_REQUEST,
                   "it is not known which cluster to use. Give the address of one of its nodes "
                   "with --bootstrap host:port, in CONCLAVE_BOOTSTRAP or in the credentials file, "
                   "or start a local cluster with 'conclave cluster start'");
}

bool HasTls(const LocalCluster& cluster) {
  return std::ranges::any_of(cluster.nodes(), &LocalNode::has_tls);
}

// Returns the local cluster in `directory` if it is running and has all the addresses.
std::optional<LocalCluster> ClusterAt(const std::string& directory, const Addresses& addresses) {
  PosixFileSystem fs;
  auto cluster = LocalCluster::Load(fs, directory);
  if (!cluster.ok() || cluster->Running().empty()) return std::nullopt;
  const auto is_node = [&](std::string address) {
    if (address.starts_with("localhost:")) {
      address.replace(0, address.find(':'), LocalCluster::kDefaultHost);
    }
    return std::ranges::any_of(cluster->nodes(),
                               [&](const LocalNode& node) { return node.endpoint() == address; });
  };
  if (!std::ranges::all_of(addresses, is_node)) return std::nullopt;
  return *std::move(cluster);
}

bool IsLocalClusterWithoutTls(const Addresses& addresses) {
  PosixFileSystem fs;
  auto directories = ClusterRegistry(fs, ClusterRegistry::UserDirectory())
                         .List()
                         .value_or(std::vector<std::string>());
  directories.push_back(kLocalDir);
  return std::ranges::any_of(directories, [&](const std::string& directory) {
    const auto cluster = ClusterAt(directory, addresses);
    return cluster && !HasTls(*cluster);
  });
}

absl::StatusOr<client::ClientConfig> FindConfig(const Globals& globals,
                                                const Addresses& addresses) {
  if (!globals.client_config.empty()) return client::LoadClientConfig(globals.client_config);
  if (client::ClientConfigPathFromEnvironment().empty()) {
    const auto local = ClusterAt(kLocalDir, addresses);
    if (local && local->security().Exists()) return local->security().CertificateLogin();
  }
  auto config = client::LoadClientConfig();
  // A credentials file for another cluster must not prevent the use of a local cluster.
  const bool needs_tls = !config.ok() || config->UsesTls();
  return needs_tls && IsLocalClusterWithoutTls(addresses) ? client::ClientConfig() : config;
}

}  // namespace

absl::StatusOr<ClusterAccess> FindCluster(const Globals& globals) {
  ASSIGN_OR_RETURN(auto addresses, FindAddresses(globals));
  ASSIGN_OR_RETURN(const auto config, FindConfig(globals, addresses));
  ASSIGN_OR_RETURN(auto security, client::LoadCredentials(config));
  return ClusterAccess{std::move(addresses), std::move(security)};
}

absl::StatusOr<client::ClientConfig> FindClusterWithoutLogin(const Globals& globals) {
  ASSIGN_OR_RETURN(auto addresses, FindAddresses(globals));
  ASSIGN_OR_RETURN(const auto config, FindConfig(globals, addresses));
  client::ClientConfig cluster = {
      .bootstrap = std::move(addresses), .tls = config.UsesTls(), .ca_file = config.ca_file};
  RETURN_IF_ERROR(client::LoadCredentials(cluster).status());
  return cluster;
}

int ReportNoCluster(const absl::Status& status) {
  const int code = Report(status);
  switch (ErrorCodeOf(status)) {
    case v1::INVALID_REQUEST:
    case v1::INVALID_CONFIG:
      return kWrongUsage;
    default:
      return code;
  }
}

absl::StatusOr<ClientSecurity> LoginForNodes(const Globals& globals, const LocalCluster& cluster) {
  if (!HasTls(cluster)) return ClientSecurity();
  ASSIGN_OR_RETURN(const auto config, cluster.security().Exists()
                                          ? cluster.security().CertificateLogin()
                                          : client::LoadClientConfig(globals.client_config));
  ASSIGN_OR_RETURN(auto login, client::LoadCredentials(config));
  // The owner may be moving the cluster to TLS, node by node.
  login.allows_plain_text = !std::ranges::all_of(cluster.nodes(), &LocalNode::has_tls);
  return login;
}

}  // namespace conclave::tools
