#include <signal.h>

#include <algorithm>
#include <iostream>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/fs/posix_file_system.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/confirmation.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/cluster/cluster_description.h"
#include "tools/cli/cluster/commands.h"
#include "tools/cli/cluster/locked_cluster.h"
#include "tools/cli/cluster/node_control.h"
#include "tools/cli/session/cluster_access.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/process.h"
#include "tools/cluster/readiness.h"

namespace conclave::tools {
namespace {

struct ProcessArguments {
  std::string dir;
  std::vector<std::string> names;
  bool all = false;
  bool yes = false;
  std::string signal = "KILL";
};

int Status(const Globals& globals, const ProcessArguments& arguments) {
  PosixFileSystem fs;
  const auto cluster = LocalCluster::Load(fs, arguments.dir);
  if (!cluster.ok()) return Report(cluster.status());
  ShowCluster(globals, *cluster);
  return kDone;
}

// Returns the named nodes in the order of their names on the command line, or all nodes, brokers
// first.
absl::StatusOr<std::vector<LocalNode*>> Chosen(LocalCluster& cluster,
                                               const ProcessArguments& arguments) {
  std::vector<LocalNode*> nodes;
  if (arguments.all == !arguments.names.empty()) {
    return MakeError(v1::INVALID_REQUEST, "name one or more nodes, or use --all");
  }
  for (const std::string& name : arguments.names) {
    LocalNode* node = cluster.Find(name);
    if (std::ranges::count(cluster.decommissioned(), name, &LocalNode::name) > 0) {
      return MakeError(v1::INVALID_REQUEST, DecommissionedText(name));
    }
    if (node == nullptr) {
      std::string names;
      for (const LocalNode& known : cluster.nodes()) absl::StrAppend(&names, " ", known.name);
      return MakeError(v1::INVALID_REQUEST, "there is no node ", name, "; the nodes are", names);
    }
    if (std::find(nodes.begin(), nodes.end(), node) == nodes.end()) nodes.push_back(node);
  }
  if (!arguments.all) return nodes;
  for (const NodeRole role : {NodeRole::kBroker, NodeRole::kController}) {
    for (LocalNode& node : cluster.nodes()) {
      if (node.role == role) nodes.push_back(&node);
    }
  }
  return nodes;
}

int Stop(const Globals& globals, const ProcessArguments& arguments) {
  PosixFileSystem fs;
  auto opened = OpenCluster(fs, globals, arguments.dir);
  if (!opened.ok()) return Report(opened.status());
  LocalCluster& cluster = opened->cluster;
  if (const absl::Status stopped = cluster.console().Stop(); !stopped.ok()) return Report(stopped);
  // The brokers need the controllers for a clean stop.
  for (const NodeRole role : {NodeRole::kBroker, NodeRole::kController}) {
    std::vector<LocalNode*> nodes = AllNodes(cluster);
    std::erase_if(nodes, [role](const LocalNode* node) { return node->role != role; });
    cluster.MarkStopping(fs, nodes);
    absl::Status status = AskToStop(nodes);
    if (status.ok()) status = WaitUntilStopped(globals, nodes);
    if (!status.ok()) return Report(status);
  }
  ShowCluster(globals, cluster);
  return kDone;
}

// Sends the signal to the nodes, and waits for their end if the signal ends a process.
absl::Status SignalNodes(const Globals& globals, const std::vector<LocalNode*>& nodes, int signal,
                         bool is_all) {
  size_t hit = 0;
  std::string missed;
  // Sends the signal to all nodes before it waits for any of them, so that they stop at the same
  // time, as in a power failure.
  for (const LocalNode* node : nodes) {
    const absl::Status sent = SendSignal(node->process, signal);
    if (absl::IsNotFound(sent)) {
      absl::StrAppend(&missed, missed.empty() ? "" : ", ", node->name);
      continue;
    }
    if (!sent.ok()) return sent;
    ++hit;
  }
  if (is_all && hit == 0) return MakeError(v1::INVALID_REQUEST, "no node is running");
  if (signal == SIGKILL || signal == SIGTERM) {
    for (const LocalNode* node : nodes) {
      if (WaitUntilGone(node->process, Duration::Seconds(globals.timeout_seconds))) continue;
      return MakeError(v1::REQUEST_TIMED_OUT, node->name, " (pid ", node->process.pid,
                       ") is still running after ", globals.timeout_seconds, " s");
    }
  }
  if (is_all || missed.empty()) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, missed, hit + 1 == nodes.size() ? " is" : " are",
                   " not running", hit > 0 ? "; the signal was sent to the others" : "");
}

int Kill(const Globals& globals, const ProcessArguments& arguments) {
  static const std::map<std::string, int> kSignals = {
      {"KILL", SIGKILL}, {"TERM", SIGTERM}, {"STOP", SIGSTOP}, {"CONT", SIGCONT}};
  PosixFileSystem fs;
  auto opened = OpenCluster(fs, globals, arguments.dir);
  if (!opened.ok()) return Report(opened.status());
  LocalCluster& cluster = opened->cluster;
  const auto nodes = Chosen(cluster, arguments);
  if (!nodes.ok()) return Report(nodes.status());
  const int signal = kSignals.at(arguments.signal);
  if (signal == SIGTERM) cluster.MarkStopping(fs, *nodes);
  absl::Status status = SignalNodes(globals, *nodes, signal, arguments.all);
  // Scripts delete the directory after 'kill --all'. No command could find the console after that.
  if (arguments.all && (signal == SIGKILL || signal == SIGTERM))
    status.Update(cluster.console().Stop());
  if (!status.ok()) return Report(status);
  ShowCluster(globals, cluster);
  return kDone;
}

int Restart(const Globals& globals, const ProcessArguments& arguments) {
  PosixFileSystem fs;
  const auto programs = FindPrograms(fs);
  if (!programs.ok()) return Report(programs.status());
  auto opened = OpenCluster(fs, globals, arguments.dir);
  if (!opened.ok()) return Report(opened.status());
  LocalCluster& cluster = opened->cluster;
  const auto nodes = Chosen(cluster, arguments);
  if (!nodes.ok()) return Report(nodes.status());
  if (!arguments.all) {
    cluster.MarkStopping(fs, *nodes);
    if (const absl::Status asked = AskToStop(*nodes); !asked.ok()) return Report(asked);
  }
  const absl::Status waited = WaitForEarlierStop(globals, *nodes);
  if (!waited.ok()) return Report(waited);
  std::vector<LocalNode*> stopped = *nodes;
  std::erase_if(
      stopped, [](const LocalNode* node) { return StateOf(node->process) != ProcessState::kGone; });
  const auto login = LoginForNodes(globals, cluster);
  if (!login.ok()) return Report(login.status());
  absl::Status status = cluster.CheckBeforeStart(fs, stopped);
  if (status.ok()) RegisterCluster(fs, cluster);
  for (LocalNode* node : stopped) {
    if (status.ok()) status = cluster.Start(fs, *programs, *node);
  }
  if (status.ok()) {
    status = WaitUntilNodesTakePart(fs, cluster, *login, stopped,
                                    Duration::Seconds(globals.timeout_seconds));
  }
  if (!status.ok()) return ReportStart(status);
  const bool has_failed =
      !arguments.all && std::ranges::any_of(stopped, &LocalNode::IsDecommissioned);
  ReportAndLeaveOutDecommissioned(cluster);
  // A cluster that has never had a console does not get one here.
  if (arguments.all && cluster.console().stored().listener)
    StartConsoleOrWarn(fs, globals, cluster);
  ShowCluster(globals, cluster);
  return has_failed ? kRefused : kDone;
}

int DeleteCluster(const Globals& globals, const ProcessArguments& arguments) {
  PosixFileSystem fs;
  auto opened = OpenCluster(fs, globals, arguments.dir);
  if (!opened.ok()) return Report(opened.status());
  LocalCluster& cluster = opened->cluster;
  if (!arguments.yes) {
    std::cerr << "This deletes the local cluster in " << cluster.dir() << " with all its records."
              << std::endl;
    if (!AskForConfirmation()) return kRefused;
  }
  if (const absl::Status deleted = cluster.Delete(Duration::Seconds(globals.timeout_seconds));
      !deleted.ok())
    return Report(deleted);
  if (globals.json()) {
    PrintJson({{"deleted", cluster.dir()}});
  } else {
    std::cout << "Deleted the local cluster in " << cluster.dir() << "." << std::endl;
  }
  return kDone;
}

}  // namespace

