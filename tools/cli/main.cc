// The program conclave: administers clusters, produces and consumes records, and runs a whole
// cluster on this machine.
#include <string>

#include "common/data/feature/release.h"
#include "common/network/grpc/grpc_log.h"
#include "tools/cli/apply/commands.h"
#include "tools/cli/balance/commands.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/base/stop_signal.h"
#include "tools/cli/base/warnings.h"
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
#include "tools/cli/queue/commands.h"
#include "tools/cli/quorum/commands.h"
#include "tools/cli/restart/commands.h"
#include "tools/cli/schemas/commands.h"
#include "tools/cli/security/commands.h"
#include "tools/cli/storage/commands.h"
#include "tools/cli/topic/commands.h"
#include "tools/cli/transaction/commands.h"

int main(int argc, char** argv) {
  using namespace conclave::tools;
  EndOnSignalsAsFirstProcess();
  StartOutput();
  PrintWarningsAsMessages(argv[0]);
  conclave::SilenceGrpcLog();

  CommandLine line(
      "conclave: administers Conclave clusters, and produces and consumes records.\nExit codes: 0 "
      "success, 1 refused or failed, 2 wrong usage, 3 no answer in time or no node reachable. "
      "'produce' exits with 1 if any record fails, whatever the reason. If a signal stops a "
      "command before it is complete, a shell shows 128 plus the number of the "
      "signal.",
      "conclave " + conclave::ThisRelease().version);
  Command& root = line.root();
  Globals globals;
  root.AddOption("--bootstrap", globals.bootstrap,
                 "Addresses of one or more brokers, as host:port, separated by commas (default: "
                 "$CONCLAVE_BOOTSTRAP, the credentials file, or the local cluster in ./.conclave). "
                 "'topic', 'broker', 'balance' and "
                 "'quorum' also accept controllers")
      ->Check(NotEmpty());
  root.AddOption("--client-config", globals.client_config,
                 "Credentials file with the settings for TLS and the login (default: "
                 "$CONCLAVE_CLIENT_CONFIG, the credentials of the local cluster in ./.conclave, or "
                 "~/.config/conclave/client.toml)")
      ->ValueName("FILE")
      ->Check(NotEmpty())
      ->Suggest(Suggestion::kFiles);
  root.AddOption("--output", globals.output, "Output format")
      ->Check(OneOf({"table", "json"}))
      ->ShowDefault();
  const Option* timeout =
      root.AddOption(
              "--timeout", globals.timeout_seconds,
              "Time limit, in seconds or with a unit such as 2m, for each request, and for "
              "waiting until nodes of 'conclave "
              "cluster' have started. A stopping node may take longer while it uses the disk")
          ->Transform(DurationToSeconds())
          ->Check(Range(1, 3600))
          ->ShowDefault();
  Run run;
  Command& cluster = AddClusterCommands(root, globals, run);
  AddBundleCommand(cluster, globals, run);
  AddRollingRestartCommand(cluster, globals, run);
  AddConsoleCommand(root, globals, run);
  AddTopicCommands(root, globals, run);
  AddProduceCommand(root, globals, run);
  AddConsumeCommand(root, globals, run);
  AddGroupCommands(root, globals, run);
  AddQueueCommands(root, globals, run);
  AddTransactionCommands(root, globals, run);
  AddClientCommands(root, globals, run);
  AddConfigCommands(root, globals, run);
  AddBrokerCommands(root, globals, run);
  AddBalanceCommands(root, globals, run);
  AddBucketCommands(root, globals, run);
  AddLinkCommands(root, globals, run);
  AddQuorumCommands(root, globals, run);
  AddUserCommands(root, globals, run);
  AddAclCommands(root, globals, run);
  AddQuotaCommands(root, globals, run);
  AddExportCommand(root, globals, run);
  AddApplyCommand(root, globals, run);
  AddCertCommands(root, globals, run);
  AddNodeCommands(root, globals, run);
  AddStorageCommands(root, globals, run);
  AddDumpCommands(root, globals, run);
  AddBenchCommands(root, globals, run);
  AddCompletionCommand(root, globals, run);
  AddDecoderCommand(root, run);

  if (const auto ended = line.Parse(argc, argv)) return FinishOutput(*ended);
  globals.timeout_given = timeout->count() > 0;
  return EndBySignalIfInterrupted(FinishOutput(run()));
}
