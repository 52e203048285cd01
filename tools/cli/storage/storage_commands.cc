#include <iostream>
#include <memory>

#include "common/base/error/error.h"
#include "common/base/fs/posix_file_system.h"
#include "common/base/random/entropy.h"
#include "common/base/random/random.h"
#include "common/data/identity/identity.h"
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
  std::string like;
  bool allow_shared_disk = false;
};

absl::StatusOr<FormatRequest> FormatRequestOf(FileSystem& fs, const FormatArguments& arguments) {
  if (!arguments.like.empty())
    return RequestForSameBroker(fs, arguments.directory, arguments.like,
                                arguments.allow_shared_disk);
  const auto cluster_id = ClusterId::Parse(arguments.cluster_id);
  if (!cluster_id || cluster_id->IsNone()) {
    return MakeError(v1::INVALID_REQUEST, "\"", arguments.cluster_id,
                     "\" is not a cluster id; 'conclave node random-id' generates one");
  }
  FormatRequest request;
  request.directory = arguments.directory;
  request.role = arguments.role == "controller" ? NodeRole::kController : NodeRole::kBroker;
  request.node_id = arguments.node_id;
  request.cluster_id = *cluster_id;
  request.initial_voters = arguments.initial_voters;
  return request;
}

int Format(const Globals& globals, const FormatArguments& arguments) {
  PosixFileSystem fs;
  const auto request = FormatRequestOf(fs, arguments);
  if (!request.ok()) return Report(request.status());
  Random random(EntropySeed());
  const auto identity = FormatStorage(fs, *request, random);
  if (!identity.ok()) return Report(identity.status());
  Show(globals, request->directory, *identity);
  return kDone;
}

int Info(const Globals& globals, const std::string& directory) {
  PosixFileSystem fs;
  const auto identity = ReadIdentity(fs, directory);
  if (absl::IsNotFound(identity.status())) {
    return Report(MakeError(v1::INVALID_REQUEST, directory, " is not formatted: it has no ",
                            kIdentityFileName));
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

void AddFormatCommand(Command& storage, const char* name, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<FormatArguments>();
  Command* format = storage.AddCommand(
      name, "Prepare an empty directory for a new node, or as a new disk of a broker");
  format->AddOption("--data-dir", arguments->directory, "Directory to format")
      ->Check(NotEmpty())
      ->Suggest(Suggestion::kFiles)
      ->Required();
  Option* role = format->AddOption("--role", arguments->role, "Role of the node")
                     ->Check(OneOf({"controller", "broker"}));
  Option* node = format->AddOption("--node-id,--broker-id", arguments->node_id,
                                   "Id of the node (node.id or broker.id), 0 or more");
  Option* cluster =
      format->AddOption("--cluster-id", arguments->cluster_id,
                        "Id of the cluster, the same for all its nodes. 'conclave node random-id' "
                        "generates one");
  Option* voters = format->AddOption(
      "--initial-voters", arguments->initial_voters,
      "For the first controllers of a new cluster: all of them, as id@host:port#directory-id, "
      "separated by commas. Use the same text for each controller. Generate each directory-id "
      "with 'conclave node random-id'. Without this option a controller joins an existing "
      "cluster as an observer, and needs the setting controller.bootstrap");
  Option* like = format
                     ->AddOption("--like", arguments->like,
                                 "Another data directory of the same broker, from which the role "
                                 "and both ids are taken")
                     ->ValueName("DIR")
                     ->Check(NotEmpty())
                     ->Suggest(Suggestion::kFiles);
  for (Option* other : {role, node, cluster, voters}) like->Excludes(other);
  format
      ->AddFlag("--allow-shared-disk", arguments->allow_shared_disk,
                "With --like: accept a directory on the root file system, or on the same one as "
                "the other directory")
      ->Needs(like);
  format->Footer(
      "A new node needs --role, --node-id and --cluster-id. A new disk of a broker needs only "
      "--like.\nSee 'Add a disk' and 'Replace a disk' in docs/operations.md.");
  format->OnParsed([&globals, &run, arguments, role, node, cluster] {
    if (arguments->like.empty() &&
        (role->count() == 0 || node->count() == 0 || cluster->count() == 0)) {
      throw WrongUsage(
          "--role, --node-id and --cluster-id are required, or --like for a new disk of a broker");
    }
    run = [&globals, arguments] { return Format(globals, *arguments); };
  });
}

void AddDirectoryCommands(Command* storage, const char* format, const char* describe,
                          const Globals& globals, Run& run) {
  AddFormatCommand(*storage, format, globals, run);

  auto directory = std::make_shared<std::string>();
  Command* info = storage->AddCommand(describe, "Show which node a data directory belongs to");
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

}  // namespace

void AddStorageCommands(Command& app, const Globals& globals, Run& run) {
  AddDirectoryCommands(&app.CommandNamed("node"), "format-directory", "describe", globals, run);
  Command* old = app.AddGroup("storage", "These commands are now a part of 'conclave node'");
  old->Hide();
  AddDirectoryCommands(old, "format", "info", globals, run);
}

}  // namespace conclave::tools
