#include <filesystem>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/fs/file_system.h"
#include "common/base/random/entropy.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/cluster/commands.h"
#include "tools/node/cluster_plan.h"
#include "tools/node/prepared_cluster.h"

namespace conclave::tools {
namespace {

struct PrepareArguments {
  std::string directory;
  std::vector<std::string> controllers;
  std::vector<std::string> brokers;
  std::vector<std::string> extra_hosts;
};

void ShowPrepared(const Globals& globals, const std::string& directory, const ClusterPlan& plan,
                  ClusterId id) {
  Json nodes = Json::Array();
  std::vector<std::vector<std::string>> rows;
  for (const PlannedNode& node : plan.nodes()) {
    const std::string command = "conclave node run " + node.name();
    nodes.Add({{"name", node.name()},
               {"directory", JoinPath(directory, node.name())},
               {"endpoint", ToString(node.grpc)},
               {"http", ToString(node.http)},
               {"kafka", node.kafka ? Json(ToString(*node.kafka)) : Json()},
               {"command", command}});
    rows.push_back({node.grpc.host, JoinPath(directory, node.name()), command});
  }
  const std::string authority = JoinPath(directory, kAuthorityFolder);
  std::error_code ignored;
  const std::string credentials =
      std::filesystem::absolute(JoinPath(directory, kAdminFolder), ignored) / "client.toml";
  if (globals.json()) {
    return PrintJson({{"cluster_id", id.ToString()},
                      {"authority_dir", authority},
                      {"client_config_file", credentials},
                      {"nodes", nodes}});
  }
  std::cout << "Copy each directory to its machine, and run the command there, the controllers "
               "first:\n\n";
  PrintTable({"MACHINE", "DIRECTORY", "COMMAND"}, rows);
  std::cout << "\nThe command runs the node in the foreground, with its data in that directory. "
               "With the Debian\npackages, run 'sudo conclave-install-node DIRECTORY' instead, "
               "which sets up a service.\n"
               "For other disks or settings, edit the .toml file first.\n\n"
            << "Keep " << directory
            << " safe: it has all keys, and you need it to renew certificates and to add nodes.\n"
            << "When the cluster runs, delete " << JoinPath(directory, "*/controller.voters")
            << ", and log in as the administrator:\n\nexport CONCLAVE_CLIENT_CONFIG=" << credentials
            << "\nconclave cluster health --wait" << std::endl;
}

int Prepare(const Globals& globals, const PrepareArguments& arguments, const ClusterPlan& plan) {
  Random random(EntropySeed());
  const auto id = WritePreparedCluster(arguments.directory, plan, arguments.extra_hosts, random);
  if (!id.ok()) return Report(id.status());
  ShowPrepared(globals, arguments.directory, plan, *id);
  return kDone;
}

}  // namespace

void AddPrepareCommand(Command& cluster, const Globals& globals, Run& run) {
  Command* command = cluster.AddCommand(
      "prepare",
      "Write the settings and certificates for a new, secured cluster on several machines");
  auto arguments = std::make_shared<PrepareArguments>();
  command->AddOption("directory", arguments->directory, "New directory for the files of all nodes")
      ->Check(NotEmpty())
      ->Suggest(Suggestion::kFiles)
      ->Required();
  const auto add_hosts = [&](const char* name, std::vector<std::string>& hosts, const char* help) {
    return command->AddOption(name, hosts, help)
        ->OneValuePerUse()
        ->SplitAt(',')
        ->ValueName("HOSTS");
  };
  add_hosts("--controllers", arguments->controllers,
            "Host names or IP addresses of the controllers, separated by commas; usually three")
      ->Required();
  add_hosts("--brokers", arguments->brokers,
            "Host names or IP addresses of the brokers, separated by commas. They may be the "
            "machines of the controllers")
      ->Required();
  add_hosts(
      "--extra-host", arguments->extra_hosts,
      "A further name at which clients reach the brokers, for their certificates (repeatable)");
  command->Footer(
      "Controllers use the ports 7300 (gRPC) and 7380 (HTTP). Brokers use 7400, 7480 and 9092\n"
      "(Kafka). With HOST:PORT, a node uses PORT, PORT+80 and PORT+1000 instead.");
  command->OnParsed([&globals, &run, arguments] {
    const auto plan = ClusterPlan::Create(arguments->controllers, arguments->brokers);
    if (!plan.ok()) throw WrongUsage(std::string(plan.status().message()));
    run = [&globals, arguments, plan] { return Prepare(globals, *arguments, *plan); };
  });
}

}  // namespace conclave::tools
