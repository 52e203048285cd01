#include "tools/cli/restart/node_restarter.h"

#include <iostream>
#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/endpoint.h"
#include "tools/cli/cluster/health_text.h"
#include "tools/cli/restart/restart_checks.h"
#include "tools/cli/restart/shell_command.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

using Reason = absl::StatusOr<std::string>;

constexpr Duration kConnectTimeout = Duration::Seconds(10);

absl::StatusOr<v1::DescribeQuorumResponse> AskQuorum(AdminSession& session) {
  return session.Call(&client::AdminClient::DescribeQuorum, v1::DescribeQuorumRequest());
}

absl::StatusOr<v1::DescribeClusterResponse> AskCluster(AdminSession& session) {
  return session.Call(&client::AdminClient::DescribeCluster, v1::DescribeClusterRequest());
}

// Returns true if the obstacle of a node stays, however long the command waits.
absl::StatusOr<bool> Lasts(AdminSession& session, const RestartNode& node,
                           const v1::HealthFinding& obstacle) {
  if (obstacle.lasts() || node.role == NodeRole::kBroker) return obstacle.lasts();
  ASSIGN_OR_RETURN(const auto quorum, AskQuorum(session));
  return quorum.voters_size() < 3;
}

}  // namespace

absl::StatusOr<std::vector<RestartNode>> NodeRestarter::ListNodes(
    const std::vector<std::string>& names) {
  ASSIGN_OR_RETURN(const auto cluster, AskCluster(session_));
  ASSIGN_OR_RETURN(const auto quorum, AskQuorum(session_));
  if (quorum.leader_id() < 0) {
    return MakeError(v1::NOT_CONTROLLER,
                     "the controllers have no leader; run 'conclave cluster health'");
  }
  return SelectNodes(RestartOrder(quorum, cluster), names);
}

Reason NodeRestarter::WhyNodeIsNeeded(const RestartNode& node) {
  v1::CheckStopRequest request;
  if (node.role == NodeRole::kBroker) {
    request.set_broker_id(node.id);
  } else {
    request.set_controller_id(node.id);
  }
  ASSIGN_OR_RETURN(const auto check, session_.Call(&client::AdminClient::CheckStop, request));
  std::vector<std::string> reasons;
  for (const v1::HealthFinding& obstacle : check.obstacles()) {
    ASSIGN_OR_RETURN(const bool lasts, Lasts(session_, node, obstacle));
    if (lasts && options_.allow_unavailable) continue;
    if (lasts) {
      return MakeError(v1::POLICY_VIOLATION, node.Name(),
                       " cannot be stopped: ", FindingText(obstacle),
                       "To accept this, add --allow-unavailable.");
    }
    const std::string partitions = PartitionsText(obstacle);
    reasons.push_back(absl::StrCat(obstacle.what(), " (", partitions,
                                   partitions.empty() ? "" : "; ", obstacle.cause(), ")"));
  }
  return absl::StrJoin(reasons, "; ");
}

absl::StatusOr<RestartNode> NodeRestarter::WaitUntilSafeToStop(const std::string& name) {
  RestartNode node;
  RETURN_IF_ERROR(waiter_.WaitUntil(name + " can be stopped", [&]() -> Reason {
    // This reads the broker epoch again. With an epoch from before a long wait, an earlier restart
    // could look like this one.
    ASSIGN_OR_RETURN(const auto nodes, ListNodes({name}));
    node = nodes.front();
    return WhyNodeIsNeeded(node);
  }));
  return node;
}

absl::Status NodeRestarter::Restart(const RestartNode& node) {
  return node.role == NodeRole::kBroker ? RestartBroker(node) : RestartController(node);
}

