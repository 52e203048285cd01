#include "tools/cli/bundle/parts.h"

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/protobuf/printing.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/metadata_methods.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/metadata.pb.h"
#include "tools/cli/bundle/node_caller.h"
#include "tools/cli/cluster/health_text.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

absl::Status AddAsJson(const std::string& path, const google::protobuf::Message& message,
                       BundleFiles& files) {
  const auto json = MessageAsJson(message, {.has_defaults = true, .is_indented = true});
  if (!json.ok()) {
    return MakeError(v1::UNKNOWN_SERVER_ERROR,
                     "cannot write the response as JSON: " + json.status().ToString());
  }
  files[path] = PrintableJson(*json);
  return absl::OkStatus();
}

// Adds a part that stores the result of `ask`, which is a StatusOr of a message, in one file.
template <class Ask>
void AddResponsePart(const std::string& path, Ask ask, Collector& collector) {
  collector.Add(path, [path, ask](BundleFiles& files) -> absl::Status {
    ASSIGN_OR_RETURN(const auto response, ask());
    return AddAsJson(path, response, files);
  });
}

absl::Status CollectHealth(AdminSession& session, BundleFiles& files) {
  ASSIGN_OR_RETURN(const auto health,
                   session.Call(&client::AdminClient::GetHealth, v1::GetHealthRequest()));
  std::string text = health.findings().empty() ? "The cluster is healthy.\n" : "";
  for (const v1::HealthFinding& finding : health.findings()) text += FindingText(finding) + "\n";
  files["cluster/health.txt"] = PrintableLines(text);
  return AddAsJson("cluster/health.json", health, files);
}

std::string PathOf(const KnownNode& node, const std::string& file) {
  return absl::StrCat("nodes/", node.Name(), "/", file);
}

void AddBrokerParts(const KnownNode& node, NodeCaller& caller, Collector& collector) {
  const auto add = [&](const char* file, const auto& method, const auto& request) {
    AddResponsePart(
        PathOf(node, file),
        [&caller, node, method, request] {
          return caller.Start(node.address, method, request, node.Label()).get();
        },
        collector);
  };
  v1::DescribeBrokerRequest state;
  state.set_with_logs(true);
  state.set_with_traffic(true);
  add("state.json", admin_methods::kDescribeBroker, state);
  v1::GetMetadataRequest metadata;
  metadata.set_all_topics(true);
  add("metadata.json", metadata_methods::kGetMetadata, metadata);
  v1::ListGroupsRequest groups;
  groups.set_with_offsets(true);
  add("groups.json", group_methods::kListGroups, groups);
}

void AddControllerParts(const KnownNode& node, NodeCaller& caller, Collector& collector) {
  const std::string path = PathOf(node, "quorum.json");
  collector.Add(path, [&caller, node, path](BundleFiles& files) -> absl::Status {
    const auto quorum =
        caller.Start(node.address, admin_methods::kDescribeQuorum, {}, node.Label()).get();
    // This is the normal answer of a follower. It names the leader that the follower knows.
    if (ErrorCodeOf(quorum.status()) == v1::NOT_CONTROLLER) {
      return AddAsJson(path, ErrorFromStatus(quorum.status()), files);
    }
    return quorum.ok() ? AddAsJson(path, *quorum, files) : quorum.status();
  });
}

void AddInspectionParts(const KnownNode& node, NodeCaller& caller, Collector& collector) {
  const auto inspect = [&caller, node](bool with_metrics) {
    v1::InspectNodeRequest request;
    request.set_with_log(!with_metrics);
    request.set_with_metrics(with_metrics);
    return caller.Start(node.address, admin_methods::kInspectNode, request, node.Label()).get();
  };
  // Settings name the files that hold secrets, and never the secrets themselves.
  collector.Add(PathOf(node, "log.txt"), [inspect, node](BundleFiles& files) -> absl::Status {
    ASSIGN_OR_RETURN(auto response, inspect(false));
    files[PathOf(node, "log.txt")] = PrintableLines(response.log());
    response.clear_log();
    return AddAsJson(PathOf(node, "settings.json"), response, files);
  });
  // This is a part of its own, because a disk that hangs can delay the metrics.
  collector.Add(PathOf(node, "metrics.txt"), [inspect, node](BundleFiles& files) -> absl::Status {
    ASSIGN_OR_RETURN(const auto response, inspect(true));
    files[PathOf(node, "metrics.txt")] = PrintableLines(response.metrics());
    return absl::OkStatus();
  });
}

}  // namespace

void AddClusterParts(AdminSession& session, Collector& collector) {
  const auto add = [&](const std::string& file, auto method, auto request) {
    AddResponsePart(
        "cluster/" + file, [&session, method, request] { return session.Call(method, request); },
        collector);
  };
  collector.Add("cluster/health.json",
                [&session](BundleFiles& files) { return CollectHealth(session, files); });
  add("brokers.json", &client::AdminClient::DescribeCluster, v1::DescribeClusterRequest());
  add("quorum.json", &client::AdminClient::DescribeQuorum, v1::DescribeQuorumRequest());
  add("topics.json", &client::AdminClient::DescribeTopics, v1::DescribeTopicsRequest());
  add("balancer.json", &client::AdminClient::GetBalance, v1::GetBalanceRequest());
  add("links.json", &client::LinkAdmin::Get, v1::GetLinksRequest());
  add("settings.json", &client::AdminClient::DescribeSettings, v1::DescribeSettingsRequest());
  add("clients.json", &client::AdminClient::ListClients, v1::ListClientsRequest());
  add("quotas.json", &client::AdminClient::DescribeQuotas, v1::DescribeQuotasRequest());
}

void AddNodeParts(const KnownNode& node, NodeCaller& caller, Collector& collector) {
  AddInspectionParts(node, caller, collector);
  // A node with an unknown role gets both kinds of parts, whose errors say why it does not answer.
  if (node.role != NodeRole::kController) AddBrokerParts(node, caller, collector);
  if (node.role != NodeRole::kBroker) AddControllerParts(node, caller, collector);
}

}  // namespace conclave::tools
