#include "tools/cli/restart/restart_order.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"

namespace conclave::tools {

std::string RestartNode::Name() const { return absl::StrCat(RoleName(role), "-", id); }

std::vector<RestartNode> RestartOrder(const v1::DescribeQuorumResponse& quorum,
                                      const v1::DescribeClusterResponse& cluster) {
  std::vector<RestartNode> nodes;
  // While a controller moves to another machine, an observer has the id of a voter.
  std::set<int32_t> controllers;
  for (const auto* members : {&quorum.voters(), &quorum.observers()}) {
    for (const v1::QuorumMember& member : *members) {
      const bool is_down = member.state() == v1::QUORUM_MEMBER_STATE_UNREACHABLE;
      if (is_down && members == &quorum.observers()) continue;
      if (!controllers.insert(member.node_id()).second) continue;
      nodes.push_back({.role = NodeRole::kController,
                       .id = member.node_id(),
                       .address = member.endpoint(),
                       .is_down = is_down,
                       .is_active_controller = member.node_id() == quorum.leader_id()});
    }
  }
  for (const v1::BrokerDescription& broker : cluster.brokers()) {
    nodes.push_back({.role = NodeRole::kBroker,
                     .id = broker.broker_id(),
                     .address = broker.endpoint(),
                     .is_down = broker.state() == v1::BROKER_LIFECYCLE_FENCED,
                     .broker_epoch = broker.broker_epoch()});
  }
  std::ranges::sort(nodes, {}, [](const RestartNode& node) {
    return std::tuple(node.role == NodeRole::kBroker, !node.is_down, node.is_active_controller,
                      node.id);
  });
  return nodes;
}

absl::StatusOr<std::vector<RestartNode>> SelectNodes(const std::vector<RestartNode>& nodes,
                                                     const std::vector<std::string>& names) {
  std::set<std::string> unknown(names.begin(), names.end());
  std::vector<RestartNode> selected;
  for (const RestartNode& node : nodes) {
    const std::string whole_role = absl::StrCat(RoleName(node.role), "s");
    if (std::ranges::count(names, node.Name()) + std::ranges::count(names, whole_role) > 0) {
      selected.push_back(node);
    }
    unknown.erase(node.Name());
    unknown.erase(whole_role);
  }
  if (unknown.empty()) return selected;
  return MakeError(v1::INVALID_REQUEST, "the cluster has no node \"", *unknown.begin(),
                   "\"; its nodes are ", absl::StrJoin(NamesOf(nodes), ", "));
}

std::vector<std::string> NamesOf(const std::vector<RestartNode>& nodes) {
  std::vector<std::string> names;
  for (const RestartNode& node : nodes) names.push_back(node.Name());
  return names;
}

}  // namespace conclave::tools
