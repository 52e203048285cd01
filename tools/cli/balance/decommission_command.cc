#include <poll.h>
#include <unistd.h>

#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/balance/commands.h"
#include "tools/cli/balance/decommission_text.h"
#include "tools/cli/balance/decommission_watch.h"
#include "tools/cli/balance/move_text.h"
#include "tools/cli/balance/progress_printer.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/base/stop_signal.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

using WatchState = DecommissionWatch::State;

// Each request makes the controller ask all brokers and compute a plan.
constexpr Duration kWatchInterval = Duration::Seconds(1);
constexpr int kSignalPollMs = 50;

struct DecommissionArguments {
  int32_t broker = 0;
  std::string directory;
  bool cancel = false;
  bool no_wait = false;

  std::string Subject() const { return DecommissionSubject(broker, directory); }
  std::string CommandLine() const { return DecommissionCommand(broker, directory); }
};

std::string HowToContinue(const DecommissionArguments& arguments) {
  return absl::StrCat("The decommission of ", arguments.Subject(),
                      " continues in the cluster. To watch it, run '", arguments.CommandLine(),
                      "'. To cancel it, add --cancel.");
}

// Prints the result of the command. `state` is its name in JSON.
int PrintOutcome(const Globals& globals, const DecommissionArguments& arguments, const char* state,
                 const std::string& text) {
  if (globals.json()) {
    PrintJson({{"id", arguments.broker},
               {"directory", arguments.directory.empty() ? Json() : Json(arguments.directory)},
               {"state", state}});
  } else {
    std::cout << text << std::endl;
  }
  return kDone;
}

// Shows the progress until the decommission ends. Returns kRunning if a signal arrives before.
absl::StatusOr<WatchState> FollowDecommission(AdminSession& session,
                                              const DecommissionArguments& arguments,
                                              const StopSignal& stop) {
  const SystemClock clock;
  DecommissionWatch watch(arguments.broker, arguments.directory);
  ProgressPrinter printer(std::cerr, isatty(STDERR_FILENO) != 0);
  while (stop.received() == 0) {
    // The client repeats the request during a failover of the controller, until --timeout.
    ASSIGN_OR_RETURN(const auto status,
                     session.Call(&client::AdminClient::GetBalance, v1::GetBalanceRequest()));
    const WatchState state = watch.Update(status);
    if (state != WatchState::kRunning) return state;
    printer.PrintLines(watch.new_obstacles());
    printer.Show(watch.Bar(), watch.progress(), clock.Now());
    const MonotonicTime next = clock.Now() + kWatchInterval;
    while (stop.received() == 0 && clock.Now() < next) poll(nullptr, 0, kSignalPollMs);
  }
  return WatchState::kRunning;
}

int WaitForDecommission(const Globals& globals, AdminSession& session,
                        const DecommissionArguments& arguments, bool is_new) {
  const StopSignal stop;
  std::cerr << "conclave: " << (is_new ? "started" : "watching") << " the decommission of "
            << arguments.Subject() << "; Ctrl-C ends only this command" << std::endl;
  const absl::StatusOr<WatchState> state = FollowDecommission(session, arguments, stop);
  if (!state.ok() || *state == WatchState::kRunning) {
    const int exit_code = state.ok() ? ExitCodeForSignal(stop.received()) : Report(state.status());
    std::cerr << HowToContinue(arguments) << std::endl;
    return exit_code;
  }
  if (*state == WatchState::kBrokerRemoved) {
    return PrintOutcome(globals, arguments, "removed",
                        absl::StrCat("Broker ", arguments.broker,
                                     " has no replicas and was removed from the cluster. If it is "
                                     "running, it stops by itself."));
  }
  if (*state == WatchState::kDirectoryEmpty) {
    return PrintOutcome(
        globals, arguments, "empty",
        absl::StrCat("The ", arguments.Subject(),
                     " has no replicas and gets no new ones. Remove it from data.dirs "
                     "and restart the broker. To use it again instead, run '",
                     arguments.CommandLine(), " --cancel'."));
  }
  return Report(MakeError(
      v1::INVALID_REQUEST, "somebody has cancelled the decommission of ", arguments.Subject(),
      arguments.directory.empty() ? "" : ", or has started the broker without it",
      "; run this command again to start a new one"));
}

