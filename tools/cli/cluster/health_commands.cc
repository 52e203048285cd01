#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <memory>
#include <thread>

#include "absl/strings/str_cat.h"
#include "client/base/denial.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/data/identity/identity.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/cluster/commands.h"
#include "tools/cli/cluster/health_text.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

constexpr std::chrono::milliseconds kWaitInterval{500};

// Returns the findings that are not warnings.
std::vector<v1::HealthFinding> ProblemsOf(const v1::GetHealthResponse& health) {
  std::vector<v1::HealthFinding> problems(health.findings().begin(), health.findings().end());
  std::erase_if(problems, [](const v1::HealthFinding& finding) { return finding.is_warning(); });
  return problems;
}

// Calls `ask` until it returns a response without findings, or until the time limit of the command
// has passed. Without `wait`, calls it once. Does not wait for an error or a finding that lasts.
// Returns the last response.
template <class Ask, class Findings>
auto AskUntilHealthy(const Globals& globals, bool wait, Ask ask, Findings findings) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(globals.timeout_seconds);
  for (;;) {
    auto response = ask();
    bool may_change = IsRetriable(response.status());
    if (response.ok()) {
      const auto found = findings(*response);
      may_change = !found.empty() && std::none_of(found.begin(), found.end(),
                                                  [](const auto& one) { return one.lasts(); });
    }
    if (!may_change || !wait || std::chrono::steady_clock::now() + kWaitInterval >= end) {
      return response;
    }
    std::this_thread::sleep_for(kWaitInterval);
  }
}

// Asks the controller directly. Without a leader, no node knows which of the others are running.
std::string AskVoter(const ClusterAccess& access, const v1::QuorumMember& voter) {
  if (voter.endpoint().empty()) return "has no known address";
  AdminSession session({{voter.endpoint()}, access.security}, Duration::Seconds(2));
  const auto answer =
      session.Call(&client::AdminClient::DescribeQuorum, v1::DescribeQuorumRequest());
  if (!answer.ok()) return "does not answer";
  if (answer->leader_id() >= 0)
    return absl::StrCat("is running, and reports that controller ", answer->leader_id(),
                        " leads now");
  // Controllers up to version 0.4.0 send no report.
  if (answer->election_report().empty()) return "is running";
  return "is running, and reports: " + Printable(answer->election_report());
}

// Reports why no controller answered. If the controllers have no majority, says so, because that is
// not the fault of the node that refused the request.
int ReportNoAnswer(AdminSession& session, const absl::Status& status) {
  const int exit_code = Report(status);
  if (client::IsDenial(status)) return exit_code;
  const auto quorum =
      session.Call(&client::AdminClient::DescribeQuorum, v1::DescribeQuorumRequest());
  if (!quorum.ok() && exit_code == kUnreachable) {
    std::cerr << "No controller answers. Check that the controllers run, that no firewall blocks "
                 "them, and that --bootstrap and "
                 "the setting `controllers` of the brokers have the right addresses."
              << std::endl;
  }
  if (!quorum.ok() || quorum->leader_id() >= 0) return exit_code;
  std::cerr << "The controllers have no leader. " << quorum->voters_size() / 2 + 1 << " of the "
            << quorum->voters_size() << " controllers are needed to elect one:\n";
  for (const v1::QuorumMember& voter : quorum->voters()) {
    std::cerr << "  controller " << voter.node_id() << " (" << voter.endpoint() << ") "
              << AskVoter(session.access(), voter) << "\n";
  }
  std::cerr << "Start those that have stopped. Check the network between running ones that do not "
               "hear from each other, and disks whose writes take hundreds of milliseconds. See "
               "'The quorum has lost its majority' in docs/emergencies.md\n";
  return kUnreachable;
}

std::string Count(int32_t number, const char* noun) {
  return absl::StrCat(number, " ", noun, number == 1 ? "" : "s");
}

Json OldestTransactionJson(const v1::GetHealthResponse& health) {
  if (!health.has_oldest_transaction()) return Json();
  return {{"transactional_id", health.oldest_transaction().transactional_id()},
          {"age_ms", health.oldest_transaction().age_ms()}};
}

