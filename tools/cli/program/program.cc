#include "tools/cli/program/program.h"

#include <initializer_list>

#include "common/data/feature/release.h"
#include "tools/cli/apply/commands.h"
#include "tools/cli/balance/commands.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/bench/commands.h"
#include "tools/cli/bucket/commands.h"
#include "tools/cli/bundle/commands.h"
#include "tools/cli/cert/commands.h"
#include "tools/cli/clients/commands.h"
#include "tools/cli/cluster/commands.h"
#include "tools/cli/completion/commands.h"
#include "tools/cli/config/commands.h"
#include "tools/cli/console/commands.h"
#include "tools/cli/consume/commands.h"
#include "tools/cli/group/commands.h"
#include "tools/cli/link/commands.h"
#include "tools/cli/node/commands.h"
#include "tools/cli/produce/commands.h"
#include "tools/cli/program/examples.h"
#include "tools/cli/program/spellings.h"
#include "tools/cli/queue/commands.h"
#include "tools/cli/quorum/commands.h"
#include "tools/cli/restart/commands.h"
#include "tools/cli/schemas/commands.h"
#include "tools/cli/security/commands.h"
#include "tools/cli/storage/commands.h"
#include "tools/cli/topic/commands.h"
#include "tools/cli/transaction/commands.h"

namespace conclave::tools {
namespace {

void AddGlobalOptions(Command& root, Globals& globals) {
  root.AddOption("--bootstrap,--bootstrap-server", globals.bootstrap,
                 "gRPC addresses of one or more brokers, separated by commas (default: "
                 "$CONCLAVE_BOOTSTRAP, the credentials file, or the local cluster in ./.conclave). "
                 "'topic', 'broker', 'balance' and "
                 "'quorum' also accept controllers")
      ->ValueName("HOST:PORT")
      ->Check(NotEmpty());
  root.AddOption("--client-config", globals.client_config,
                 "Credentials file with the settings for TLS and the login (default: "
                 "$CONCLAVE_CLIENT_CONFIG, the credentials of the local cluster in ./.conclave, or "
                 "~/.config/conclave/client.toml)")
      ->ValueName("FILE")
      ->Check(NotEmpty())
      ->Suggest(Suggestion::kFiles);
  root.AddOption("-o,--output", globals.output, "Output format")
      ->Check(OneOf({"table", "json"}))
      ->ValueName("FORMAT")
      ->ShowDefault();
  root.AddOption("--timeout", globals.timeout_seconds,
                 "Time limit for each request, and for the start of local nodes, in seconds or "
                 "with a unit such as 2m")
      ->ValueName("DURATION")
      ->Transform(DurationToSeconds())
      ->Check(Range(1, 3600))
      ->ShowDefault();
}

// The help lists the commands in this order.
void AddCommands(Command& root, const Globals& globals, Run& run) {
  AddTopicCommands(root, globals, run);
  AddProduceCommand(root, globals, run);
  AddConsumeCommand(root, globals, run);
  AddGroupCommands(root, globals, run);
  AddQueueCommands(root, globals, run);
  AddTransactionCommands(root, globals, run);
  Command& cluster = AddClusterCommands(root, globals, run);
  AddBundleCommand(cluster, globals, run);
  AddRollingRestartCommand(cluster, globals, run);
  AddConsoleCommand(root, globals, run);
  AddBrokerCommands(root, globals, run);
  AddQuorumCommands(root, globals, run);
  AddBalanceCommands(root, globals, run);
  AddClientCommands(root, globals, run);
  AddConfigCommands(root, globals, run);
  AddExportCommand(root, globals, run);
  AddApplyCommand(root, globals, run);
  AddUserCommands(root, globals, run);
  AddAclCommands(root, globals, run);
  AddQuotaCommands(root, globals, run);
  AddCertCommands(root, globals, run);
  AddBucketCommands(root, globals, run);
  AddLinkCommands(root, globals, run);
  AddNodeCommands(root, globals, run);
  AddStorageCommands(root, globals, run);
  AddDumpCommands(root, globals, run);
  AddBenchCommands(root, globals, run);
  AddCompletionCommand(root, globals, run);
  AddDecoderCommand(root, run);
}

void GroupByTask(Command& root) {
  const auto group = [&](const char* heading, std::initializer_list<const char*> paths) {
    for (const char* path : paths) root.CommandNamed(path).Heading(heading);
  };
  group("Commands for records and their readers",
        {"topic", "produce", "consume", "group", "offsets", "queue", "transaction"});
  group("Commands for running a cluster",
        {"cluster", "console", "broker", "quorum", "balance", "client"});
  group("Commands for settings", {"config", "export", "apply"});
  group("Commands for security", {"user", "acl", "quota", "cert"});
  group("Commands for backups and moves", {"bucket", "link"});
  group("Commands for the files of one node", {"node", "dump"});
  group("Commands for other tasks", {"bench", "completion", "help"});
  group("Commands for any cluster, also in production",
        {"cluster health", "cluster prepare", "cluster upgrade", "cluster bundle",
         "cluster rolling-restart"});
}

// All commands accept --timeout, because a command that waits for nothing cannot exceed it.
void RefuseOptionsWithoutEffect(Command& root) {
  const auto refuse = [&](std::initializer_list<const char*> options,
                          std::initializer_list<const char*> paths) {
    for (const char* path : paths) {
      for (const char* option : options) root.CommandNamed(path).Refuse(option);
    }
  };
  refuse({"--output"}, {"queue work"});
  refuse({"--bootstrap"}, {"cluster start", "cluster restart", "cluster add-broker"});
  refuse({"--bootstrap", "--client-config"},
         {"cluster status", "cluster stop", "cluster kill", "cluster delete", "cluster prepare",
          "quorum recover", "cert authority", "cert node", "cert client", "cert server",
          "cert renew", "cert trust", "cert describe", "node format", "node format-directory",
          "node describe", "node random-id"});
  refuse({"--bootstrap", "--client-config", "--output"},
         {"node run", "node check", "completion", "help"});
  refuse({"--bootstrap", "--client-config", "--output=table"},
         {"dump raft", "dump metadata", "dump snapshot", "dump segment", "dump index"});
}

}  // namespace

Program::Program()
    : line_("conclave: administers Conclave clusters, and produces and consumes records.",
            "conclave " + ThisRelease().version) {
  Command& root = line_.root();
  root.Footer(
      "Exit codes: 0 success, 1 refused or failed, 2 wrong usage, 3 no answer in time or no node "
      "reachable. 'produce' exits with 1 if any record fails. After a signal, a shell shows 128 "
      "plus its number.");
  AddGlobalOptions(root, globals_);
  AddCommands(root, globals_, run_);
  line_.AddHelpCommand();
  GroupByTask(root);
  RefuseOptionsWithoutEffect(root);
  AddOtherSpellings(root);
  AddExamples(root);
}

std::optional<int> Program::Parse(int argc, char** argv) {
  const std::optional<int> ended = line_.Parse(argc, argv);
  globals_.timeout_given = line_.root().OptionNamed("--timeout")->count() > 0;
  return ended;
}

}  // namespace conclave::tools