void AddProcessCommands(Command& cluster, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<ProcessArguments>();
  const auto add = [&](const char* verb, const char* help,
                       int (*command)(const Globals&, const ProcessArguments&)) {
    Command* sub = AddLocalCommand(cluster, verb, help, arguments->dir);
    sub->OnParsed([&globals, &run, arguments, command] {
      run = [&globals, arguments, command] { return command(globals, *arguments); };
    });
    return sub;
  };
  add("status", "Show the nodes, whether they are running, and the address of the web console",
      Status);
  add("stop", "Stop all nodes and the web console, and keep the data", Stop);
  add("delete",
      "End all nodes, and delete their files with all records. A bucket keeps its objects",
      DeleteCluster)
      ->AddFlag("--yes", arguments->yes, "Do not ask for confirmation");
  for (auto& [verb, help, command] :
       {std::tuple{"kill", "Send a signal to the named nodes, or to all nodes with --all", &Kill},
        std::tuple{"restart",
                   "Stop the named nodes if they run, start them, and wait until they are ready",
                   &Restart}}) {
    Command* sub = add(verb, help, command);
    sub->AddOption("name", arguments->names, "Names of the nodes, such as broker-1");
    sub->AddFlag(
        "--all", arguments->all,
        command == &Kill
            ? "Select all nodes. KILL and TERM also end the web console"
            : "Start all nodes that do not run, and the web console if the cluster has had one");
    if (command == &Kill) {
      sub->AddOption("--signal", arguments->signal, "Signal to send")
          ->Check(OneOf({"KILL", "TERM", "STOP", "CONT"}))
          ->ShowDefault();
    }
  }
}

}  // namespace conclave::tools
