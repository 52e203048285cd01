#include <poll.h>

#include <algorithm>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/base/stop_signal.h"
#include "tools/cli/restart/commands.h"
#include "tools/cli/restart/node_restarter.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

// The time limit of each wait without --timeout. A broker with many partitions needs minutes.
constexpr int kStepTimeoutSeconds = 600;
// The waits repeat their requests, so one request needs only a short time.
constexpr int kRequestTimeoutSeconds = 15;
constexpr int kPauseMs = 250;

struct RestartArguments {
  NodeRestarter::Options options;
  std::vector<std::string> nodes;
  bool dry_run = false;
};

// The names of the nodes, in the order of their restarts.
struct RestartState {
  std::vector<std::string> restarted;
  std::vector<std::string> remaining;
  bool has_command_failed = false;
};

absl::Status CheckNotInterrupted(const StopSignal& stop) {
  if (stop.received() == 0) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, SignalName(stop.received()) + " has stopped the command");
}

// Finds the obstacles that would stop the restart halfway, before it begins.
absl::Status PlanRestarts(NodeRestarter& restarter, const std::vector<std::string>& names,
                          RestartState& state) {
  ASSIGN_OR_RETURN(const auto nodes, restarter.ListNodes(names));
  for (const RestartNode& node : nodes) RETURN_IF_ERROR(restarter.WhyNodeIsNeeded(node).status());
  state.remaining = NamesOf(nodes);
  return absl::OkStatus();
}

absl::Status RestartOne(NodeRestarter& restarter, const StopSignal& stop, const std::string& name) {
  ASSIGN_OR_RETURN(const RestartNode node, restarter.WaitUntilSafeToStop(name));
  RETURN_IF_ERROR(CheckNotInterrupted(stop));
  return restarter.Restart(node);
}

absl::Status RestartAll(NodeRestarter& restarter, const Waiter& waiter, const StopSignal& stop,
                        RestartState& state) {
  const size_t total = state.remaining.size();
  while (!state.remaining.empty()) {
    // The order is chosen again for each node, because another controller may now be active.
    std::vector<RestartNode> nodes;
    RETURN_IF_ERROR(waiter.WaitUntil("the cluster answers", [&]() -> absl::StatusOr<std::string> {
      ASSIGN_OR_RETURN(nodes, restarter.ListNodes(state.remaining));
      return "";
    }));
    state.remaining = NamesOf(nodes);
    const RestartNode& node = nodes.front();
    std::cerr << "Restarting " << node.Name() << " (" << state.restarted.size() + 1 << " of "
              << total << ")" << std::endl;
    if (const absl::Status status = RestartOne(restarter, stop, node.Name()); !status.ok()) {
      return MakeError(ErrorCodeOf(status), "the rolling restart has stopped at ", node.Name(),
                       ": ", status.message());
    }
    std::cerr << "  " << node.Name() << " has restarted" << std::endl;
    state.restarted.push_back(node.Name());
    state.remaining.erase(state.remaining.begin());
  }
  return absl::OkStatus();
}

// After the restarts, the last broker leads no partition. The controller would change that only
// after some minutes.
absl::Status RestoreLeaders(AdminSession& session) {
  ASSIGN_OR_RETURN(const auto topics,
                   session.Call(&client::AdminClient::DescribeTopics, v1::DescribeTopicsRequest()));
  for (const v1::TopicDescription& topic : topics.topics()) {
    v1::ElectLeadersRequest request;
    request.set_type(v1::ELECTION_TYPE_PREFERRED);
    request.set_topic(topic.name());
    request.set_timeout_ms(kRequestTimeoutSeconds * 1000);
    const auto response = session.Call(&client::AdminClient::ElectLeaders, request);
    // The topic has been deleted since the command listed it.
    if (ErrorCodeOf(response.status()) == v1::UNKNOWN_TOPIC_OR_PARTITION) continue;
    RETURN_IF_ERROR(response.status());
    for (const v1::ElectLeaderResult& result : response->partitions()) {
      if (result.error().code() == v1::ELECTION_NOT_NEEDED) continue;
      RETURN_IF_ERROR(StatusFromError(result.error()));
    }
  }
  return absl::OkStatus();
}

// A failure is only a warning, because all nodes work, and the controller tries again later.
void RestoreLeadersOrWarn(AdminSession& session) {
  std::cerr << "Electing the preferred leaders" << std::endl;
  const absl::Status status = RestoreLeaders(session);
  if (status.ok()) return;
  Report(status);
  std::cerr << "All nodes have restarted, but some partitions lack their preferred leader. Run "
               "'conclave topic elect-leader --all --preferred'."
            << std::endl;
}

