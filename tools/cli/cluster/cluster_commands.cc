#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>

#include <algorithm>
#include <iostream>
#include <map>
#include <memory>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "common/clock/system_clock.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/fs/posix_file_system.h"
#include "common/identity/identity.h"
#include "common/random/entropy.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/cluster/commands.h"
#include "tools/cli/session/cluster_access.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/process.h"
#include "tools/cluster/readiness.h"

namespace conclave::tools {
namespace {

struct ClusterArguments {
  std::string dir = ".conclave";
  int controllers = 3;
  int brokers = 3;
  int data_dirs = 1;
  // 0: the brokers have no racks.
  int racks = 0;
  std::string rack;
  std::string host = LocalCluster::kDefaultHost;
  bool secure = false;
  bool insecure = false;
  // True if the command line contains the option.
  bool controllers_given = false;
  bool brokers_given = false;
  bool data_dirs_given = false;
  bool host_given = false;
  std::vector<std::string> names;
  bool all = false;
  std::string signal = "KILL";
};

// After a failed start: how long the started nodes get to stop after SIGTERM, before they get
// SIGKILL. A broker that reaches no controller needs six seconds.
constexpr Duration kEndStartedTimeout = Duration::Seconds(10);
constexpr int kLockPollMs = 50;

const char* StateName(ProcessState state) {
  switch (state) {
    case ProcessState::kRunning:
      return "running";
    case ProcessState::kStopped:
      return "paused";
    case ProcessState::kGone:
      return "stopped";
  }
  return "unknown";
}

// Adds the credentials of a cluster to its description. They are null unless it is secure.
void AddCredentials(const LocalSecurity& security, Json& json) {
  const bool secure = security.Exists();
  const auto add = [&](const char* name, const std::string& text) {
    json.Set(name, secure ? Json(text) : Json(nullptr));
  };
  json.Set("secure", secure);
  add("ca_file", security.ca_file());
  add("authority_dir", security.authority_dir());
  add("admin_user", security.kAdminUser);
  add("admin_password_file", security.password_file());
  add("client_config_file", security.client_config_file());
  add("kafka_properties_file", security.kafka_properties_file());
  add("kcat_config_file", security.kcat_config_file());
}

// Prints the table of the nodes. It has the column RACK only if there are racks.
void PrintNodes(const LocalCluster& cluster) {
  const bool has_racks = std::ranges::any_of(
      cluster.nodes(), [](const LocalNode& node) { return !node.rack.empty(); });
  const auto with_rack = [has_racks](std::vector<std::string> row, const std::string& rack) {
    if (has_racks) row.insert(row.end() - 1, rack.empty() ? "-" : rack);
    return row;
  };
  std::vector<std::vector<std::string>> rows;
  for (const LocalNode& node : cluster.nodes()) {
    const ProcessState state = StateOf(node.process);
    rows.push_back(with_rack({node.name, StateName(state),
                              state == ProcessState::kGone ? "-" : std::to_string(node.process.pid),
                              node.listener ? node.endpoint() : "-", node.log_file},
                             node.rack));
  }
  PrintTable(with_rack({"NODE", "STATE", "PID", "ENDPOINT", "LOG"}, "RACK"), rows);
}

void Show(const Globals& globals, const LocalCluster& cluster) {
  Json nodes = Json::Array();
  for (const LocalNode& node : cluster.nodes()) {
    const ProcessState state = StateOf(node.process);
    Json data_dirs = Json::Array();
    for (const std::string& directory : node.data_dirs) data_dirs.Add(directory);
    nodes.Add({{"name", node.name},
               {"role", RoleName(node.role)},
               {"id", node.id},
               {"pid", state == ProcessState::kGone ? Json(nullptr) : Json(node.process.pid)},
               {"state", StateName(state)},
               {"endpoint", node.listener ? Json(node.endpoint()) : Json(nullptr)},
               {"http", node.http ? Json(ToString(*node.http)) : Json(nullptr)},
               {"kafka", node.kafka ? Json(node.kafka_endpoint()) : Json(nullptr)},
               {"rack", node.rack.empty() ? Json(nullptr) : Json(node.rack)},
               {"data_dir", node.data_dirs.front()},
               {"data_dirs", data_dirs},
               {"log_file", node.log_file}});
  }
  const std::string kafka = cluster.KafkaBootstrap();
  const LocalSecurity security = cluster.security();
  if (globals.json()) {
    Json json = {{"bootstrap", cluster.Bootstrap()},
                 {"kafka_bootstrap", kafka.empty() ? Json(nullptr) : Json(kafka)},
                 {"cluster_id", cluster.cluster_id()},
                 {"nodes", nodes}};
    AddCredentials(security, json);
    PrintJson(json);
    return;
  }
  PrintNodes(cluster);
  if (cluster.Running().empty()) return;
  if (!kafka.empty()) std::cout << "\nKafka clients: bootstrap.servers=" << kafka << "\n";
  if (security.Exists()) {
    if (!kafka.empty()) {
      std::cout << "  Kafka's tools: --command-config " << security.kafka_properties_file()
                << "\n  kcat: -F " << security.kcat_config_file()
                << " (also the settings for librdkafka and confluent-kafka)\n";
    }
    std::cout << "\nThe user " << security.kAdminUser << " may do everything. Its password is in "
              << security.password_file()
              << "\n\nexport CONCLAVE_CLIENT_CONFIG=" << security.client_config_file();
  }
  std::cout << "\nexport CONCLAVE_BOOTSTRAP=" << cluster.Bootstrap() << std::endl;
}

// Locks the directory of a cluster for this command. Waits for another command, such as a stop that
// is not finished.
absl::StatusOr<std::unique_ptr<FileLock>> LockCluster(FileSystem& fs, const Globals& globals,
                                                      const std::string& dir) {
  const SystemClock clock;
  const MonotonicTime deadline = clock.Now() + Duration::Seconds(globals.timeout_seconds);
  for (;;) {
    auto lock = LocalCluster::Lock(fs, dir);
    if (lock.ok()) return lock;
    if (clock.Now() >= deadline) {
      return MakeError(v1::REQUEST_TIMED_OUT,
                       absl::StrCat("another 'conclave cluster' command is still running for ", dir,
                                    ": ", std::string(lock.status().message())));
    }
    poll(nullptr, 0, kLockPollMs);
  }
}

struct Opened {
  std::unique_ptr<FileLock> lock;
  LocalCluster cluster;
};

// Opens an existing cluster and locks it for this command.
absl::StatusOr<Opened> OpenCluster(FileSystem& fs, const Globals& globals, const std::string& dir) {
  // Locking would create the directory, so the cluster must be checked before.
  if (const auto there = LocalCluster::Load(fs, dir); !there.ok()) return there.status();
  ASSIGN_OR_RETURN(auto lock, LockCluster(fs, globals, dir));
  ASSIGN_OR_RETURN(auto cluster, LocalCluster::Load(fs, dir));
  return Opened{std::move(lock), std::move(cluster)};
}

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
            << others
            << ". The ports for Kafka clients may differ, too; see below. A stopped cluster keeps "
               "its ports until you delete its directory"
            << std::endl;
}

// Adds the cluster to the registry. Warns on stderr if there are copies of the cluster, or if the
// registry cannot be written.
void RegisterCluster(FileSystem& fs, const LocalCluster& cluster) {
  for (const std::string& copy : cluster.copies()) {
    std::cerr
        << "conclave: the cluster in " << copy
        << " is a copy of this one, or the other way round. Both have the same ports, so only "
           "one can run at a time; each keeps its own records from now on"
        << std::endl;
  }
  if (const absl::Status registered = cluster.Register(fs); !registered.ok()) {
    std::cerr
        << "conclave: new clusters may get the ports of this one while it is stopped, because "
           "the list of clusters cannot be written: "
        << registered.message() << std::endl;
  }
}

// Asks nodes to stop. Paused ones continue, because they could not stop otherwise.
absl::Status AskToStop(const std::vector<LocalNode*>& nodes) {
  for (const int signal : {SIGTERM, SIGCONT}) {
    for (const LocalNode* node : nodes) {
      const absl::Status sent = SendSignal(node->process, signal);
      if (!sent.ok() && !absl::IsNotFound(sent)) return sent;
    }
  }
  return absl::OkStatus();
}

// Waits for nodes that were asked to stop. A node with many partitions may need minutes, so this
// returns an error only if a node has not used the disk for as long as --timeout says.
absl::Status WaitUntilStopped(const Globals& globals, const std::vector<LocalNode*>& nodes) {
  for (const LocalNode* node : nodes) {
    if (WaitWhileUsingDisk(node->process, Duration::Seconds(globals.timeout_seconds))) continue;
    return MakeError(
        v1::REQUEST_TIMED_OUT,
        absl::StrCat(node->name, " (pid ", node->process.pid,
                     ") has not stopped, and has not used the disk for ", globals.timeout_seconds,
                     " s; 'conclave cluster kill ", node->name, "' stops it immediately"));
  }
  return absl::OkStatus();
}

// Waits for nodes that an earlier command has asked to stop.
absl::Status WaitForEarlierStop(const Globals& globals, const std::vector<LocalNode*>& nodes) {
  std::vector<LocalNode*> stopping;
  for (LocalNode* node : nodes) {
    if (!node->stopping || StateOf(node->process) == ProcessState::kGone) continue;
    std::cerr << "conclave: waiting until " << node->name << " has stopped" << std::endl;
    stopping.push_back(node);
  }
  return WaitUntilStopped(globals, stopping);
}

std::vector<LocalNode*> AllNodes(LocalCluster& cluster) {
  std::vector<LocalNode*> nodes;
  for (LocalNode& node : cluster.nodes()) nodes.push_back(&node);
  return nodes;
}

// Reports an error of a start, and returns the exit code. After a start, NOT_READY means that a
// node has ended, so the exit code is kRefused and not kUnreachable.
int ReportStart(const absl::Status& status) {
  const int code = Report(status);
  return ErrorCodeOf(status) == v1::NOT_READY ? kRefused : code;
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

// Checks that --controllers and --brokers match an existing cluster.
absl::Status CheckNumbers(const LocalCluster& cluster, const ClusterArguments& arguments) {
  const auto check = [&](NodeRole role, const char* option, bool given, int wanted) {
    const auto there = std::count_if(cluster.nodes().begin(), cluster.nodes().end(),
                                     [&](const LocalNode& node) { return node.role == role; });
    if (!given || there == wanted) return absl::OkStatus();
    return MakeError(
        v1::INVALID_REQUEST,
        absl::StrCat(
            "the cluster in ", arguments.dir, " has ", option, " ", there,
            ", which cannot be changed by a start; use another --dir to create a cluster with ",
            wanted,
            role == NodeRole::kBroker
                ? ", or use 'conclave cluster add-broker' or 'conclave broker decommission'"
                : ""));
  };
  RETURN_IF_ERROR(check(NodeRole::kController, "--controllers", arguments.controllers_given,
                        arguments.controllers));
  return check(NodeRole::kBroker, "--brokers", arguments.brokers_given, arguments.brokers);
}

// Checks that --data-dirs matches an existing cluster.
absl::Status CheckDataDirs(const LocalCluster& cluster, const ClusterArguments& arguments) {
  if (!arguments.data_dirs_given) return absl::OkStatus();
  for (const LocalNode& node : cluster.nodes()) {
    if (node.role != NodeRole::kBroker || std::ssize(node.data_dirs) == arguments.data_dirs)
      continue;
    return MakeError(
        v1::INVALID_REQUEST,
        absl::StrCat("--data-dirs cannot change the existing cluster in ", arguments.dir,
                     ", where ", node.name, " has ", node.data_dirs.size(),
                     "; use another --dir, or follow 'Add a disk' in docs/operations.md"));
  }
  return absl::OkStatus();
}

// Checks that --racks matches an existing cluster.
absl::Status CheckRacks(const LocalCluster& cluster, const ClusterArguments& arguments) {
  std::set<std::string> racks;
  for (const LocalNode& node : cluster.nodes()) {
    if (!node.rack.empty()) racks.insert(node.rack);
  }
  if (arguments.racks == 0 || std::ssize(racks) == arguments.racks) return absl::OkStatus();
  return MakeError(
      v1::INVALID_REQUEST,
      absl::StrCat("--racks cannot change the existing cluster in ", arguments.dir, ", which has ",
                   racks.size(), "; use another --dir, or 'conclave cluster add-broker --rack'"));
}

// Checks that --host matches an existing cluster.
absl::Status CheckHost(const LocalCluster& cluster, const ClusterArguments& arguments) {
  if (!arguments.host_given) return absl::OkStatus();
  for (const LocalNode& node : cluster.nodes()) {
    if (!node.listener || node.listener->host == arguments.host) continue;
    return MakeError(
        v1::INVALID_REQUEST,
        absl::StrCat(node.name, " of the cluster in ", arguments.dir, " listens on ",
                     node.listener->host,
                     ", which --host cannot change; use another --dir to create a cluster on ",
                     arguments.host));
  }
  return absl::OkStatus();
}

// Checks that --secure and --insecure match an existing cluster.
absl::Status CheckProtection(const LocalCluster& cluster, const ClusterArguments& arguments) {
  const bool secure = cluster.security().Exists();
  if (secure ? !arguments.insecure : !arguments.secure) return absl::OkStatus();
  return MakeError(
      v1::INVALID_REQUEST,
      absl::StrCat("the cluster in ", arguments.dir, " was created ", secure ? "with" : "without",
                   " --secure, which this command cannot change; use another --dir"));
}

Protection ProtectionOf(const ClusterArguments& arguments) {
  if (arguments.secure) return Protection::kSecure;
  return arguments.insecure ? Protection::kInsecure : Protection::kLoopback;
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

std::string DecommissionedText(const std::string& name) {
  return absl::StrCat(name,
                      " was decommissioned, so it cannot run again; 'conclave cluster add-broker' "
                      "adds a new broker");
}

// A broker that was removed while it was down learns that during its start, and ends. This function
// reports such brokers, and invalidates all pointers to nodes.
void ReportAndLeaveOutDecommissioned(LocalCluster& cluster) {
  for (const LocalNode& node : cluster.nodes()) {
    if (node.IsDecommissioned())
      std::cerr << "conclave: " << DecommissionedText(node.name) << std::endl;
  }
  cluster.LeaveOutDecommissioned();
}

int Start(const Globals& globals, const ClusterArguments& arguments) {
  PosixFileSystem fs;
  const auto programs = FindPrograms(fs);
  if (!programs.ok()) return Report(programs.status());
  const auto lock = LockCluster(fs, globals, arguments.dir);
  if (!lock.ok()) return Report(lock.status());
  auto cluster = LocalCluster::Load(fs, arguments.dir);
  const bool made = absl::IsNotFound(cluster.status());
  if (made && arguments.racks > arguments.brokers) {
    Report(MakeError(
        v1::INVALID_REQUEST,
        absl::StrCat("--racks ", arguments.racks, " needs at least --brokers ", arguments.racks)));
    return kWrongUsage;
  }
  if (made) {
    Random random(EntropySeed());
    cluster = LocalCluster::Create(fs, arguments.dir, arguments.host, arguments.controllers,
                                   arguments.brokers, random, ProtectionOf(arguments),
                                   arguments.data_dirs, arguments.racks);
  }
  if (!cluster.ok()) return Report(cluster.status());
  if (made) ReportUnusualPorts(*cluster);
  for (const auto check : {CheckNumbers, CheckDataDirs, CheckRacks, CheckHost, CheckProtection}) {
    if (const absl::Status fits = check(*cluster, arguments); !fits.ok()) return Report(fits);
  }
  const absl::Status stopped = WaitForEarlierStop(globals, AllNodes(*cluster));
  if (!stopped.ok()) return Report(stopped);
  std::vector<LocalNode*> to_start;
  for (LocalNode& node : cluster->nodes()) {
    if (StateOf(node.process) == ProcessState::kGone) to_start.push_back(&node);
  }
  absl::Status status = cluster->CheckBeforeStart(fs, to_start);
  if (!status.ok()) return Report(status);
  RegisterCluster(fs, *cluster);
  for (LocalNode* node : to_start) {
    if (status.ok()) status = cluster->Start(fs, *programs, *node);
  }
  if (status.ok()) {
    status = FinishStart(fs, globals, *cluster);
    // Slow nodes may still become ready, so they keep running.
    if (ErrorCodeOf(status) == v1::REQUEST_TIMED_OUT) return Report(status);
  }
  if (!status.ok()) {
    EndStarted(to_start);
    return ReportStart(status);
  }
  ReportAndLeaveOutDecommissioned(*cluster);
  Show(globals, *cluster);
  return kDone;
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

int AddBroker(const Globals& globals, const ClusterArguments& arguments) {
  PosixFileSystem fs;
  const auto programs = FindPrograms(fs);
  if (!programs.ok()) return Report(programs.status());
  auto opened = OpenCluster(fs, globals, arguments.dir);
  if (!opened.ok()) return Report(opened.status());
  LocalCluster& cluster = opened->cluster;
  if (!QuorumRuns(cluster)) {
    return Report(MakeError(
        v1::INVALID_REQUEST,
        absl::StrCat("a new broker needs a majority of the controllers, and too few are running; "
                     "start them with 'conclave cluster start --dir ",
                     arguments.dir, "'")));
  }
  Random random(EntropySeed());
  absl::Status status = cluster.AddBroker(fs, arguments.rack, random);
  if (status.ok()) status = StartNewBroker(fs, globals, *programs, cluster);
  if (!status.ok()) return ReportStart(status);
  Show(globals, cluster);
  return kDone;
}

int Status(const Globals& globals, const ClusterArguments& arguments) {
  PosixFileSystem fs;
  const auto cluster = LocalCluster::Load(fs, arguments.dir);
  if (!cluster.ok()) return Report(cluster.status());
  Show(globals, *cluster);
  return kDone;
}

// Returns the named nodes in the order of their names on the command line, or all nodes, brokers
// first.
absl::StatusOr<std::vector<LocalNode*>> Chosen(LocalCluster& cluster,
                                               const ClusterArguments& arguments) {
  std::vector<LocalNode*> nodes;
  if (arguments.all == !arguments.names.empty()) {
    return MakeError(v1::INVALID_REQUEST, "name one or more nodes, or use --all");
  }
  for (const std::string& name : arguments.names) {
    LocalNode* node = cluster.Find(name);
    if (std::ranges::count(cluster.decommissioned(), name, &LocalNode::name) > 0) {
      return MakeError(v1::INVALID_REQUEST, DecommissionedText(name));
    }
    if (node == nullptr) {
      std::string names;
      for (const LocalNode& known : cluster.nodes()) absl::StrAppend(&names, " ", known.name);
      return MakeError(v1::INVALID_REQUEST,
                       absl::StrCat("there is no node ", name, "; the nodes are", names));
    }
    if (std::find(nodes.begin(), nodes.end(), node) == nodes.end()) nodes.push_back(node);
  }
  if (!arguments.all) return nodes;
  for (const NodeRole role : {NodeRole::kBroker, NodeRole::kController}) {
    for (LocalNode& node : cluster.nodes()) {
      if (node.role == role) nodes.push_back(&node);
    }
  }
  return nodes;
}

int Stop(const Globals& globals, const ClusterArguments& arguments) {
  PosixFileSystem fs;
  auto opened = OpenCluster(fs, globals, arguments.dir);
  if (!opened.ok()) return Report(opened.status());
  LocalCluster& cluster = opened->cluster;
  // The brokers need the controllers for a clean stop.
  for (const NodeRole role : {NodeRole::kBroker, NodeRole::kController}) {
    std::vector<LocalNode*> nodes = AllNodes(cluster);
    std::erase_if(nodes, [role](const LocalNode* node) { return node->role != role; });
    cluster.MarkStopping(fs, nodes);
    absl::Status status = AskToStop(nodes);
    if (status.ok()) status = WaitUntilStopped(globals, nodes);
    if (!status.ok()) return Report(status);
  }
  Show(globals, cluster);
  return kDone;
}

int Kill(const Globals& globals, const ClusterArguments& arguments) {
  static const std::map<std::string, int> kSignals = {
      {"KILL", SIGKILL}, {"TERM", SIGTERM}, {"STOP", SIGSTOP}, {"CONT", SIGCONT}};
  PosixFileSystem fs;
  auto opened = OpenCluster(fs, globals, arguments.dir);
  if (!opened.ok()) return Report(opened.status());
  LocalCluster& cluster = opened->cluster;
  const auto nodes = Chosen(cluster, arguments);
  if (!nodes.ok()) return Report(nodes.status());
  const int signal = kSignals.at(arguments.signal);
  if (signal == SIGTERM) cluster.MarkStopping(fs, *nodes);
  size_t hit = 0;
  std::string missed;
  // Sends the signal to all nodes before it waits for any of them, so that they stop at the same
  // time, as in a power failure.
  for (const LocalNode* node : *nodes) {
    const absl::Status sent = SendSignal(node->process, signal);
    if (absl::IsNotFound(sent)) {
      absl::StrAppend(&missed, missed.empty() ? "" : ", ", node->name);
      continue;
    }
    if (!sent.ok()) return Report(sent);
    ++hit;
  }
  if (arguments.all && hit == 0) {
    return Report(MakeError(v1::INVALID_REQUEST, "no node is running"));
  }
  if (signal == SIGKILL || signal == SIGTERM) {
    for (const LocalNode* node : *nodes) {
      if (WaitUntilGone(node->process, Duration::Seconds(globals.timeout_seconds))) continue;
      return Report(
          MakeError(v1::REQUEST_TIMED_OUT,
                    absl::StrCat(node->name, " (pid ", node->process.pid,
                                 ") is still running after ", globals.timeout_seconds, " s")));
    }
  }
  if (!arguments.all && !missed.empty()) {
    return Report(
        MakeError(v1::INVALID_REQUEST,
                  absl::StrCat(missed, hit + 1 == nodes->size() ? " is" : " are", " not running",
                               hit > 0 ? "; the signal was sent to the others" : "")));
  }
  Show(globals, cluster);
  return kDone;
}

int Restart(const Globals& globals, const ClusterArguments& arguments) {
  PosixFileSystem fs;
  const auto programs = FindPrograms(fs);
  if (!programs.ok()) return Report(programs.status());
  auto opened = OpenCluster(fs, globals, arguments.dir);
  if (!opened.ok()) return Report(opened.status());
  LocalCluster& cluster = opened->cluster;
  const auto nodes = Chosen(cluster, arguments);
  if (!nodes.ok()) return Report(nodes.status());
  const absl::Status waited = WaitForEarlierStop(globals, *nodes);
  if (!waited.ok()) return Report(waited);
  std::vector<LocalNode*> stopped;
  for (LocalNode* node : *nodes) {
    if (StateOf(node->process) == ProcessState::kGone) {
      stopped.push_back(node);
    } else if (!arguments.all) {
      return Report(MakeError(
          v1::INVALID_REQUEST,
          absl::StrCat(node->name, " is running (pid ", node->process.pid,
                       "); 'conclave cluster kill ", node->name, " --signal TERM' stops it")));
    }
  }
  const auto login = LoginForNodes(globals, cluster);
  if (!login.ok()) return Report(login.status());
  absl::Status status = cluster.CheckBeforeStart(fs, stopped);
  if (status.ok()) RegisterCluster(fs, cluster);
  for (LocalNode* node : stopped) {
    if (status.ok()) status = cluster.Start(fs, *programs, *node);
  }
  if (status.ok()) {
    status = WaitUntilNodesTakePart(fs, cluster, *login, stopped,
                                    Duration::Seconds(globals.timeout_seconds));
  }
  if (!status.ok()) return ReportStart(status);
  const bool has_failed =
      !arguments.all && std::ranges::any_of(stopped, &LocalNode::IsDecommissioned);
  ReportAndLeaveOutDecommissioned(cluster);
  Show(globals, cluster);
  return has_failed ? kRefused : kDone;
}

}  // namespace

void AddClusterCommands(Command& app, const Globals& globals, Run& run) {
  Command* cluster = app.AddGroup(
      "cluster",
      "Check, prepare or upgrade a cluster, or run a whole cluster on this machine, for "
      "trials and tests");
  AddHealthCommand(*cluster, globals, run);
  AddPrepareCommand(*cluster, globals, run);
  AddUpgradeCommand(*cluster, globals, run);
  auto arguments = std::make_shared<ClusterArguments>();
  const auto add = [&](const char* verb, const char* help,
                       int (*command)(const Globals&, const ClusterArguments&)) {
    Command* sub = cluster->AddCommand(verb, help);
    sub->AddOption("--dir", arguments->dir, "Directory of the cluster")
        ->Check(NotEmpty())
        ->Suggest(Suggestion::kFiles)
        ->ShowDefault();
    sub->OnParsed([&globals, &run, arguments, command] {
      run = [&globals, arguments, command] { return command(globals, *arguments); };
    });
    return sub;
  };
  Command* start = add(
      "start",
      "Start the local cluster, after creating it if it does not exist, and wait until it is ready",
      Start);
  Option* controllers = start
                            ->AddOption("--controllers", arguments->controllers,
                                        "Number of controllers in a new cluster")
                            ->Check(Range(1, 9))
                            ->ShowDefault();
  Option* brokers =
      start->AddOption("--brokers", arguments->brokers, "Number of brokers in a new cluster")
          ->Check(Range(0, 99))
          ->ShowDefault();
  Option* data_dirs = start
                          ->AddOption("--data-dirs", arguments->data_dirs,
                                      "Number of data directories of each broker in a new cluster")
                          ->Check(Range(1, 16))
                          ->ShowDefault();
  start
      ->AddOption("--racks", arguments->racks,
                  "Number of racks in a new cluster. The brokers get rack-1, rack-2 and so on in "
                  "turn (default: no racks)")
      ->Check(Range(1, 99));
  Option* host = start
                     ->AddOption("--host", arguments->host,
                                 "IPv4 address on which the nodes of a new cluster listen. An "
                                 "address other than 127.x.y.z needs --secure or --insecure")
                     ->Check(HostAddress())
                     ->ShowDefault();
  Option* secure = start->AddFlag(
      "--secure", arguments->secure,
      "Give a new cluster TLS, logins and ACLs, and the user admin with a random password");
  start
      ->AddFlag("--insecure", arguments->insecure,
                "Let a new cluster serve everybody who can reach --host, without TLS or a login")
      ->Excludes(secure);
  start->OnParsed([&globals, &run, arguments, controllers, brokers, data_dirs, host] {
    if (!arguments->host.starts_with("127.") && !arguments->secure && !arguments->insecure) {
      throw WrongUsage("other machines can reach --host " + arguments->host +
                       ". Add --secure, or add --insecure to let them read and delete everything");
    }
    arguments->host_given = host->count() > 0;
    arguments->controllers_given = controllers->count() > 0;
    arguments->brokers_given = brokers->count() > 0;
    arguments->data_dirs_given = data_dirs->count() > 0;
    run = [&globals, arguments] { return Start(globals, *arguments); };
  });
  add("add-broker", "Add a broker to the running local cluster, and wait until it is active",
      AddBroker)
      ->AddOption(
          "--rack", arguments->rack,
          "Rack of the broker (default: the rack with the fewest brokers, if there are racks)")
      ->ValueName("NAME")
      ->Check(RackName());
  add("status", "Show the nodes and whether they are running", Status);
  add("stop", "Stop all nodes and keep their data", Stop);
  for (auto& [verb, help, command] :
       {std::tuple{"kill", "Send a signal to the named nodes, or to all nodes with --all", &Kill},
        std::tuple{"restart",
                   "Start nodes that have ended: the named ones, or all with --all. Wait until "
                   "they are ready. Does not stop running nodes",
                   &Restart}}) {
    Command* sub = add(verb, help, command);
    sub->AddOption("name", arguments->names, "Names of the nodes, such as broker-1");
    sub->AddFlag("--all", arguments->all, "Select all nodes");
    if (command == &Kill) {
      sub->AddOption("--signal", arguments->signal, "Signal to send")
          ->Check(OneOf({"KILL", "TERM", "STOP", "CONT"}))
          ->ShowDefault();
    }
  }
}

}  // namespace conclave::tools
