#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <iostream>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "client/base/denial.h"
#include "client/config/credentials.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/posix_file_system.h"
#include "common/base/random/entropy.h"
#include "common/data/config/settings_file.h"
#include "common/data/identity/identity.h"
#include "common/network/tls/tls_paths.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/node/commands.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cluster/local_cluster.h"
#include "tools/node/node_formatter.h"

namespace conclave::tools {
namespace {

// The operator may start the controllers later than a broker.
constexpr std::chrono::seconds kUsualWaitForControllers{600};
constexpr Duration kQuestionTimeout = Duration::Seconds(3);

struct NodeArguments {
  std::string path;
  bool replaces_lost_disk = false;
};

// Asks the controllers, with the broker's own certificate, whether they know its id.
absl::StatusOr<bool> AskIsRegistered(const Globals& globals, const NodeFiles& broker) {
  const TlsPaths paths = TlsPaths::InDirectory(broker.security.tls_dir);
  ASSIGN_OR_RETURN(auto login, client::LoadCredentials({.ca_file = paths.ca_file,
                                                        .cert_file = paths.cert_file,
                                                        .key_file = paths.key_file}));
  login.allows_plain_text = broker.security.insecure;
  const auto end = std::chrono::steady_clock::now() +
                   (globals.timeout_given ? std::chrono::seconds(globals.timeout_seconds)
                                          : kUsualWaitForControllers);
  for (int attempt = 0;; ++attempt) {
    // Each attempt uses a new session, which resolves the host names again and starts without a
    // backoff.
    AdminSession session({broker.controllers, login}, kQuestionTimeout);
    const auto cluster = session.Call(&client::AdminClient::DescribeCluster, {});
    if (cluster.ok()) {
      return std::ranges::any_of(cluster->brokers(),
                                 [&](const auto& each) { return each.broker_id() == broker.id; });
    }
    if (client::IsDenial(cluster.status()) || std::chrono::steady_clock::now() >= end)
      return cluster.status();
    if (attempt % 10 == 0) {
      std::cerr << "conclave: a new broker needs an answer of the controllers. Start a majority of "
                   "them; this command waits. "
                << cluster.status().message() << std::endl;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

absl::StatusOr<std::vector<std::string>> FormatIfNew(const Globals& globals, const NodeFiles& node,
                                                     const NodeArguments& arguments) {
  PosixFileSystem fs;
  Random random(EntropySeed());
  NodeFormatter formatter(
      fs, node, [&] { return AskIsRegistered(globals, node); }, random);
  ASSIGN_OR_RETURN(auto formatted, formatter.Format(arguments.replaces_lost_disk));
  for (const std::string& directory : formatted) {
    std::cerr << "conclave: formatted " << directory << " for " << RoleName(node.role) << " "
              << node.id << std::endl;
  }
  for (const std::string& directory : node.data_dirs) {
    if (!absl::IsNotFound(ReadIdentity(fs, directory).status())) continue;
    std::cerr << "conclave: " << directory
              << " is not formatted, so the broker runs without it. Mount its disk. For a new "
                 "disk, see 'Add a disk' in docs/operations.md"
              << std::endl;
  }
  return formatted;
}

int FormatNode(const Globals& globals, const NodeArguments& arguments) {
  const auto node = NodeFiles::Load(arguments.path, ProcessEnvironment());
  if (!node.ok()) return Report(node.status());
  const auto formatted = FormatIfNew(globals, *node, arguments);
  if (!formatted.ok()) return Report(formatted.status());
  Json all = Json::Array();
  Json now = Json::Array();
  for (const std::string& directory : node->data_dirs) all.Add(directory);
  for (const std::string& directory : *formatted) now.Add(directory);
  if (globals.json()) {
    PrintJson({{"role", RoleName(node->role)},
               {"node_id", node->id},
               {"data_dirs", all},
               {"formatted", now}});
  } else if (formatted->empty()) {
    std::cout << "The node is formatted already. Nothing was changed." << std::endl;
  }
  return kDone;
}

// Replaces this process by the server of the node. Returns only after an error.
int ExecuteServer(const NodeFiles& node, const ProgramPaths& programs, const char* option) {
  const std::string& program =
      node.role == NodeRole::kBroker ? programs.broker : programs.controller;
  execl(program.c_str(), program.c_str(), "--config", node.config_file.c_str(), option, nullptr);
  return Report(
      MakeError(v1::UNKNOWN_SERVER_ERROR, "cannot run ", program, ": ", std::strerror(errno)));
}

int RunNode(const Globals& globals, const NodeArguments& arguments) {
  const auto node = NodeFiles::Load(arguments.path, ProcessEnvironment());
  if (!node.ok()) return Report(node.status());
  PosixFileSystem fs;
  const auto programs = FindPrograms(fs);
  if (!programs.ok()) return Report(programs.status());
  const auto formatted = FormatIfNew(globals, *node, arguments);
  if (!formatted.ok()) return Report(formatted.status());
  return ExecuteServer(*node, *programs, nullptr);
}

int CheckNode(const Globals&, const NodeArguments& arguments) {
  const auto node = NodeFiles::Load(arguments.path, ProcessEnvironment());
  if (!node.ok()) return Report(node.status());
  PosixFileSystem fs;
  const auto programs = FindPrograms(fs);
  return programs.ok() ? ExecuteServer(*node, *programs, "--check") : Report(programs.status());
}

}  // namespace

void AddNodeCommands(Command& app, const Globals& globals, Run& run) {
  Command* group =
      app.AddGroup("node", "Check, format and run one controller or broker on this machine");
  auto arguments = std::make_shared<NodeArguments>();
  const auto add = [&](const char* name, const char* help,
                       int (*action)(const Globals&, const NodeArguments&)) {
    Command* command = group->AddCommand(name, help);
    command
        ->AddOption(
            "path", arguments->path,
            "Configuration file of the node, or the directory that has its controller.toml, "
            "broker.toml or conclave.toml")
        ->Check(NotEmpty())
        ->Suggest(Suggestion::kFiles)
        ->Required();
    command->Footer(
        "A controller is new if the file controller.voters is beside its configuration; this\n"
        "command deletes that file. A broker is new if the controllers do not know its id; this\n"
        "command waits ten minutes for them, or as long as --timeout says.");
    command->OnParsed([&globals, &run, arguments, action] {
      run = [&globals, arguments, action] { return action(globals, *arguments); };
    });
    return command;
  };
  add("run", "Format the node if it is new, and run it in the foreground", RunNode);
  // 'run' does not have this option, because an operator might leave it in a start script.
  add("format", "Format the node if it is new", FormatNode)
      ->AddFlag("--replace-lost-disk", arguments->replaces_lost_disk,
                "Format every empty data directory, although the node has run before. The "
                "cluster gives up the data that was there");
  add("check", "Check the settings, directories and certificates of the node without starting it",
      CheckNode)
      ->Footer("The command changes nothing, and also works while the node runs.");
}

}  // namespace conclave::tools