absl::StatusOr<v1::DecommissionBrokerResponse> SendRequest(AdminSession& session,
                                                           const DecommissionArguments& arguments) {
  v1::DecommissionBrokerRequest request;
  request.set_broker_id(arguments.broker);
  request.set_directory(arguments.directory);
  request.set_cancel(arguments.cancel);
  return session.Call(&client::AdminClient::DecommissionBroker, request);
}

int Cancel(const Globals& globals, AdminSession& session, const DecommissionArguments& arguments) {
  const auto response = SendRequest(session, arguments);
  if (!response.ok()) return Report(response.status());
  if (response->has_changed()) {
    return PrintOutcome(globals, arguments, "cancelled",
                        absl::StrCat("The decommission of ", arguments.Subject(),
                                     " is cancelled. The balancer may move replicas back to it."));
  }
  const auto status = session.Call(&client::AdminClient::GetBalance, v1::GetBalanceRequest());
  if (!status.ok()) return Report(status.status());
  const std::string why = WhyNotCancelled(*status, arguments.broker, arguments.directory);
  if (!why.empty()) return Report(MakeError(v1::INVALID_REQUEST, why));
  return PrintOutcome(globals, arguments, "none",
                      absl::StrCat("There is no decommission of ", arguments.Subject(),
                                   "; 'conclave balance status' lists all decommissions."));
}

int Begin(const Globals& globals, AdminSession& session, const DecommissionArguments& arguments) {
  // The warnings are prepared first, because the controller removes an empty broker at once.
  std::vector<std::string> warnings;
  if (arguments.directory.empty()) {
    const auto cluster =
        session.Call(&client::AdminClient::DescribeCluster, v1::DescribeClusterRequest());
    if (IsRetriable(cluster.status())) return Report(cluster.status());
    if (cluster.ok()) warnings.push_back(LastOfRackWarning(*cluster, arguments.broker));
  }
  const auto health = session.Call(&client::AdminClient::GetHealth, v1::GetHealthRequest());
  if (IsRetriable(health.status())) return Report(health.status());
  if (health.ok()) warnings.push_back(UnmovedRecordsWarning(*health, arguments.broker));
  const auto response = SendRequest(session, arguments);
  if (!response.ok()) return Report(response.status());
  for (const std::string& warning : warnings) {
    if (!warning.empty()) std::cerr << "conclave: warning: " << warning << std::endl;
  }
  if (arguments.no_wait)
    return PrintOutcome(globals, arguments, "running", HowToContinue(arguments));
  return WaitForDecommission(globals, session, arguments, response->has_changed());
}

int Decommission(const Globals& globals, const DecommissionArguments& arguments) {
  return WithSession(globals, [&](AdminSession& session) {
    return arguments.cancel ? Cancel(globals, session, arguments)
                            : Begin(globals, session, arguments);
  });
}

}  // namespace

void AddDecommissionCommand(Command& broker, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<DecommissionArguments>();
  Command* command = broker.AddCommand(
      "decommission",
      "Move all replicas away from a broker and remove it from the cluster, or empty one of its "
      "data directories. Shows the progress until that is done");
  command->AddOption("id", arguments->broker, "The broker.id of the broker")
      ->Required()
      ->Check(Range(0, INT32_MAX));
  command
      ->AddOption("--directory", arguments->directory,
                  "Empty only this data directory, as 'conclave broker describe' shows it")
      ->ValueName("PATH")
      ->Check(NotEmpty())
      ->Check(Utf8Text());
  Option* cancel = command->AddFlag("--cancel", arguments->cancel,
                                    "Cancel the decommission and its running moves");
  command
      ->AddFlag("--no-wait", arguments->no_wait, "Return as soon as the decommission has started")
      ->Excludes(cancel);
  command->Footer(
      "The cluster stores the decommission, and continues it if this command ends. Run the "
      "command\n"
      "again to watch it. 'conclave balance throttle' sets its speed. See docs/balancing.md.");
  command->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] { return Decommission(globals, *arguments); };
  });
}

}  // namespace conclave::tools
