#include <arpa/inet.h>
#include <netinet/in.h>
#include <signal.h>

#include <algorithm>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/posix_file_system.h"
#include "common/base/random/entropy.h"
#include "common/base/types/node_name.h"
#include "common/network/bucket/bucket_url.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/bucket/commands.h"
#include "tools/cli/cluster/cluster_description.h"
#include "tools/cli/cluster/commands.h"
#include "tools/cli/cluster/local_bucket.h"
#include "tools/cli/cluster/locked_cluster.h"
#include "tools/cli/cluster/node_control.h"
#include "tools/cli/cluster/start_options.h"
#include "tools/cli/session/cluster_access.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/process.h"
#include "tools/cluster/readiness.h"

namespace conclave::tools {
namespace {

// After a failed start: how long the started nodes get to stop after SIGTERM, before they get
// SIGKILL. A broker that reaches no controller needs six seconds.
constexpr Duration kEndStartedTimeout = Duration::Seconds(10);

// Reports on stderr which nodes of a new cluster did not get their usual ports.
void ReportUnusualPorts(const LocalCluster& cluster) {
  std::string others;
  for (const LocalNode& node : cluster.nodes()) {
    const int usual = LocalCluster::UsualPort(node);
    if (node.listener->port == usual) continue;
    absl::StrAppend(&others, others.empty() ? "" : ", ", node.name, " ", node.endpoint(),
                    " instead of :", usual);
  }
  if (others.empty()) return;
  std::cerr << "conclave: usual ports are in use or belong to another local cluster, so free ones "
               "were chosen: "
            << others << ". The ports for Kafka clients may differ, too; see below" << std::endl;
}

// Stops all nodes that a failed start command has started.
void EndStarted(const std::vector<LocalNode*>& nodes) {
  const bool asked = AskToStop(nodes).ok();
  const bool ended = std::all_of(nodes.begin(), nodes.end(), [](const LocalNode* node) {
    return WaitUntilGone(node->process, kEndStartedTimeout);
  });
  if (asked && ended) return;
  for (const LocalNode* node : nodes) {
    // SIGKILL loses no acknowledged records. They are on disk or in the page cache, which outlives
    // the process.
    if (SendSignal(node->process, SIGKILL).ok()) WaitUntilGone(node->process, kEndStartedTimeout);
  }
}

Protection ProtectionOf(const StartOptions& options) {
  if (options.secure) return Protection::kSecure;
  return options.insecure ? Protection::kInsecure : Protection::kLoopback;
}

// Accepts an IPv4 address that can belong to one machine.
ValueCheck HostAddress() {
  return {[](const std::string& text) -> std::string {
    in_addr address{};
    if (inet_pton(AF_INET, text.c_str(), &address) == 1 && !text.starts_with("0.") &&
        ntohl(address.s_addr) < INADDR_UNSPEC_GROUP && text != "127.0.0.0" &&
        text != "127.255.255.255") {
      return "";
    }
    return "write one IPv4 address of this machine, such as 127.0.0.2, without a port";
  }};
}

// Waits until the cluster is ready. A secure one also gets its first user and the files for
// clients.
absl::Status FinishStart(FileSystem& fs, const Globals& globals, const LocalCluster& cluster) {
  const Duration timeout = Duration::Seconds(globals.timeout_seconds);
  ASSIGN_OR_RETURN(const auto login, LoginForNodes(globals, cluster));
  const LocalSecurity security = cluster.security();
  RETURN_IF_ERROR(security.WriteClientFiles(cluster.Bootstrap(), cluster.KafkaBootstrap()));
  RETURN_IF_ERROR(WaitUntilClusterIsReady(fs, cluster, login, timeout));
  return security.MustCreateAdmin() ? CreateAdminUser(fs, cluster, login, timeout)
                                    : absl::OkStatus();
}

// Starts the nodes that do not run, and waits until the cluster is ready. Returns the exit code.
int StartNodes(FileSystem& fs, const Globals& globals, const ProgramPaths& programs,
               LocalCluster& cluster) {
  const absl::Status stopped = WaitForEarlierStop(globals, AllNodes(cluster));
  if (!stopped.ok()) return Report(stopped);
  std::vector<LocalNode*> to_start;
  for (LocalNode& node : cluster.nodes()) {
    if (StateOf(node.process) == ProcessState::kGone) to_start.push_back(&node);
  }
  absl::Status status = cluster.CheckBeforeStart(fs, to_start);
  if (!status.ok()) return Report(status);
  RegisterCluster(fs, cluster);
  for (LocalNode* node : to_start) {
    if (status.ok()) status = cluster.Start(fs, programs, *node);
  }
  if (status.ok()) {
    status = FinishStart(fs, globals, cluster);
    // Slow nodes may still become ready, so they keep running.
    if (ErrorCodeOf(status) == v1::REQUEST_TIMED_OUT) return Report(status);
  }
  if (!status.ok()) {
    EndStarted(to_start);
    return ReportStart(status);
  }
  ReportAndLeaveOutDecommissioned(cluster);
  return kDone;
}

int UseBucket(const Globals& globals, const StartOptions& options, const LocalCluster& cluster) {
  const auto login = LoginForNodes(globals, cluster);
  if (!login.ok()) return Report(login.status());
  const ClusterAccess access{cluster.Endpoints(NodeRole::kBroker), *login};
  if (!options.restore) return SetBucket(globals, access, options.bucket, std::cout);
  return RestoreFromBucket(globals, access, {options.bucket, options.rehearse}, std::cout);
}

absl::Status MoveConsole(FileSystem& fs, LocalCluster& cluster, int port) {
  const auto address = cluster.console().stored().listener;
  if (port == 0 || (address && address->port == port)) return absl::OkStatus();
  RETURN_IF_ERROR(cluster.ChooseConsoleAddress(fs, port));
  return cluster.console().Stop();
}

int Start(const Globals& globals, const StartOptions& options) {
  if (!options.bucket.empty()) {
    if (const auto url = bucket::BucketUrl::Parse(options.bucket); !url.ok())
      return Report(url.status());
  }
  if (options.restore && !ConfirmRestore({options.bucket, options.rehearse, options.yes}))
    return kRefused;
  PosixFileSystem fs;
  const auto programs = FindPrograms(fs);
  if (!programs.ok()) return Report(programs.status());
  const auto lock = LockCluster(fs, globals, options.dir);
  if (!lock.ok()) return Report(lock.status());
  auto cluster = LocalCluster::Load(fs, options.dir);
  const bool made = absl::IsNotFound(cluster.status());
  if (made && options.racks > options.brokers) {
    Report(MakeError(v1::INVALID_REQUEST, "--racks ", options.racks, " needs at least --brokers ",
                     options.racks));
    return kWrongUsage;
  }
  if (made) {
    Random random(EntropySeed());
    cluster = LocalCluster::Create(fs, options.dir, options.host, options.controllers,
                                   options.brokers, random, ProtectionOf(options),
                                   options.data_dirs, options.racks, options.ports);
  }
  if (!cluster.ok()) return Report(cluster.status());
  if (made && options.ports.grpc == 0) ReportUnusualPorts(*cluster);
  if (const absl::Status fits = CheckOptionsMatch(*cluster, options); !fits.ok())
    return Report(fits);
  if (!options.bucket.empty()) {
    if (const absl::Status allowed = AllowBucket(fs, *cluster, options.bucket); !allowed.ok())
      return Report(allowed);
  }
  if (const int code = StartNodes(fs, globals, *programs, *cluster); code != kDone) return code;
  if (const int code = options.bucket.empty() ? kDone : UseBucket(globals, options, *cluster);
      code != kDone) {
    std::cerr << "conclave: the nodes keep running. Repeat this command, with --restore for a "
                 "bucket that has a backup, or run 'conclave cluster stop'"
              << std::endl;
    return code;
  }
  if (const absl::Status moved = MoveConsole(fs, *cluster, options.console_port); !moved.ok())
    return Report(moved);
  if (!options.no_console) StartConsoleOrWarn(fs, globals, *cluster);
  ShowCluster(globals, *cluster);
  return kDone;
}

void AddBucketOptions(Command& start, StartOptions& options) {
  start
      .AddOption("--bucket", options.bucket,
                 "Keep a backup and old records in this bucket, such as file:///tmp/bucket; see "
                 "'conclave bucket set --help'")
      ->ValueName("URL");
  start.AddFlag("--restore", options.restore,
                "Fill a new cluster from --bucket, and take the bucket from its owner");
  start.AddFlag("--rehearse", options.rehearse, "With --restore: only read the bucket");
  start.AddFlag("--yes", options.yes, "With --restore: do not ask for confirmation")
      ->Needs(start.OptionNamed("--restore"));
}

void AddPortOptions(Command& start, StartOptions& options) {
  const auto add = [&](const char* name, int& port, const char* help) {
    return start.AddOption(name, port, help)->ValueName("PORT")->Check(Range(1024, 65'000));
  };
  add("--port", options.ports.grpc,
      "gRPC port of the first broker of a new cluster. The others get the next ports (default: "
      "7401 if it is free)");
  add("--kafka-port", options.ports.kafka,
      "The same for Kafka clients (default: 9092 if it is free)");
  const Option* console = add("--console-port", options.console_port,
                              "Port of the web console (default: 7500 if it is free)");
  start.AddFlag("--no-console", options.no_console, "Do not start the web console")
      ->Excludes(console);
}

void AddProtectionOptions(Command& start, StartOptions& options) {
  Option* secure = start.AddFlag(
      "--secure", options.secure,
      "Give a new cluster TLS, logins and ACLs, and the user admin with a random password");
  start
      .AddFlag("--insecure", options.insecure,
               "Let a new cluster serve everybody who can reach --host, without TLS or a login")
      ->Excludes(secure);
}

}  // namespace

void AddStartCommand(Command& cluster, const Globals& globals, Run& run) {
  auto options = std::make_shared<StartOptions>();
  Command* start = AddLocalCommand(
      cluster, "start",
      "Start the local cluster and its web console, and wait until they are ready. Creates the "
      "cluster if it does not exist",
      options->dir);
  Option* controllers = start
                            ->AddOption("--controllers", options->controllers,
                                        "Number of controllers in a new cluster")
                            ->Check(Range(1, 9))
                            ->ShowDefault();
  Option* brokers =
      start->AddOption("--brokers", options->brokers, "Number of brokers in a new cluster")
          ->Check(Range(0, 99))
          ->ShowDefault();
  Option* data_dirs = start
                          ->AddOption("--data-dirs", options->data_dirs,
                                      "Number of data directories of each broker in a new cluster")
                          ->Check(Range(1, 16))
                          ->ShowDefault();
  start
      ->AddOption("--racks", options->racks,
                  "Number of racks in a new cluster. The brokers get rack-1, rack-2 and so on in "
                  "turn (default: no racks)")
      ->Check(Range(1, 99));
  Option* host = start
                     ->AddOption("--host", options->host,
                                 "IPv4 address on which the nodes of a new cluster listen. An "
                                 "address other than 127.x.y.z needs --secure or --insecure. The "
                                 "ports may differ from those of the default address")
                     ->Check(HostAddress())
                     ->ShowDefault();
  AddPortOptions(*start, *options);
  AddProtectionOptions(*start, *options);
  AddBucketOptions(*start, *options);

  start->OnParsed([&globals, &run, options, controllers, brokers, data_dirs, host] {
    if (!options->host.starts_with("127.") && !options->secure && !options->insecure) {
      throw WrongUsage("other machines can reach --host " + options->host +
                       ". Add --secure, or add --insecure to let them read and delete everything");
    }
    if ((options->restore && options->bucket.empty()) || (options->rehearse && !options->restore)) {
      throw WrongUsage("--restore needs --bucket, and --rehearse needs both");
    }
    options->host_given = host->count() > 0;
    options->controllers_given = controllers->count() > 0;
    options->brokers_given = brokers->count() > 0;
    options->data_dirs_given = data_dirs->count() > 0;
    run = [&globals, options] { return Start(globals, *options); };
  });
}

}  // namespace conclave::tools
