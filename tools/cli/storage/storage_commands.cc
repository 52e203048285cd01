#include <iostream>
#include <memory>

#include "absl/strings/str_cat.h"
#include "common/error/error.h"
#include "common/fs/posix_file_system.h"
#include "common/identity/identity.h"
#include "common/random/entropy.h"
#include "common/random/random.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/storage/commands.h"
#include "tools/storage/format.h"

namespace conclave::tools {
namespace {

void Show(const Globals& globals, const std::string& directory, const Identity& identity) {
  if (globals.json()) {
    return PrintJson({{"data_dir", directory},
                      {"role", RoleName(identity.role)},
                      {"node_id", identity.node_id},
                      {"cluster_id", identity.cluster_id.ToString()},
                      {"directory_id", identity.directory_id.ToString()}});
  }
  PrintTable({"DATA DIR", "ROLE", "NODE ID", "CLUSTER ID", "DIRECTORY ID"},
             {{directory, RoleName(identity.role), std::to_string(identity.node_id),
               identity.cluster_id.ToString(), identity.directory_id.ToString()}});
}

struct FormatArguments {
  std::string directory;
  std::string role;
  int32_t node_id = -1;
  std::string cluster_id;
  std::string initial_voters;
};

int Format(const Globals& globals, const FormatArguments& arguments) {
  const auto cluster_id = ClusterId::Parse(arguments.cluster_id);
  if (!cluster_id || cluster_id->IsNone()) {
    return Report(MakeError(
        v1::INVALID_REQUEST,
        absl::StrCat("\"", arguments.cluster_id,
                     "\" is not a cluster id; 'conclave storage random-id' generates one")));
  }
  FormatRequest request;
  request.directory = arguments.directory;
  request.role = arguments.role == "controller" ? NodeRole::kController : NodeRole::kBroker;
  request.node_id = arguments.node_id;
  request.cluster_id = *cluster_id;
  request.initial_voters = arguments.initial_voters;
  PosixFileSystem fs;
  Random random(EntropySeed());
  const auto identity = FormatStorage(fs, request, random);
  if (!identity.ok()) return Report(identity.status());
  Show(globals, request.directory, *identity);
  return kDone;
}

int Info(const Globals& globals, const std::string& directory) {
  PosixFileSystem fs;
  const auto identity = ReadIdentity(fs, directory);
  if (absl::IsNotFound(identity.status())) {
    return Report(
        MakeError(v1::INVALID_REQUEST,
                  absl::StrCat(directory, " is not formatted: it has no ", kIdentityFileName)));
  }
  if (!identity.ok()) return Report(identity.status());
  Show(globals, directory, *identity);
  return kDone;
}

int RandomId(const Globals& globals) {
  Random random(EntropySeed());
  const uint64_t high = random.Next();
  const std::string id = ClusterId::FromRandom(high, random.Next()).ToString();
  if (globals.json()) {
    PrintJson({{"id", id}});
  } else {
    std::cout << id << std::endl;
  }
  return kDone;
}

}  // namespace

void AddStorageCommands(Command& app, const Globals& globals, Run& run) {
  Command* storage = app.AddGroup("storage", "Manage the data directories of nodes");

  auto arguments = std::make_shared<FormatArguments>();
  Command* format = storage->AddCommand(
      "format", "Prepare an empty directory as the data directory of a new node");
  format->AddOption("--data-dir", arguments->directory, "Directory to format")
      ->Check(NotEmpty())
      ->Suggest(Suggestion::kFiles)
      ->Required();
  format->AddOption("--role", arguments->role, "Role of the node")
      ->Required()
      ->Check(OneOf({"controller", "broker"}));
  format
      ->AddOption("--node-id,--broker-id", arguments->node_id,
                  "Id of the node (node.id or broker.id), 0 or more")
      ->Required();
  format
      ->AddOption("--cluster-id", arguments->cluster_id,
                  "Id of the cluster, the same for all its nodes. 'conclave storage random-id' "
                  "generates one")
      ->Required();
  format->AddOption(
      "--initial-voters", arguments->initial_voters,
      "For the first controllers of a new cluster: all of them, as id@host:port#directory-id, "
      "separated by commas. Use the same text for each controller. Generate each directory-id "
      "with 'conclave storage random-id'. Without this option a controller joins an existing "
      "cluster as an observer, and needs the setting controller.bootstrap");
  format->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] { return Format(globals, *arguments); };
  });

  auto directory = std::make_shared<std::string>();
  Command* info = storage->AddCommand("info", "Show which node a data directory belongs to");
  info->AddOption("--data-dir", *directory, "Directory to show")
      ->Suggest(Suggestion::kFiles)
      ->Required();
  info->OnParsed([&globals, &run, directory] {
    run = [&globals, directory] { return Info(globals, *directory); };
  });

  Command* random_id =
      storage->AddCommand("random-id", "Generate a random id for a cluster or a directory");
  random_id->OnParsed([&globals, &run] { run = [&globals] { return RandomId(globals); }; });
}

}  // namespace conclave::tools