absl::Status NodeRestarter::RunCommandFor(const RestartNode& node) {
  const auto endpoint = ParseEndpoint(node.address);
  if (!endpoint.ok()) {
    return MakeError(v1::INVALID_REQUEST, "the host of ", node.Name(),
                     " is unknown, because its address is \"", node.address,
                     "\"; give --bootstrap a listener that it has");
  }
  std::cerr << "  Running the command for " << node.Name() << " on " << endpoint->host << std::endl;
  const absl::Status status = RunShellCommand(options_.command,
                                              {{"CONCLAVE_NODE_ROLE", RoleName(node.role)},
                                               {"CONCLAVE_NODE_ID", absl::StrCat(node.id)},
                                               {"CONCLAVE_NODE_HOST", endpoint->host}},
                                              waiter_.timeout());
  has_command_failed_ = !status.ok();
  return status;
}

absl::Status NodeRestarter::RestartBroker(const RestartNode& node) {
  RETURN_IF_ERROR(RunCommandFor(node));
  return waiter_.WaitUntil(node.Name() + " is back", [&]() -> Reason {
    ASSIGN_OR_RETURN(const auto cluster, AskCluster(session_));
    const std::string reason = WhyBrokerIsNotBack(cluster, node.id, node.broker_epoch);
    if (!reason.empty()) return reason;
    ASSIGN_OR_RETURN(const auto health,
                     session_.Call(&client::AdminClient::GetHealth, v1::GetHealthRequest()));
    const std::string unreachable = WhyBrokerIsNotReachable(health, node.id);
    if (!unreachable.empty()) return unreachable;
    // A demoted broker stays out of the ISRs. The check before the next stop protects the
    // partitions.
    for (const v1::BrokerDescription& broker : cluster.brokers()) {
      if (broker.broker_id() == node.id && broker.is_demoted()) return std::string();
    }
    ASSIGN_OR_RETURN(const auto topics, session_.Call(&client::AdminClient::DescribeTopics,
                                                      v1::DescribeTopicsRequest()));
    return WhyBrokerIsNotInSync(topics, node.id);
  });
}

absl::StatusOr<std::unique_ptr<ProcessWatch>> NodeRestarter::Watch(const RestartNode& node) {
  auto watch = std::make_unique<ProcessWatch>(session_.access().security, node.address,
                                              NodeLabel(NodeId(node.id)));
  const absl::Status answer = watch->WaitForAnswer(kConnectTimeout);
  if (answer.ok()) return watch;
  return MakeError(ErrorCodeOf(answer), "cannot reach ", node.Name(), " at ", node.address, ": ",
                   answer.message());
}

absl::Status NodeRestarter::RestartController(const RestartNode& node) {
  const auto old_process = Watch(node);
  if (!old_process.ok() && !node.is_down) {
    return MakeError(ErrorCodeOf(old_process.status()), old_process.status().message(),
                     "\nThis machine must reach the controllers to check their "
                     "restarts. Use another machine, or --nodes brokers.");
  }
  RETURN_IF_ERROR(RunCommandFor(node));
  RETURN_IF_ERROR(waiter_.WaitUntil(node.Name() + " has stopped", [&]() -> Reason {
    if (!old_process.ok() || (*old_process)->HasEnded()) return "";
    return "its old process still runs, so it has not restarted";
  }));
  return WaitForController(node);
}

absl::Status NodeRestarter::WaitForController(const RestartNode& node) {
  std::optional<MonotonicTime> running_since;
  return waiter_.WaitUntil(node.Name() + " is back", [&]() -> Reason {
    if (!running_since) {
      // The restart may have given the controller another address.
      const auto listed = ListNodes({node.Name()});
      const auto new_process = Watch(listed.ok() ? listed->front() : node);
      if (!new_process.ok()) return std::string(new_process.status().message());
      running_since = waiter_.clock().Now();
    }
    const Duration running_for = waiter_.clock().Now() - *running_since;
    ASSIGN_OR_RETURN(const auto quorum, AskQuorum(session_));
    return WhyControllerIsNotInSync(quorum, node.id, running_for);
  });
}

}  // namespace conclave::tools