void PrintRestartResult(const Globals& globals, bool dry_run, const RestartState& state,
                        const absl::Status& status) {
  // The error codes describe failures of the cluster, so the operator's command gets none.
  const std::string error =
      state.has_command_failed ? std::string(status.message()) : Describe(status);
  if (state.has_command_failed) {
    std::cerr << "conclave: " << error << std::endl;
  } else {
    Report(status);
  }
  if (!status.ok() && !state.remaining.empty()) {
    std::cerr << "Check " << state.remaining.front()
              << " with 'conclave cluster health' and its log. To continue, repeat the command "
                 "with:\n  --nodes "
              << absl::StrJoin(state.remaining, ",") << std::endl;
  }
  if (globals.json()) {
    const auto array = [](const std::vector<std::string>& names) {
      Json json = Json::Array();
      for (const std::string& name : names) json.Add(name);
      return json;
    };
    return PrintJson({{"dry_run", dry_run},
                      {"restarted", array(state.restarted)},
                      {"remaining", array(state.remaining)},
                      {"error", status.ok() ? Json() : Json(error)}});
  }
  if (dry_run && status.ok()) {
    std::cout << "The order would be: " << absl::StrJoin(state.remaining, ", ") << std::endl;
  } else if (!state.restarted.empty()) {
    std::cout << "Restarted " << absl::StrJoin(state.restarted, ", ") << std::endl;
  }
}

int RollingRestart(const Globals& globals, const RestartArguments& arguments) {
  const auto access = FindCluster(globals);
  if (!access.ok()) return ReportNoCluster(access.status());
  const int seconds = globals.timeout_given ? globals.timeout_seconds : kStepTimeoutSeconds;
  AdminSession session(*access, Duration::Seconds(std::min(seconds, kRequestTimeoutSeconds)));
  const StopSignal stop;
  const SystemClock clock;
  const auto pause = [&stop] {
    poll(nullptr, 0, kPauseMs);
    return CheckNotInterrupted(stop);
  };
  const Waiter waiter(clock, Duration::Seconds(seconds), pause, std::cerr);
  NodeRestarter restarter(arguments.options, session, waiter);
  RestartState state;
  absl::Status status = PlanRestarts(restarter, arguments.nodes, state);
  if (status.ok() && !arguments.dry_run) {
    status = RestartAll(restarter, waiter, stop, state);
    state.has_command_failed = restarter.has_command_failed();
    if (status.ok() && state.restarted.back().starts_with(RoleName(NodeRole::kBroker))) {
      RestoreLeadersOrWarn(session);
    }
  }
  PrintRestartResult(globals, arguments.dry_run, state, status);
  if (!status.ok() && stop.received() != 0) return ExitCodeForSignal(stop.received());
  return ExitCodeFor(status);
}

}  // namespace

void AddRollingRestartCommand(Command& cluster, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<RestartArguments>();
  Command* command = cluster.AddCommand(
      "rolling-restart",
      "Restart all nodes one by one with your own command, while producers and consumers continue");
  command
      ->AddOption("--command", arguments->options.command,
                  "Shell command that restarts one node. It gets the variables CONCLAVE_NODE_ROLE "
                  "(controller or broker), CONCLAVE_NODE_ID and CONCLAVE_NODE_HOST")
      ->Required()
      ->Check(NotEmpty());
  command
      ->AddOption("--nodes", arguments->nodes,
                  "Restart only these nodes, separated by commas: names such as broker-1, or "
                  "controllers or brokers for all of a role")
      ->OneValuePerUse()
      ->SplitAt(',')
      ->Check(NotEmpty());
  command->AddFlag("--allow-unavailable", arguments->options.allow_unavailable,
                   "Also restart a node that is always needed, such as the broker of a topic with "
                   "one replica, or one of fewer than three controllers");
  command->AddFlag("--dry-run", arguments->dry_run,
                   "Show the order of the nodes, and check that none is always needed");
  command->Footer(
      "The controllers come first, with the active one last. Before each node, the command waits "
      "until it is safe to stop.\nAfterwards it waits until the node has restarted and is in sync. "
      "It stops at the first failure, and says how to continue.\n--timeout limits each of these "
      "steps; its default is 10m here.");
  command->OnParsed([&globals, &run, arguments] {
    if (arguments->nodes.empty()) arguments->nodes = {"controllers", "brokers"};
    run = [&globals, arguments] { return RollingRestart(globals, *arguments); };
  });
}

}  // namespace conclave::tools
