#ifndef CONCLAVE_TOOLS_CLI_RESTART_NODE_RESTARTER_H_
#define CONCLAVE_TOOLS_CLI_RESTART_NODE_RESTARTER_H_

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cli/restart/process_watch.h"
#include "tools/cli/restart/restart_order.h"
#include "tools/cli/restart/waiter.h"

namespace conclave::tools {

class AdminSession;

// Restarts single nodes with the operator's command, and checks the cluster before and after.
// docs/decisions/0071-files-bundles-and-restarts.md explains how it detects that a node has
// restarted.
class NodeRestarter {
 public:
  struct Options {
    // The shell command that restarts one node.
    std::string command;
    // If true, restarts a node even if stopping it always causes unavailability, such as the broker
    // of a topic with one replica.
    bool allow_unavailable = false;
  };

  // The session and the waiter must outlive this object.
  NodeRestarter(Options options, AdminSession& session, const Waiter& waiter)
      : options_(std::move(options)), session_(session), waiter_(waiter) {}

  // Returns the named nodes with their current state, in the order of their restarts; see
  // SelectNodes().
  absl::StatusOr<std::vector<RestartNode>> ListNodes(const std::vector<std::string>& names);

  // Returns why the node cannot be stopped now; empty if it can. Returns POLICY_VIOLATION if
  // waiting cannot change that.
  absl::StatusOr<std::string> WhyNodeIsNeeded(const RestartNode& node);

  // Waits until the node can be stopped, and returns its state at that moment.
  absl::StatusOr<RestartNode> WaitUntilSafeToStop(const std::string& name);

  // Runs the command, and waits until the node has restarted and is in sync. `node` must be a fresh
  // result of WaitUntilSafeToStop().
  absl::Status Restart(const RestartNode& node);

  // Returns true if the last run of the operator's command has failed.
  bool has_command_failed() const { return has_command_failed_; }

 private:
  absl::Status RestartBroker(const RestartNode& node);
  absl::Status RestartController(const RestartNode& node);
  absl::Status RunCommandFor(const RestartNode& node);
  // Starts to watch for the exit of the controller's process. Returns once the controller has
  // answered.
  absl::StatusOr<std::unique_ptr<ProcessWatch>> Watch(const RestartNode& node);
  absl::Status WaitForController(const RestartNode& node);

  const Options options_;
  AdminSession& session_;
  const Waiter& waiter_;
  bool has_command_failed_ = false;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RESTART_NODE_RESTARTER_H_
