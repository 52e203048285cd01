#include <algorithm>
#include <iostream>
#include <memory>
#include <string>

#include "absl/strings/ascii.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/posix_file_system.h"
#include "common/base/random/entropy.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/cluster/cluster_description.h"
#include "tools/cli/cluster/commands.h"
#include "tools/cli/cluster/locked_cluster.h"
#include "tools/cli/cluster/node_control.h"
#include "tools/cli/session/cluster_access.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/readiness.h"

namespace conclave::tools {
namespace {

struct AddBrokerArguments {
  std::string dir;
  std::string rack;
};

ValueCheck RackName() {
  return {[](const std::string& text) -> std::string {
    const bool is_valid =
        !text.empty() && text.size() <= 64 && std::ranges::all_of(text, [](char c) {
          return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_' ||
                 c == '.';
        });
    return is_valid ? "" : "write 1 to 64 letters, digits, '-', '_' or '.', such as rack-1";
  }};
}

// Starts the broker that was just added, and waits until it is active.
absl::Status StartNewBroker(FileSystem& fs, const Globals& globals, const ProgramPaths& programs,
                            LocalCluster& cluster) {
  LocalNode& node = cluster.nodes().back();
  std::cerr << "conclave: added " << node.name << (node.rack.empty() ? "" : " in rack ")
            << node.rack
            << "; 'conclave balance status' shows how it gets its share of the replicas"
            << std::endl;
  ASSIGN_OR_RETURN(const auto login, LoginForNodes(globals, cluster));
  RETURN_IF_ERROR(
      cluster.security().WriteClientFiles(cluster.Bootstrap(), cluster.KafkaBootstrap()));
  RETURN_IF_ERROR(cluster.Start(fs, programs, node));
  return WaitUntilNodesTakePart(fs, cluster, login, {&node},
                                Duration::Seconds(globals.timeout_seconds));
}

int AddBroker(const Globals& globals, const AddBrokerArguments& arguments) {
  PosixFileSystem fs;
  const auto programs = FindPrograms(fs);
  if (!programs.ok()) return Report(programs.status());
  auto opened = OpenCluster(fs, globals, arguments.dir);
  if (!opened.ok()) return Report(opened.status());
  LocalCluster& cluster = opened->cluster;
  if (!QuorumRuns(cluster)) {
    return Report(
        MakeError(v1::INVALID_REQUEST,
                  "a new broker needs a majority of the controllers, and too few are running; "
                  "start them with 'conclave cluster start --dir ",
                  arguments.dir, "'"));
  }
  Random random(EntropySeed());
  absl::Status status = cluster.AddBroker(fs, arguments.rack, random);
  if (status.ok()) status = StartNewBroker(fs, globals, *programs, cluster);
  if (!status.ok()) return ReportStart(status);
  ShowCluster(globals, cluster);
  return kDone;
}

}  // namespace

void AddAddBrokerCommand(Command& cluster, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<AddBrokerArguments>();
  Command* command = AddLocalCommand(
      cluster, "add-broker",
      "Add a broker to the running local cluster, and wait until it is active", arguments->dir);
  command
      ->AddOption(
          "--rack", arguments->rack,
          "Rack of the broker (default: the rack with the fewest brokers, if there are racks)")
      ->ValueName("NAME")
      ->Check(RackName());
  command->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] { return AddBroker(globals, *arguments); };
  });
}

}  // namespace conclave::tools