int ShowHealth(const Globals& globals, bool wait) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto health = AskUntilHealthy(
        globals, wait,
        [&] { return session.Call(&client::AdminClient::GetHealth, v1::GetHealthRequest()); },
        &ProblemsOf);
    if (!health.ok()) return ReportNoAnswer(session, health.status());
    const bool healthy = ProblemsOf(*health).empty();
    if (globals.json()) {
      Json findings = Json::Array();
      for (const v1::HealthFinding& finding : health->findings()) {
        findings.Add(FindingJson(finding));
      }
      PrintJson({{"healthy", healthy},
                 {"cluster_id", IdText(health->cluster_id())},
                 {"brokers", health->brokers()},
                 {"controllers", health->controllers()},
                 {"topics", health->topics()},
                 {"partitions", health->partitions()},
                 {"oldest_transaction", OldestTransactionJson(*health)},
                 {"findings", findings}});
      return healthy ? kDone : kRefused;
    }
    for (const v1::HealthFinding& finding : health->findings()) {
      std::cout << FindingText(finding) << "\n";
    }
    std::cout << "Cluster " << IdText(health->cluster_id())
              << (healthy ? " is healthy: " : " is not healthy: ")
              << Count(health->brokers(), "broker") << ", "
              << Count(health->controllers(), "controller") << ", "
              << Count(health->topics(), "topic") << " with "
              << Count(health->partitions(), "partition") << std::endl;
    if (health->has_oldest_transaction()) {
      std::cout << "The oldest open transaction began "
                << health->oldest_transaction().age_ms() / 1000
                << " s ago. Its transactional id is "
                << Printable(health->oldest_transaction().transactional_id())
                << "; 'conclave transaction describe' shows its partitions.\n";
    }
    if (healthy) {
      std::cout << (health->brokers() == 0
                        ? "No broker has registered yet. If brokers are running, read their logs.\n"
                        : "For the lag of consumer groups, see 'conclave group list'.\n");
    }
    return healthy ? kDone : kRefused;
  });
}

int CheckStop(const Globals& globals, const v1::CheckStopRequest& request, const std::string& node,
              bool wait) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto check = AskUntilHealthy(
        globals, wait, [&] { return session.Call(&client::AdminClient::CheckStop, request); },
        [](const v1::CheckStopResponse& response) { return response.obstacles(); });
    if (!check.ok()) return ReportNoAnswer(session, check.status());
    const bool safe = check->obstacles().empty();
    if (globals.json()) {
      Json obstacles = Json::Array();
      for (const v1::HealthFinding& obstacle : check->obstacles()) {
        obstacles.Add(FindingJson(obstacle));
      }
      PrintJson({{"safe", safe}, {"obstacles", obstacles}});
      return safe ? kDone : kRefused;
    }
    std::cout << (safe ? "Yes: " : "No: ") << node
              << (safe ? " can be stopped; everything else goes on" : " is needed") << std::endl;
    for (const v1::HealthFinding& obstacle : check->obstacles()) {
      std::cout << "\n" << FindingText(obstacle);
    }
    return safe ? kDone : kRefused;
  });
}

}  // namespace

void AddHealthCommand(Command& cluster, const Globals& globals, Run& run) {
  Command* health = cluster.AddCommand(
      "health",
      "Show every problem of brokers, controllers and partitions, with its cause and the next "
      "step. For consumer groups, use 'group list'. The exit "
      "code is 0 if the cluster is healthy, 1 if not, and 3 if no controller answers. A cluster "
      "that has only warnings is healthy");
  auto wait = std::make_shared<bool>(false);
  health->AddFlag("--wait", *wait, "Wait until the cluster is healthy, at most for --timeout");
  health->OnParsed(
      [&globals, &run, wait] { run = [&globals, wait] { return ShowHealth(globals, *wait); }; });
}

void AddSafeToStopCommand(Command& group, NodeRole role, const Globals& globals, Run& run) {
  const std::string node = role == NodeRole::kBroker ? "broker" : "controller";
  Command* command = group.AddCommand(
      "safe-to-stop",
      absl::StrCat("Check whether a ", node,
                   " can be stopped or restarted without making anything else unavailable. The "
                   "exit code is 0 if it can, and 1 if not"));
  struct Arguments {
    int32_t id = 0;
    bool wait = false;
  };
  auto arguments = std::make_shared<Arguments>();
  command->AddOption("id", arguments->id, absl::StrCat("The id of the ", node))
      ->Required()
      ->Check(Range(0, INT32_MAX));
  command->AddFlag("--wait", arguments->wait,
                   "Wait until it can be stopped, at most for --timeout");
  command->OnParsed([&globals, &run, arguments, role, node] {
    run = [&globals, arguments, role, node] {
      v1::CheckStopRequest request;
      if (role == NodeRole::kBroker) {
        request.set_broker_id(arguments->id);
      } else {
        request.set_controller_id(arguments->id);
      }
      return CheckStop(globals, request, absl::StrCat(node, " ", arguments->id), arguments->wait);
    };
  });
}

}  // namespace conclave::tools
