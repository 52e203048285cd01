#ifndef CONCLAVE_TOOLS_CLUSTER_LOCAL_CLUSTER_H_
#define CONCLAVE_TOOLS_CLUSTER_LOCAL_CLUSTER_H_

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/base/random/random.h"
#include "common/data/identity/identity.h"
#include "tools/cluster/cluster_registry.h"
#include "tools/cluster/local_console.h"
#include "tools/cluster/local_node.h"
#include "tools/cluster/local_security.h"
#include "tools/cluster/programs.h"

namespace conclave::tools {

// The ports that the user has chosen for the first broker of a new cluster. Further brokers get the
// next ports. 0: the usual port, or else a free one.
struct FirstPorts {
  int grpc = 0;
  int kafka = 0;
};

// A cluster of real processes on this machine, for trials and for tests. One directory contains all
// of it: `cluster.json` lists the nodes, and each node has a folder with its configuration, data
// and log. No file of a node contains the directory's own path, so it can be moved, even
// while the nodes run.
//
// A copy of the directory has the same cluster id, node ids and ports as the original. Therefore at
// most one of them can run; Load() refuses a copy while another copy runs (decision 0025).
class LocalCluster {
 public:
  // The nodes of a new cluster listen on this host unless the user chooses another one.
  static constexpr char kDefaultHost[] = "127.0.0.1";

  // Takes a lock against other commands that start or stop nodes of this cluster. Creates the
  // directory if it does not exist.
  static absl::StatusOr<std::unique_ptr<FileLock>> Lock(FileSystem& fs, const std::string& dir);

  // Creates and formats a new cluster whose nodes listen on `host`, an IPv4 address of this
  // machine. A node gets its usual port, or another one if that is in use or belongs to another
  // running local cluster of this user. Each broker gets `data_dirs` data directories. Only
  // new nodes are formatted: a directory that is empty later may be a disk that is not mounted.
  // The brokers get the racks rack-1 to rack-`racks` round-robin, or none if `racks` is 0.
  // INVALID_REQUEST if `dir` already contains a cluster.
  static absl::StatusOr<LocalCluster> Create(FileSystem& fs, const std::string& dir,
                                             const std::string& host, int controllers, int brokers,
                                             Random& random,
                                             Protection protection = Protection::kLoopback,
                                             int data_dirs = 1, int racks = 0,
                                             FirstPorts first = {});
  // Loads the local cluster from its directory. NotFound if there is no cluster in `dir`.
  // INVALID_REQUEST, naming the other directory, if another copy of this cluster is running.
  static absl::StatusOr<LocalCluster> Load(FileSystem& fs, const std::string& dir);

  // Adds and formats a broker like the existing ones, with an id that the cluster has never used.
  // If `rack` is empty, the broker gets the rack with the fewest brokers, if there are racks. The
  // broker becomes the last of nodes(), and is not started. Pointers to nodes become invalid.
  absl::Status AddBroker(FileSystem& fs, const std::string& rack, Random& random);
  // Kills all processes, and deletes the cluster's files. Other files in its directory stay, and so
  // do data directories elsewhere.
  absl::Status Delete(Duration timeout);
  // Moves decommissioned brokers from nodes() to decommissioned(). Load() has done this already.
  // Pointers to nodes become invalid.
  void LeaveOutDecommissioned();

  const std::string& dir() const { return dir_; }
  // The id of the cluster; empty if no node's data directory can be read.
  const std::string& cluster_id() const { return cluster_id_; }
  LocalSecurity security() const { return LocalSecurity(dir_); }
  LocalConsole& console() { return console_; }
  const LocalConsole& console() const { return console_; }
  std::vector<LocalNode>& nodes() { return nodes_; }
  const std::vector<LocalNode>& nodes() const { return nodes_; }
  // Decommissioned brokers stay in cluster.json, so that no new broker gets one of their ids.
  const std::vector<LocalNode>& decommissioned() const { return decommissioned_; }
  LocalNode* Find(const std::string& name);
  // Returns the endpoints of the nodes of a role, in order of id.
  std::vector<std::string> Endpoints(NodeRole role) const;
  // Returns the nodes whose process is running and not paused.
  std::vector<const LocalNode*> Running() const;
  // "host:port,host:port" of the brokers, or of the controllers if there are no brokers.
  std::string Bootstrap() const;
  // "host:port,host:port" of the Kafka listeners; empty if there are none.
  std::string KafkaBootstrap() const;
  // The paths of copies of this cluster's directory whose nodes are stopped. The list is filled
  // only if no node of this cluster runs.
  const std::vector<std::string>& copies() const { return copies_; }

  // Returns the node's default port. A new cluster uses that port if it is free.
  static int UsualPort(const LocalNode& node);
  // Checks before a start that these nodes can have their ports and that no other copy of the
  // cluster uses their data directories. Skips nodes that run.
  absl::Status CheckBeforeStart(FileSystem& fs, const std::vector<LocalNode*>& nodes) const;

  // Adds the cluster to this user's list of clusters, where other clusters and copies find it. Call
  // it before nodes are started.
  absl::Status Register(FileSystem& fs) const;

  // Starts the node's program unless it is running, and writes its process id to cluster.json.
  absl::Status Start(FileSystem& fs, const ProgramPaths& programs, LocalNode& node);

  // Chooses the address for the next start of the console. If `chosen` is 0, a free port is chosen.
  absl::Status ChooseConsoleAddress(FileSystem& fs, int chosen = 0);
  // Starts the web console unless it is running, and waits until it serves requests. `program` is
  // the path of `conclave`. The first call chooses the console's port, in the same way as for a
  // node. After an error, the console does not run.
  absl::Status StartConsole(FileSystem& fs, const std::string& program, Duration timeout);

  // Writes to cluster.json that these nodes were asked to stop. Call it before sending SIGTERM, so
  // that the next start waits for their end. Ignores errors, because nodes must be able to stop
  // when the disk is full.
  void MarkStopping(FileSystem& fs, const std::vector<LocalNode*>& nodes);

 private:
  // Reads the files of a cluster without checking whether a copy of its directory is running.
  static absl::StatusOr<LocalCluster> Read(FileSystem& fs, const std::string& dir);
  static std::set<uint16_t> PortsOfOtherClusters(FileSystem& fs, const ClusterRegistry& registry,
                                                 const std::string& host);
  // Gives the cluster its id, and each node its configuration and formatted data directories.
  absl::Status Format(FileSystem& fs, Random& random, Protection protection);
  absl::StatusOr<Protection> ProtectionOfNewNode() const;
  absl::StatusOr<int32_t> UnusedBrokerId(FileSystem& fs) const;
  std::string RackWithFewestBrokers() const;
  // Adds the ports that the nodes and the console use on `host`.
  void AddPorts(const std::string& host, std::set<uint16_t>& ports) const;
  absl::Status CheckNoOtherCopyRuns(FileSystem& fs);
  absl::Status Save(FileSystem& fs) const;

  std::string dir_;
  std::string cluster_id_;
  std::vector<LocalNode> nodes_;
  std::vector<LocalNode> decommissioned_;
  LocalConsole console_;
  std::vector<std::string> copies_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_LOCAL_CLUSTER_H_
