#include "tools/node/cluster_plan.h"

#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/ip_address.h"
#include "tools/node/node_files.h"

namespace conclave::tools {
namespace {

constexpr int kUsualControllerPort = 7300;
constexpr int kUsualBrokerPort = 7400;
constexpr int kUsualKafkaPort = 9092;
// The offsets of the other ports from the port for gRPC.
constexpr int kDistanceOfHttp = 80;
constexpr int kDistanceOfKafka = 1000;

absl::StatusOr<PlannedNode> PlanNode(NodeRole role, size_t index, std::string text) {
  const std::string given = text;
  if (text.find(':') != std::string::npos && CanonicalIpAddress(text)) text = "[" + text + "]";
  const bool has_port = text.find(':') != std::string::npos && !text.ends_with(']');
  const bool is_broker = role == NodeRole::kBroker;
  if (!has_port) absl::StrAppend(&text, ":", is_broker ? kUsualBrokerPort : kUsualControllerPort);
  const auto grpc = ParseEndpoint(text);
  if (!grpc.ok() || IsWildcard(*grpc) || grpc->port == 0 ||
      grpc->port > UINT16_MAX - (is_broker ? kDistanceOfKafka : kDistanceOfHttp)) {
    return MakeError(v1::INVALID_REQUEST, "\"", given, "\" cannot be the address of a ",
                     RoleName(role),
                     ". Write the host name or the IP address at which other "
                     "machines reach it, and optionally a port up to 64535, as in m1:7400");
  }
  const auto at = [&](int port) { return Endpoint{grpc->host, static_cast<uint16_t>(port)}; };
  PlannedNode node{role, static_cast<int32_t>(index + 1), *grpc, at(grpc->port + kDistanceOfHttp),
                   std::nullopt};
  if (is_broker) node.kafka = at(has_port ? grpc->port + kDistanceOfKafka : kUsualKafkaPort);
  return node;
}

absl::Status CheckDistinctPorts(const std::vector<PlannedNode>& nodes) {
  std::map<std::string, std::string> owners;
  for (const PlannedNode& node : nodes) {
    for (const std::optional<Endpoint>& address :
         {std::optional(node.grpc), std::optional(node.http), node.kafka}) {
      if (!address) continue;
      const auto [owner, is_free] = owners.emplace(ToString(*address), node.name());
      if (is_free) continue;
      return MakeError(v1::INVALID_REQUEST, owner->second, " and ", node.name(), " would both use ",
                       owner->first, ". Give one of them another host or port");
    }
  }
  return absl::OkStatus();
}

// Returns the settings for one listener. A node does not listen on its host name. On the node's own
// machine, that name often resolves to a loopback address, or to an address that the machine does
// not have.
std::string ListenerSettings(const std::string& prefix, const Endpoint& address,
                             bool is_advertised) {
  if (address.host == "localhost" || CanonicalIpAddress(address.host))
    return absl::StrCat(prefix, "listener = \"", ToString(address), "\"\n");
  std::string text = absl::StrCat(prefix, "listener = \"0.0.0.0:", address.port, "\"\n");
  if (is_advertised)
    absl::StrAppend(&text, prefix, "advertised.listener = \"", ToString(address), "\"\n");
  return text;
}

}  // namespace

std::string PlannedNode::name() const { return absl::StrCat(RoleName(role), "-", id); }

absl::StatusOr<ClusterPlan> ClusterPlan::Create(const std::vector<std::string>& controllers,
                                                const std::vector<std::string>& brokers) {
  if (controllers.empty() || brokers.empty())
    return MakeError(v1::INVALID_REQUEST, "a cluster needs at least one controller and one broker");
  ClusterPlan plan;
  for (const NodeRole role : {NodeRole::kController, NodeRole::kBroker}) {
    const std::vector<std::string>& hosts = role == NodeRole::kBroker ? brokers : controllers;
    for (size_t i = 0; i < hosts.size(); ++i) {
      ASSIGN_OR_RETURN(const PlannedNode node, PlanNode(role, i, hosts[i]));
      plan.nodes_.push_back(node);
    }
  }
  RETURN_IF_ERROR(CheckDistinctPorts(plan.nodes_));
  return plan;
}

std::string ClusterPlan::AddressList(NodeRole role) const {
  std::vector<std::string> addresses;
  for (const PlannedNode& node : nodes_) {
    if (node.role == role) addresses.push_back(ToString(node.grpc));
  }
  return absl::StrCat("[\"", absl::StrJoin(addresses, "\", \""), "\"]");
}

std::string ClusterPlan::ConfigurationOf(const PlannedNode& node) const {
  const bool is_broker = node.role == NodeRole::kBroker;
  std::string text = absl::StrCat("# The settings of ", node.name(),
                                  "; see docs/configuration.md. Paths are relative to this file.\n",
                                  is_broker ? "broker.id" : "node.id", " = ", node.id,
                                  "\ndata.dir = \"data\"\ntls.dir = \"", TlsFolderName(node.role),
                                  "\"\n", ListenerSettings("", node.grpc, true),
                                  ListenerSettings("http.", node.http, false));
  if (is_broker) {
    absl::StrAppend(&text, ListenerSettings("kafka.", *node.kafka, true),
                    "controllers = ", AddressList(NodeRole::kController), "\n");
    return text;
  }
  // The controller needs these addresses after the loss of its disk.
  std::vector<std::string> others;
  for (const PlannedNode& other : nodes_) {
    if (other.role == NodeRole::kController && other.id != node.id)
      others.push_back(absl::StrCat(other.id, "@", ToString(other.grpc)));
  }
  if (!others.empty())
    absl::StrAppend(&text, "controller.bootstrap = \"", absl::StrJoin(others, ","), "\"\n");
  return text;
}

}  // namespace conclave::tools
