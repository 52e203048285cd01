#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_join.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/quorum/commands.h"
#include "tools/cli/quorum/voter_request.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

// A controller that has just started needs a moment to find the leader.
constexpr Duration kObserverWait = Duration::Seconds(5);

// Calls `attempt` until it returns something other than NOT_READY, or the time has passed.
template <class Attempt>
auto Repeat(Duration limit, Attempt attempt) {
  const SystemClock clock;
  const MonotonicTime deadline = clock.Now() + limit;
  for (;;) {
    auto result = attempt();
    if (ErrorCodeOf(result.status()) != v1::NOT_READY || clock.Now() >= deadline) return result;
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
}

absl::StatusOr<v1::DescribeQuorumResponse> AskLeader(const Globals& globals,
                                                     AdminSession& session) {
  // Only the active controller answers DescribeCluster, so DescribeQuorum then goes to it, too.
  return Repeat(
      Duration::Seconds(globals.timeout_seconds),
      [&]() -> absl::StatusOr<v1::DescribeQuorumResponse> {
        const auto cluster =
            session.Call(&client::AdminClient::DescribeCluster, v1::DescribeClusterRequest());
        if (!cluster.ok()) return cluster.status();
        auto quorum =
            session.Call(&client::AdminClient::DescribeQuorum, v1::DescribeQuorumRequest());
        if (quorum.ok() && quorum->leader_id() < 0)
          return MakeError(v1::NOT_READY,
                           "the quorum has no active controller; see 'conclave quorum status'");
        return quorum;
      });
}

int PrintVoters(const Globals& globals, AdminSession& session) {
  const auto quorum = AskLeader(globals, session);
  if (!quorum.ok()) return Report(quorum.status());
  std::vector<int32_t> voters;
  Json list = Json::Array();
  for (const v1::QuorumMember& voter : quorum->voters()) {
    voters.push_back(voter.node_id());
    list.Add(voter.node_id());
  }
  if (globals.json()) {
    PrintJson({{"voters", list}, {"leader_id", quorum->leader_id()}});
    return kDone;
  }
  std::cout << "Voters: " << absl::StrJoin(voters, ", ")
            << ". Active controller: " << quorum->leader_id() << ". The quorum needs "
            << voters.size() / 2 + 1 << " of " << voters.size() << " voters.\n";
  return kDone;
}

// Repeats a request that takes one step at a time until the change is complete.
template <class Request, class Response>
int Complete(const Globals& globals, AdminSession& session,
             void (client::AdminClient::*method)(Request, client::AdminClient::Done<Response>),
             const Request& request) {
  const auto last =
      Repeat(Duration::Seconds(globals.timeout_seconds), [&]() -> absl::StatusOr<Response> {
        auto response = session.Call(method, request);
        if (!response.ok() || response->waiting_for().empty()) return response;
        return MakeError(v1::NOT_READY, "the change is not complete after ",
                         globals.timeout_seconds, " s: ", response->waiting_for(),
                         ". Check 'conclave quorum status', and repeat the command to continue");
      });
  return last.ok() ? PrintVoters(globals, session) : Report(last.status());
}

int ChangeVoters(const Globals& globals, const VoterArguments& arguments) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    absl::Status asked;
    const auto request = Repeat(std::min(kObserverWait, Duration::Seconds(globals.timeout_seconds)),
                                [&]() -> absl::StatusOr<v1::ChangeVotersRequest> {
                                  const auto quorum = AskLeader(globals, session);
                                  asked = quorum.status();
                                  return quorum.ok() ? MakeVoterRequest(*quorum, arguments) : asked;
                                });
    if (!asked.ok()) return Report(asked);
    if (!request.ok())
      return Report(MakeError(v1::INVALID_REQUEST, std::string(request.status().message())));
    return Complete(globals, session, &client::AdminClient::ChangeVoters, *request);
  });
}

int TransferLeader(const Globals& globals, int32_t node) {
  return WithSession(globals, [&](AdminSession& session) {
    v1::TransferLeaderRequest request;
    request.set_node_id(node);
    return Complete(globals, session, &client::AdminClient::TransferLeader, request);
  });
}

}  // namespace

void AddVoterCommands(Command& quorum, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<VoterArguments>();
  const Run change = [&globals, arguments] { return ChangeVoters(globals, *arguments); };

  Command* add = quorum.AddCommand(
      "add-voter", "Make a new controller a voter, once it has copied the metadata");
  add->AddOption("id", arguments->add, "Node id of the new controller")->Required();
  add->OnParsed([&run, change] { run = change; });

  Command* remove = quorum.AddCommand(
      "remove-voter",
      "Remove a controller from the voters. It stays an observer until you stop it");
  remove
      ->AddOption("id", arguments->remove, "Node id of the voter; it may be the active controller")
      ->Required();
  remove->OnParsed([&run, change] { run = change; });

  Command* replace = quorum.AddCommand(
      "replace-voter",
      "Replace a voter by a new controller, for example after the loss of its disk");
  replace->AddOption("id", arguments->remove, "Node id of the old voter")->Required();
  replace->AddOption("--with", arguments->add,
                     "Node id of the new controller (default: the same id)");
  replace->OnParsed([&run, change, arguments] {
    if (!arguments->add) arguments->add = arguments->remove;
    run = change;
  });

  for (Command* command : {add, replace}) {
    command->AddOption(
        "--directory-id", arguments->directory_id,
        "Directory id of the new controller, if another running controller has its node id");
    command->Footer(
        "First format an empty directory with 'conclave node format-directory', without "
        "--initial-voters.\nStart the new controller on it with controller.bootstrap=ID@HOST:PORT "
        "of a running one.");
  }

  auto successor = std::make_shared<int32_t>();
  Command* transfer =
      quorum.AddCommand("transfer-leader", "Make another voter the active controller");
  transfer->AddOption("id", *successor, "Node id of the voter")->Required();
  transfer->OnParsed([&globals, &run, successor] {
    run = [&globals, successor] { return TransferLeader(globals, *successor); };
  });
}

}  // namespace conclave::tools
