#include "tools/cli/cluster/node_control.h"

#include <signal.h>

#include <iostream>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "tools/cluster/process.h"

namespace conclave::tools {

void RegisterCluster(FileSystem& fs, const LocalCluster& cluster) {
  for (const std::string& copy : cluster.copies()) {
    std::cerr
        << "conclave: the cluster in " << copy
        << " is a copy of this one, or the other way round. Both have the same ports, so only "
           "one can run at a time; each keeps its own records from now on"
        << std::endl;
  }
  if (const absl::Status registered = cluster.Register(fs); !registered.ok()) {
    std::cerr
        << "conclave: new clusters may get the ports of this one while it is stopped, because "
           "the list of clusters cannot be written: "
        << registered.message() << std::endl;
  }
}

void StartConsoleOrWarn(FileSystem& fs, const Globals& globals, LocalCluster& cluster) {
  const auto program = FindCommandProgram(fs);
  const Duration timeout = Duration::Seconds(globals.timeout_seconds);
  const absl::Status status =
      program.ok() ? cluster.StartConsole(fs, *program, timeout) : program.status();
  if (status.ok()) return;
  std::cerr << "conclave: the cluster runs, but its web console cannot start: " << status.message()
            << ". To try again, run 'conclave cluster start --dir " << cluster.dir() << "'"
            << std::endl;
}

absl::Status AskToStop(const std::vector<LocalNode*>& nodes) {
  for (const int signal : {SIGTERM, SIGCONT}) {
    for (const LocalNode* node : nodes) {
      const absl::Status sent = SendSignal(node->process, signal);
      if (!sent.ok() && !absl::IsNotFound(sent)) return sent;
    }
  }
  return absl::OkStatus();
}

absl::Status WaitUntilStopped(const Globals& globals, const std::vector<LocalNode*>& nodes) {
  for (const LocalNode* node : nodes) {
    if (WaitWhileUsingDisk(node->process, Duration::Seconds(globals.timeout_seconds))) continue;
    return MakeError(v1::REQUEST_TIMED_OUT, node->name, " (pid ", node->process.pid,
                     ") has not stopped, and has not used the disk for ", globals.timeout_seconds,
                     " s; 'conclave cluster kill ", node->name, "' stops it immediately");
  }
  return absl::OkStatus();
}

absl::Status WaitForEarlierStop(const Globals& globals, const std::vector<LocalNode*>& nodes) {
  std::vector<LocalNode*> stopping;
  for (LocalNode* node : nodes) {
    if (!node->stopping || StateOf(node->process) == ProcessState::kGone) continue;
    std::cerr << "conclave: waiting until " << node->name << " has stopped" << std::endl;
    stopping.push_back(node);
  }
  return WaitUntilStopped(globals, stopping);
}

std::vector<LocalNode*> AllNodes(LocalCluster& cluster) {
  std::vector<LocalNode*> nodes;
  for (LocalNode& node : cluster.nodes()) nodes.push_back(&node);
  return nodes;
}

int ReportStart(const absl::Status& status) {
  const int code = Report(status);
  return ErrorCodeOf(status) == v1::NOT_READY ? kRefused : code;
}

std::string DecommissionedText(const std::string& name) {
  return absl::StrCat(name,
                      " was decommissioned, so it cannot run again; 'conclave cluster add-broker' "
                      "adds a new broker");
}

void ReportAndLeaveOutDecommissioned(LocalCluster& cluster) {
  for (const LocalNode& node : cluster.nodes()) {
    if (node.IsDecommissioned())
      std::cerr << "conclave: " << DecommissionedText(node.name) << std::endl;
  }
  cluster.LeaveOutDecommissioned();
}

}  // namespace conclave::tools
