#include <string>

#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/cluster/commands.h"

namespace conclave::tools {

Command* AddLocalCommand(Command& cluster, const char* name, const char* help, std::string& dir) {
  dir = ".conclave";
  Command* command = cluster.AddCommand(name, help);
  command->Heading("Commands for a local cluster, which runs on this machine for trials and tests");
  command->AddOption("--dir", dir, "Directory of the cluster")
      ->Check(NotEmpty())
      ->Suggest(Suggestion::kFiles)
      ->ShowDefault();
  return command;
}

Command& AddClusterCommands(Command& app, const Globals& globals, Run& run) {
  Command* cluster = app.AddGroup(
      "cluster",
      "Check, prepare, restart or upgrade a cluster, or run a whole cluster on this machine, for "
      "trials and tests");
  AddHealthCommand(*cluster, globals, run);
  AddPrepareCommand(*cluster, globals, run);
  AddUpgradeCommand(*cluster, globals, run);
  AddStartCommand(*cluster, globals, run);
  AddAddBrokerCommand(*cluster, globals, run);
  AddProcessCommands(*cluster, globals, run);
  return *cluster;
}

}  // namespace conclave::tools
