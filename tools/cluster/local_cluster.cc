#include "tools/cluster/local_cluster.h"

#include <limits.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/log/checkpoints/boot_file.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"
#include "common/data/config/endpoint.h"
#include "common/network/sockets/listening_sockets.h"
#include "tools/cluster/cluster_registry.h"
#include "tools/cluster/free_port.h"
#include "tools/cluster/same_file.h"
#include "tools/storage/format.h"

namespace conclave::tools {
namespace {

constexpr int kFirstControllerPort = 7301;
constexpr int kFirstBrokerPort = 7401;
constexpr int kFirstKafkaPort = 9092;
constexpr int kFirstPrivateKafkaPort = 9401;
// The usual port for monitoring is this much greater than that of the same node's listener.
constexpr int kHttpPortDistance = 1000;
// How long a start waits for a port that is in use. After a process was killed, the kernel needs a
// moment to close its ports.
constexpr Duration kPortTimeout = Duration::Seconds(2);
constexpr int kPortPollMs = 20;

std::string AbsolutePath(const std::string& path) {
  if (!path.empty() && path[0] == '/') return path;
  char here[PATH_MAX];
  if (getcwd(here, sizeof here) == nullptr) return path;
  return JoinPath(here, path);
}

// Returns true if a node that listens on `endpoint` occupies that port on `host`.
bool UsesHost(const Endpoint& endpoint, const std::string& host) {
  return endpoint.host == host || IsWildcard(endpoint) ||
         (endpoint.host == "localhost" && host == LocalCluster::kDefaultHost);
}

// Tests run their clusters on other loopback addresses than the default one. They must not use
// Kafka's usual ports, because a Kafka broker that starts later listens there on all addresses.
int FirstKafkaPort(const std::string& host) {
  const bool is_private = host.starts_with("127.") && host != LocalCluster::kDefaultHost;
  return is_private ? kFirstPrivateKafkaPort : kFirstKafkaPort;
}

// Returns the port that the user has chosen, or a free one if `chosen` is 0.
absl::StatusOr<uint16_t> ChoosePort(PortChooser& ports, int chosen, int usual) {
  return chosen == 0 ? ports.Choose(static_cast<uint16_t>(usual))
                     : ports.Take(static_cast<uint16_t>(chosen));
}

absl::Status ChooseAddresses(const std::string& host, PortChooser& ports, LocalNode& node,
                             FirstPorts first = {}) {
  const auto chosen = [&](int port) {
    return port == 0 || node.role != NodeRole::kBroker ? 0 : port + node.id - 1;
  };
  const int usual = LocalCluster::UsualPort(node);
  ASSIGN_OR_RETURN(const auto port, ChoosePort(ports, chosen(first.grpc), usual));
  node.listener = Endpoint{host, port};
  ASSIGN_OR_RETURN(const auto http, ports.Choose(usual + kHttpPortDistance));
  node.http = Endpoint{host, http};
  if (node.role == NodeRole::kController) return absl::OkStatus();
  ASSIGN_OR_RETURN(const auto kafka,
                   ChoosePort(ports, chosen(first.kafka), FirstKafkaPort(host) + node.id - 1));
  node.kafka = Endpoint{host, kafka};
  return absl::OkStatus();
}

// The processes that cluster.json names and that run as nodes.
struct Processes {
  // The process ids, each with a space before it.
  std::string pids;
  // The directory of the copy of this cluster to which the processes belong; empty if they belong
  // to this cluster itself.
  std::string other_directory;
};

// Finds out to whom the processes in cluster.json belong. In a copy of the directory, they belong
// to the original cluster. After a reboot, a pid may belong to another program; the node's
// `process` is then cleared.
Processes FindProcesses(std::vector<LocalNode>& nodes) {
  Processes found;
  for (LocalNode& node : nodes) {
    if (StateOf(node.process) == ProcessState::kGone) continue;
    // If this user may not inspect the process, cluster.json is assumed to be right. That is safe,
    // because this user cannot send signals to that process either.
    const std::string output = OutputFileOf(node.process).value_or(node.log_file);
    const std::string folder = ParentPath(output);
    if (!IsSameFile(folder, node.folder)) {
      if (std::filesystem::path(folder).filename() == node.name) {
        found.other_directory = ParentPath(folder);
      } else if (!IsSameFile(output, node.log_file)) {  // The log may be a link to another place.
        node.process = {};
        continue;
      }
    }
    absl::StrAppend(&found.pids, " ", node.process.pid);
  }
  return found;
}

absl::Status RunsElsewhere(const std::string& dir, const std::string& other,
                           const std::string& pids) {
  std::error_code ignored;
  if (!std::filesystem::exists(other, ignored)) {
    return MakeError(v1::INVALID_REQUEST, "the nodes of the cluster in ", dir, " still run in ",
                     other, ", which was removed. Nothing was changed. End them with 'kill", pids,
                     "', then try again");
  }
  return MakeError(v1::INVALID_REQUEST, "the cluster in ", dir, " is a copy of the one in ", other,
                   ", or the other way round, and that one is running (pids", pids,
                   "). Both have the same ports, so only one can run at a time. Nothing was "
                   "changed. Use the running one with --dir ",
                   other, ", or stop it first: conclave cluster stop --dir ", other);
}

std::string VotersText(const std::vector<LocalNode>& nodes, Random& random) {
  std::string text;
  for (const LocalNode& node : nodes) {
    if (node.role != NodeRole::kController) continue;
    const uint64_t high = random.Next();
    absl::StrAppend(&text, text.empty() ? "" : ",", node.id, "@", node.endpoint(), "#",
                    DirectoryId::FromRandom(high, random.Next()).ToString());
  }
  return text;
}

absl::Status FormatNode(FileSystem& fs, const LocalNode& node, ClusterId cluster_id,
                        const std::string& voters, Random& random) {
  FormatRequest request;
  request.role = node.role;
  request.node_id = node.id;
  request.cluster_id = cluster_id;
  if (node.role == NodeRole::kController) request.initial_voters = voters;
  for (const std::string& directory : node.data_dirs) {
    request.directory = directory;
    RETURN_IF_ERROR(FormatStorage(fs, request, random).status());
  }
  return absl::OkStatus();
}

// Returns the cluster id in the first directory of the node that has one; otherwise an empty text.
// A node whose identity cannot be read reports that itself when it is started.
std::string StoredClusterId(FileSystem& fs, const LocalNode& node) {
  for (const std::string& directory : node.data_dirs) {
    const auto identity = ReadIdentity(fs, directory);
    if (identity.ok()) return identity->cluster_id.ToString();
  }
  return "";
}

// Returns an error if two nodes use the same data directory. That happens if one configuration is a
// copy of the other.
absl::Status CheckNoSharedDirectory(const LocalNode& node, const LocalNode& theirs) {
  const auto shared = std::ranges::find_first_of(node.data_dirs, theirs.data_dirs, IsSameFile);
  if (shared == node.data_dirs.end()) return absl::OkStatus();
  return MakeError(v1::INVALID_CONFIG, node.config_file, " and ", theirs.config_file,
                   " have the same data directory, ", *shared,
                   ", because one cluster is a copy of the other; copy that "
                   "directory, too, and change its path in one of the files");
}

// Before a node starts, waits until its address is free. Returns INVALID_REQUEST if the address is
// still in use at `deadline`.
absl::Status CheckListener(const LocalNode& node, const Clock& clock, MonotonicTime deadline) {
  // The node itself reports what is wrong with its configuration.
  if (!node.listener) return absl::OkStatus();
  if (node.listener->port == 0) {
    return MakeError(v1::INVALID_CONFIG, node.config_file,
                     " sets the listener to port 0; a node of a "
                     "local cluster needs a port that stays");
  }
  for (;;) {
    auto listening = Listen(*node.listener);
    if (listening.ok() && node.http) listening = Listen(*node.http);
    if (listening.ok() && node.kafka) listening = Listen(*node.kafka);
    if (listening.ok()) return absl::OkStatus();
    if (clock.Now() >= deadline) {
      return MakeError(
          v1::INVALID_REQUEST, node.name,
          " cannot start: ", std::string(listening.status().message()),
          ". A cluster keeps its ports, so stop the program or the other local cluster that uses "
          "this one. A new cluster, started with another --dir, gets free ones");
    }
    poll(nullptr, 0, kPortPollMs);
  }
}

}  // namespace

absl::StatusOr<std::unique_ptr<FileLock>> LocalCluster::Lock(FileSystem& fs,
                                                             const std::string& dir) {
  RETURN_IF_ERROR(CreateDirectories(fs, AbsolutePath(dir)));
  return fs.Lock(JoinPath(AbsolutePath(dir), ".lock"));
}

void LocalCluster::AddPorts(const std::string& host, std::set<uint16_t>& ports) const {
  std::vector<std::optional<Endpoint>> addresses = {console_.stored().listener};
  for (const LocalNode& node : nodes_) {
    addresses.insert(addresses.end(), {node.listener, node.http, node.kafka});
  }
  for (const std::optional<Endpoint>& address : addresses) {
    if (address && UsesHost(*address, host)) ports.insert(address->port);
  }
}

std::set<uint16_t> LocalCluster::PortsOfOtherClusters(FileSystem& fs,
                                                      const ClusterRegistry& registry,
                                                      const std::string& host) {
  std::set<uint16_t> ports;
  const auto clusters = registry.List();
  if (!clusters.ok()) return ports;
  for (const std::string& directory : *clusters) {
    const auto cluster = Read(fs, directory);
    // Skips a cluster that cannot be read. Commands that use that cluster report the error.
    if (!cluster.ok()) continue;
    // A cluster that another command has locked may be about to start.
    if (!cluster->Running().empty() || !Lock(fs, directory).ok()) cluster->AddPorts(host, ports);
  }
  return ports;
}

absl::StatusOr<LocalCluster> LocalCluster::Create(FileSystem& fs, const std::string& dir,
                                                  const std::string& host, int controllers,
                                                  int brokers, Random& random,
                                                  Protection protection, int data_dirs, int racks,
                                                  FirstPorts first) {
  LocalCluster cluster;
  cluster.dir_ = AbsolutePath(dir);
  cluster.console_ = LocalConsole(cluster.dir_, {});
  ASSIGN_OR_RETURN(const auto exists, fs.Exists(JoinPath(cluster.dir_, kClusterFileName)));
  if (exists) {
    return MakeError(v1::INVALID_REQUEST, "there is already a cluster in ", dir);
  }
  // The lock is held until the new cluster is listed, so that two commands do not choose the same
  // ports. If the registry cannot be used, Register() reports why.
  const ClusterRegistry registry(fs, ClusterRegistry::UserDirectory());
  const auto lock = registry.Lock();
  PortChooser ports(host, PortsOfOtherClusters(fs, registry, host));
  for (int i = 1; i <= controllers + brokers; ++i) {
    const bool controller = i <= controllers;
    LocalNode node =
        ReadLocalNode(cluster.dir_, {.role = controller ? NodeRole::kController : NodeRole::kBroker,
                                     .id = controller ? i : i - controllers});
    RETURN_IF_ERROR(ChooseAddresses(host, ports, node, first));
    node.has_tls = protection == Protection::kSecure;
    if (!controller) SetNewDataDirs(node, data_dirs);
    if (!controller && racks > 0) node.rack = absl::StrCat("rack-", (node.id - 1) % racks + 1);
    cluster.nodes_.push_back(std::move(node));
  }
  RETURN_IF_ERROR(cluster.Format(fs, random, protection));
  RETURN_IF_ERROR(cluster.Save(fs));
  if (lock.ok()) registry.Add(cluster.dir_).status().IgnoreError();
  return cluster;
}

absl::Status LocalCluster::Format(FileSystem& fs, Random& random, Protection protection) {
  const uint64_t high = random.Next();
  const ClusterId cluster_id = ClusterId::FromRandom(high, random.Next());
  cluster_id_ = cluster_id.ToString();
  const std::string voters = VotersText(nodes_, random);
  const std::vector<std::string> controllers = Endpoints(NodeRole::kController);
  for (const LocalNode& node : nodes_) {
    RETURN_IF_ERROR(FormatNode(fs, node, cluster_id, voters, random));
    RETURN_IF_ERROR(WriteNodeConfiguration(fs, node, controllers, protection));
  }
  return protection == Protection::kSecure ? security().Create(cluster_id, nodes_)
                                           : absl::OkStatus();
}

absl::Status LocalCluster::AddBroker(FileSystem& fs, const std::string& rack, Random& random) {
  // The brokers follow the controllers, so the last node is a broker if there is one.
  const auto model = std::find_if(nodes_.rbegin(), nodes_.rend(),
                                  [](const LocalNode& node) { return node.listener.has_value(); });
  const auto cluster_id = ClusterId::Parse(cluster_id_);
  if (model == nodes_.rend() || !cluster_id) {
    return MakeError(v1::INVALID_CONFIG, "the files of the nodes in ", dir_,
                     " cannot be read; 'conclave cluster start' shows the cause");
  }
  ASSIGN_OR_RETURN(const Protection protection, ProtectionOfNewNode());
  ASSIGN_OR_RETURN(const int32_t id, UnusedBrokerId(fs));
  ASSIGN_OR_RETURN(const Endpoint address, ParseEndpoint(model->endpoint()));
  LocalNode node = ReadLocalNode(dir_, {.role = NodeRole::kBroker, .id = id});
  SetNewDataDirs(node, static_cast<int>(model->data_dirs.size()));
  node.rack = rack.empty() ? RackWithFewestBrokers() : rack;
  node.bucket_allowed = model->bucket_allowed;
  node.has_tls = protection == Protection::kSecure;
  // As in Create(), the lock prevents that two commands choose the same ports.
  const ClusterRegistry registry(fs, ClusterRegistry::UserDirectory());
  const auto lock = registry.Lock();
  std::set<uint16_t> reserved = PortsOfOtherClusters(fs, registry, address.host);
  AddPorts(address.host, reserved);
  PortChooser ports(address.host, std::move(reserved));
  RETURN_IF_ERROR(ChooseAddresses(address.host, ports, node));
  RETURN_IF_ERROR(FormatNode(fs, node, *cluster_id, "", random));
  RETURN_IF_ERROR(WriteNodeConfiguration(fs, node, Endpoints(NodeRole::kController), protection));
  if (node.has_tls) RETURN_IF_ERROR(security().AddNode(node));
  nodes_.push_back(std::move(node));
  return Save(fs);
}

absl::StatusOr<Protection> LocalCluster::ProtectionOfNewNode() const {
  if (security().Exists()) return Protection::kSecure;
  if (std::ranges::any_of(nodes_, &LocalNode::has_tls)) {
    return MakeError(v1::INVALID_REQUEST, "the cluster in ", dir_,
                     " was not created with --secure, so this command cannot issue a "
                     "certificate. Add the broker as docs/operations.md describes");
  }
  return std::ranges::any_of(nodes_, &LocalNode::is_insecure) ? Protection::kInsecure
                                                              : Protection::kLoopback;
}

absl::StatusOr<int32_t> LocalCluster::UnusedBrokerId(FileSystem& fs) const {
  int32_t id = 1;
  for (const auto* nodes : {&nodes_, &decommissioned_}) {
    for (const LocalNode& node : *nodes) {
      if (node.role == NodeRole::kBroker) id = std::max(id, node.id + 1);
    }
  }
  // An interrupted command may have left a folder that cluster.json does not list.
  for (;; ++id) {
    ASSIGN_OR_RETURN(const bool exists, fs.Exists(JoinPath(dir_, NodeName(NodeRole::kBroker, id))));
    if (!exists) return id;
  }
}

std::string LocalCluster::RackWithFewestBrokers() const {
  std::map<std::string, int> brokers;
  for (const LocalNode& node : nodes_) {
    if (!node.rack.empty()) ++brokers[node.rack];
  }
  if (brokers.empty()) return "";
  return std::ranges::min_element(brokers, {}, [](const auto& rack) { return rack.second; })->first;
}

absl::Status LocalCluster::Delete(Duration timeout) {
  RETURN_IF_ERROR(console_.Stop());
  std::vector<std::string> paths = {console_.folder(), security().folder()};
  for (const LocalNode& node : nodes_) {
    const absl::Status sent = SendSignal(node.process, SIGKILL);
    if (!sent.ok() && !absl::IsNotFound(sent)) return sent;
    if (!WaitUntilGone(node.process, timeout))
      return MakeError(v1::REQUEST_TIMED_OUT, node.name,
                       " is still running, so nothing was deleted; try again");
    paths.push_back(node.folder);
  }
  for (const LocalNode& node : decommissioned_) paths.push_back(node.folder);
  // cluster.json is deleted last, so that the user can repeat an interrupted command.
  paths.insert(paths.end(), {JoinPath(dir_, kClusterFileName), JoinPath(dir_, ".lock")});
  std::error_code error;
  for (const std::string& path : paths) {
    std::filesystem::remove_all(path, error);
    if (error) return MakeError(v1::STORAGE_ERROR, "cannot delete ", path, ": ", error.message());
  }
  // This fails, as it should, if the user has other files there.
  rmdir(dir_.c_str());
  return absl::OkStatus();
}

void LocalCluster::LeaveOutDecommissioned() {
  for (LocalNode& node : std::exchange(nodes_, {})) {
    (node.IsDecommissioned() ? decommissioned_ : nodes_).push_back(std::move(node));
  }
}

absl::StatusOr<LocalCluster> LocalCluster::Read(FileSystem& fs, const std::string& dir) {
  LocalCluster cluster;
  cluster.dir_ = AbsolutePath(dir);
  const auto file = ReadClusterFile(fs, cluster.dir_);
  if (absl::IsNotFound(file.status())) {
    return absl::NotFoundError(absl::StrCat("there is no local cluster in ", dir,
                                            "; 'conclave cluster start --dir ", dir,
                                            "' creates one"));
  }
  if (!file.ok()) return file.status();
  cluster.console_ = LocalConsole(cluster.dir_, file->console);
  for (const ClusterFileNode& node : file->nodes) {
    if (node.is_decommissioned) {
      cluster.decommissioned_.push_back(ReadLocalNode(cluster.dir_, node));
      continue;
    }
    cluster.nodes_.push_back(ReadLocalNode(cluster.dir_, node));
    if (cluster.cluster_id_.empty())
      cluster.cluster_id_ = StoredClusterId(fs, cluster.nodes_.back());
  }
  cluster.LeaveOutDecommissioned();
  return cluster;
}

absl::StatusOr<LocalCluster> LocalCluster::Load(FileSystem& fs, const std::string& dir) {
  auto cluster = Read(fs, dir);
  if (!cluster.ok()) return cluster.status();
  RETURN_IF_ERROR(cluster->CheckNoOtherCopyRuns(fs));
  return cluster;
}

absl::Status LocalCluster::CheckNoOtherCopyRuns(FileSystem& fs) {
  const Processes own = FindProcesses(nodes_);
  if (!own.other_directory.empty()) return RunsElsewhere(dir_, own.other_directory, own.pids);
  if (!own.pids.empty() || cluster_id_.empty()) return absl::OkStatus();
  // The other copy may have been started after the directory was copied. Then only the registry
  // knows it. Without the registry, the check of the ports still prevents that both run.
  const auto clusters = ClusterRegistry(fs, ClusterRegistry::UserDirectory()).List();
  if (!clusters.ok()) return absl::OkStatus();
  for (const std::string& directory : *clusters) {
    if (IsSameFile(directory, dir_)) continue;
    auto other = Read(fs, directory);
    if (!other.ok() || other->cluster_id_ != cluster_id_) continue;
    const Processes processes = FindProcesses(other->nodes_);
    if (processes.pids.empty()) {
      copies_.push_back(directory);
    } else if (processes.other_directory.empty()) {
      return RunsElsewhere(dir_, directory, processes.pids);
    }
  }
  return absl::OkStatus();
}

LocalNode* LocalCluster::Find(const std::string& name) {
  const auto it = std::find_if(nodes_.begin(), nodes_.end(),
                               [&](const LocalNode& node) { return node.name == name; });
  return it == nodes_.end() ? nullptr : &*it;
}

std::vector<std::string> LocalCluster::Endpoints(NodeRole role) const {
  std::vector<std::string> endpoints;
  for (const LocalNode& node : nodes_) {
    if (node.role == role && node.listener) endpoints.push_back(node.endpoint());
  }
  return endpoints;
}

std::vector<const LocalNode*> LocalCluster::Running() const {
  std::vector<const LocalNode*> running;
  for (const LocalNode& node : nodes_) {
    if (StateOf(node.process) == ProcessState::kRunning) running.push_back(&node);
  }
  return running;
}

int LocalCluster::UsualPort(const LocalNode& node) {
  const int first = node.role == NodeRole::kController ? kFirstControllerPort : kFirstBrokerPort;
  return first + node.id - 1;
}

absl::Status LocalCluster::CheckBeforeStart(FileSystem& fs,
                                            const std::vector<LocalNode*>& nodes) const {
  const SystemClock clock;
  const MonotonicTime deadline = clock.Now() + kPortTimeout;
  for (const LocalNode* node : nodes) {
    if (StateOf(node->process) != ProcessState::kGone) continue;
    RETURN_IF_ERROR(CheckListener(*node, clock, deadline));
  }
  for (const std::string& directory : copies_) {
    const auto other = Read(fs, directory);
    if (!other.ok()) continue;
    for (const LocalNode& theirs : other->nodes_) {
      for (const LocalNode* node : nodes) RETURN_IF_ERROR(CheckNoSharedDirectory(*node, theirs));
    }
  }
  return absl::OkStatus();
}

absl::Status LocalCluster::Register(FileSystem& fs) const {
  const ClusterRegistry registry(fs, ClusterRegistry::UserDirectory());
  const auto lock = registry.Lock();
  if (!lock.ok()) return lock.status();
  ASSIGN_OR_RETURN(const auto is_new, registry.Add(dir_));
  // If the directory was copied from running brokers, logs can end within a record. Brokers accept
  // such logs only if the machine may have lost power. Their file `boot` would rule that out, so it
  // is removed before the first start in a new directory.
  for (const LocalNode& node : nodes_) {
    if (!is_new || node.role != NodeRole::kBroker) continue;
    for (const std::string& directory : node.data_dirs) log::ForgetBoot(fs, directory);
  }
  return absl::OkStatus();
}

std::string LocalCluster::Bootstrap() const {
  std::string text;
  std::vector<std::string> endpoints = Endpoints(NodeRole::kBroker);
  if (endpoints.empty()) endpoints = Endpoints(NodeRole::kController);
  for (const std::string& endpoint : endpoints) {
    absl::StrAppend(&text, text.empty() ? "" : ",", endpoint);
  }
  return text;
}

std::string LocalCluster::KafkaBootstrap() const {
  std::string text;
  for (const LocalNode& node : nodes_) {
    if (node.kafka) absl::StrAppend(&text, text.empty() ? "" : ",", node.kafka_endpoint());
  }
  return text;
}

absl::Status LocalCluster::Start(FileSystem& fs, const ProgramPaths& programs, LocalNode& node) {
  if (StateOf(node.process) != ProcessState::kGone) return absl::OkStatus();
  for (LocalNode& each : nodes_) {
    RETURN_IF_ERROR(ReplaceFormerDataDir(fs, each));
  }
  // With relative paths the directory can be moved while the node runs.
  const bool controller = node.role == NodeRole::kController;
  ASSIGN_OR_RETURN(const auto process,
                   StartDetached({controller ? programs.controller : programs.broker, "--config",
                                  JoinPath(node.name, "conclave.toml")},
                                 node.log_file, dir_));
  node.process = process;
  node.stopping = false;
  absl::Status saved = Save(fs);
  if (!saved.ok()) {
    // Stops the node, because without its process id in cluster.json no command could find it.
    EndProcess(node.process, Duration::Seconds(10));
    node.process = {};
  }
  return saved;
}

absl::Status LocalCluster::ChooseConsoleAddress(FileSystem& fs, int chosen) {
  // The console has no certificate, so it must listen on loopback even if the nodes do not.
  const auto model = std::ranges::find_if(nodes_, [](const LocalNode& node) {
    return node.listener && node.listener->host.starts_with("127.");
  });
  const std::string host = model == nodes_.end() ? kDefaultHost : model->listener->host;
  // As in Create(), the lock prevents that two commands choose the same port.
  const ClusterRegistry registry(fs, ClusterRegistry::UserDirectory());
  const auto lock = registry.Lock();
  std::set<uint16_t> reserved = PortsOfOtherClusters(fs, registry, host);
  AddPorts(host, reserved);
  PortChooser ports(host, std::move(reserved));
  ASSIGN_OR_RETURN(const uint16_t port, ChoosePort(ports, chosen, LocalConsole::kUsualPort));
  console_.set_listener({host, port});
  return Save(fs);
}

absl::Status LocalCluster::StartConsole(FileSystem& fs, const std::string& program,
                                        Duration timeout) {
  if (console_.IsRunning()) return absl::OkStatus();
  if (!console_.stored().listener) RETURN_IF_ERROR(ChooseConsoleAddress(fs));
  const auto secured = std::ranges::find_if(nodes_, &LocalNode::has_tls);
  RETURN_IF_ERROR(
      console_.WriteFiles(fs, Bootstrap(), secured == nodes_.end() ? "" : secured->ca_file));
  RETURN_IF_ERROR(console_.Launch(program));
  absl::Status status = Save(fs);
  if (status.ok()) status = console_.WaitUntilServing(fs, timeout);
  if (!status.ok()) console_.Stop().IgnoreError();
  return status;
}

void LocalCluster::MarkStopping(FileSystem& fs, const std::vector<LocalNode*>& nodes) {
  for (LocalNode* node : nodes) node->stopping = true;
  Save(fs).IgnoreError();
}

absl::Status LocalCluster::Save(FileSystem& fs) const {
  std::vector<ClusterFileNode> nodes;
  for (const LocalNode& node : nodes_) {
    nodes.push_back({node.role, node.id, node.process, node.stopping});
  }
  for (const LocalNode& node : decommissioned_) {
    nodes.push_back({.role = node.role, .id = node.id, .is_decommissioned = true});
  }
  return WriteClusterFile(fs, dir_, {std::move(nodes), console_.stored()});
}

}  // namespace conclave::tools
