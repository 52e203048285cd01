#include "controller/server/connection_survey.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/node/probe/node_probe.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::controller {
namespace {

// A node waits one second for the nodes that it calls.
constexpr Duration kProbeTimeout = Duration::Milliseconds(1500);
// A connection to a node that has just started may refuse calls for half a second.
constexpr Duration kPauseBetweenProbes = Duration::Milliseconds(600);

// The errors by the label of the caller, and then by the label of the node that it has called.
using ConnectionErrors = std::map<std::string, std::map<std::string, std::string>>;

bool DoesAnyNodeReach(const ProbeAnswers& answers, const std::string& label) {
  return std::ranges::any_of(answers, [&](const auto& each) {
    return each.second.ok() && (each.first == label || each.second->errors().count(label) == 0);
  });
}

ConnectionErrors ErrorsBetweenRunningNodes(const ProbeAnswers& answers) {
  ConnectionErrors errors;
  for (const auto& [from, answer] : answers) {
    if (!answer.ok()) continue;
    for (const auto& [to, error] : answer->errors()) {
      if (to != from && DoesAnyNodeReach(answers, to)) errors[from][to] = error;
    }
  }
  return errors;
}

std::vector<v1::HealthFinding> DescribeRepeatedErrors(ConnectionErrors first,
                                                      const ConnectionErrors& second) {
  std::vector<v1::HealthFinding> findings;
  for (const auto& [from, errors] : second) {
    std::vector<std::string> names;
    for (const auto& [to, error] : errors) {
      if (first[from].contains(to)) names.push_back(to);
    }
    if (names.empty()) continue;
    v1::HealthFinding& finding = findings.emplace_back();
    finding.set_problem(v1::HEALTH_PROBLEM_CONNECTION_FAILS);
    finding.set_is_warning(true);
    finding.set_what(absl::StrCat(from, " cannot reach ", absl::StrJoin(names, ", ")));
    finding.set_cause(errors.at(names.front()));
    finding.set_next_step(
        "Check the network and the firewalls between these nodes, and `advertised.listener` of the "
        "nodes that cannot be reached. The next failover may need this connection");
  }
  return findings;
}

v1::ProbeNodesRequest AllNodes(const MetadataImage& image,
                               const v1::DescribeQuorumResponse& quorum) {
  v1::ProbeNodesRequest nodes;
  for (const auto& [id, broker] : image.brokers())
    (*nodes.mutable_brokers())[id.value()] = broker.endpoint;
  for (const v1::QuorumMember& voter : quorum.voters()) {
    if (!voter.endpoint().empty())
      (*nodes.mutable_controllers())[voter.node_id()] = voter.endpoint();
  }
  return nodes;
}

// Lets all `nodes` call all `targets`.
Future<std::vector<v1::HealthFinding>> Probe(const v1::ProbeNodesRequest& nodes,
                                             v1::ProbeNodesRequest targets, Transport& transport,
                                             Executor& executor) {
  if (targets.brokers().size() + targets.controllers().size() > kMaxProbedNodes)
    targets.clear_brokers();
  const auto probe = [=, &transport, &executor] {
    return SendProbes(nodes, targets, kProbeTimeout, transport, executor);
  };
  const Future<std::vector<v1::HealthFinding>>::Promise result;
  probe().Then([=, &executor](const ProbeAnswers& answers) {
    const ConnectionErrors first = ErrorsBetweenRunningNodes(answers);
    if (first.empty()) return result.Set({});
    executor.PostAfter(kPauseBetweenProbes, [=] {
      probe().Then([=](const ProbeAnswers& second) {
        result.Set(DescribeRepeatedErrors(first, ErrorsBetweenRunningNodes(second)));
      });
    });
  });
  return result.future();
}

}  // namespace

Future<std::vector<v1::HealthFinding>> FindConnectionProblems(
    const MetadataImage& image, const v1::DescribeQuorumResponse& quorum, Transport& transport,
    Executor& executor) {
  const v1::ProbeNodesRequest nodes = AllNodes(image, quorum);
  return Probe(nodes, nodes, transport, executor);
}

Future<std::vector<v1::HealthFinding>> FindConnectionObstacles(
    const MetadataImage& image, const v1::DescribeQuorumResponse& quorum,
    const v1::CheckStopRequest& request, Transport& transport, Executor& executor) {
  v1::ProbeNodesRequest nodes = AllNodes(image, quorum);
  if (request.has_controller_id()) {
    nodes.mutable_controllers()->erase(request.controller_id());
  } else {
    nodes.clear_controllers();
    nodes.mutable_brokers()->erase(request.broker_id());
  }
  v1::ProbeNodesRequest targets = nodes;
  if (request.has_controller_id()) targets.clear_brokers();
  const Future<std::vector<v1::HealthFinding>>::Promise result;
  Probe(nodes, targets, transport, executor).Then([result](std::vector<v1::HealthFinding> found) {
    for (v1::HealthFinding& finding : found) finding.set_is_warning(false);
    result.Set(std::move(found));
  });
  return result.future();
}

}  // namespace conclave::controller
