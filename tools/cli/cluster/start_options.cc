#include "tools/cli/cluster/start_options.h"

#include <algorithm>
#include <set>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::tools {
namespace {

// Checks that --controllers and --brokers match an existing cluster.
absl::Status CheckNumbers(const LocalCluster& cluster, const StartOptions& options) {
  const auto check = [&](NodeRole role, const char* option, bool given, int wanted) {
    const auto there = std::count_if(cluster.nodes().begin(), cluster.nodes().end(),
                                     [&](const LocalNode& node) { return node.role == role; });
    if (!given || there == wanted) return absl::OkStatus();
    return MakeError(
        v1::INVALID_REQUEST, "the cluster in ", options.dir, " has ", option, " ", there,
        ", which cannot be changed by a start; use another --dir to create a cluster with ", wanted,
        role == NodeRole::kBroker
            ? ", or use 'conclave cluster add-broker' or 'conclave broker decommission'"
            : "");
  };
  RETURN_IF_ERROR(check(NodeRole::kController, "--controllers", options.controllers_given,
                        options.controllers));
  return check(NodeRole::kBroker, "--brokers", options.brokers_given, options.brokers);
}

// Checks that --data-dirs matches an existing cluster.
absl::Status CheckDataDirs(const LocalCluster& cluster, const StartOptions& options) {
  if (!options.data_dirs_given) return absl::OkStatus();
  for (const LocalNode& node : cluster.nodes()) {
    if (node.role != NodeRole::kBroker || std::ssize(node.data_dirs) == options.data_dirs) continue;
    return MakeError(v1::INVALID_REQUEST, "--data-dirs cannot change the existing cluster in ",
                     options.dir, ", where ", node.name, " has ", node.data_dirs.size(),
                     "; use another --dir, or follow 'Add a disk' in docs/operations.md");
  }
  return absl::OkStatus();
}

// Checks that --racks matches an existing cluster.
absl::Status CheckRacks(const LocalCluster& cluster, const StartOptions& options) {
  std::set<std::string> racks;
  for (const LocalNode& node : cluster.nodes()) {
    if (!node.rack.empty()) racks.insert(node.rack);
  }
  if (options.racks == 0 || std::ssize(racks) == options.racks) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, "--racks cannot change the existing cluster in ",
                   options.dir, ", which has ", racks.size(),
                   "; use another --dir, or 'conclave cluster add-broker --rack'");
}

// Checks that --host matches an existing cluster.
absl::Status CheckHost(const LocalCluster& cluster, const StartOptions& options) {
  if (!options.host_given) return absl::OkStatus();
  for (const LocalNode& node : cluster.nodes()) {
    if (!node.listener || node.listener->host == options.host) continue;
    return MakeError(v1::INVALID_REQUEST, node.name, " of the cluster in ", options.dir,
                     " listens on ", node.listener->host,
                     ", which --host cannot change; use another --dir to create a cluster on ",
                     options.host);
  }
  return absl::OkStatus();
}

// Checks that --port and --kafka-port match an existing cluster.
absl::Status CheckPorts(const LocalCluster& cluster, const StartOptions& options) {
  const auto broker = std::ranges::find(cluster.nodes(), NodeRole::kBroker, &LocalNode::role);
  const auto matches = [&](int first, std::optional<Endpoint> LocalNode::*address) {
    return first == 0 || (broker != cluster.nodes().end() && (*broker).*address &&
                          ((*broker).*address)->port == first + broker->id - 1);
  };
  if (matches(options.ports.grpc, &LocalNode::listener) &&
      matches(options.ports.kafka, &LocalNode::kafka))
    return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, "the cluster in ", options.dir,
                   " has other ports, which a start cannot change; use another --dir");
}

// Checks that --secure and --insecure match an existing cluster.
absl::Status CheckProtection(const LocalCluster& cluster, const StartOptions& options) {
  const bool secure = cluster.security().Exists();
  if (secure ? !options.insecure : !options.secure) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, "the cluster in ", options.dir, " was created ",
                   secure ? "with" : "without",
                   " --secure, which this command cannot change; use another --dir, or remove it "
                   "with 'conclave cluster delete'");
}

}  // namespace

absl::Status CheckOptionsMatch(const LocalCluster& cluster, const StartOptions& options) {
  for (const auto check :
       {CheckNumbers, CheckDataDirs, CheckRacks, CheckHost, CheckPorts, CheckProtection}) {
    RETURN_IF_ERROR(check(cluster, options));
  }
  return absl::OkStatus();
}

}  // namespace conclave::tools
