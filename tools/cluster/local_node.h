#ifndef CONCLAVE_TOOLS_CLUSTER_LOCAL_NODE_H_
#define CONCLAVE_TOOLS_CLUSTER_LOCAL_NODE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/base/fs/file_system.h"
#include "common/data/config/endpoint.h"
#include "common/data/identity/identity.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/process.h"

namespace conclave::tools {

// How the nodes of a new local cluster are protected.
enum class Protection {
  // The nodes have no certificates, so they can listen only on loopback.
  kLoopback,
  // The nodes have `security.insecure=true`.
  kInsecure,
  // The nodes have certificates in kTlsFolder, and clients must authenticate.
  kSecure,
};

inline constexpr char kTlsFolder[] = "tls";

// A node of a local cluster. Its address and data directories are those in its configuration file
// at the time it was read.
struct LocalNode {
  // "controller-1" or "broker-2".
  std::string name;
  NodeRole role = NodeRole::kBroker;
  int32_t id = 0;
  // The directory that holds the configuration, the log and, usually, the data.
  std::string folder;
  std::string config_file;
  std::string log_file;
  // The node's data directories; never empty. Only a broker can have more than one.
  std::vector<std::string> data_dirs;
  // The address on which the node listens. It is nullopt if the configuration file cannot be read;
  // the node itself reports the cause when it is started.
  std::optional<Endpoint> listener;
  // The address of /metrics; nullopt if the configuration file does not set it.
  std::optional<Endpoint> http;
  // The address that the node advertises to others; nullopt if it is the listener.
  std::optional<Endpoint> advertised;
  // The settings kafka.listener and kafka.advertised.listener of a broker, if it has them.
  std::optional<Endpoint> kafka;
  std::optional<Endpoint> kafka_advertised;
  // True if the configuration file sets tls.dir.
  bool has_tls = false;
  // The file with the CA certificates that the node trusts. It exists only if the node has TLS.
  std::string ca_file;
  // True if the configuration file sets security.insecure to true.
  bool is_insecure = false;
  // The rack of a broker; empty if it has none.
  std::string rack;
  // The value of a broker's setting bucket.allowed; empty if it is not set.
  std::string bucket_allowed;
  // The process that was started last; it may have ended.
  ProcessId process;
  // True if a command has asked this process to stop.
  bool stopping = false;
  // The absolute path of the data directory that earlier versions wrote to the configuration file;
  // empty once the file no longer contains that path.
  std::string former_data_dir;

  // Returns the host:port that programs on this machine connect to; empty without a listener.
  std::string endpoint() const;
  // Returns the host:port for Kafka clients on this machine; empty without a Kafka listener.
  std::string kafka_endpoint() const;
  // Returns true if the broker has learned that a decommission removed it. This reads the disk,
  // because a broker that was down at that time learns it only during its next start.
  bool IsDecommissioned() const;
};

// Returns a node of the cluster in the directory `cluster`, an absolute path. Reads the node's
// address and data directories from its configuration file.
LocalNode ReadLocalNode(const std::string& cluster, const ClusterFileNode& node);

// Gives a new broker `count` data directories in its folder: data, data-2, data-3 and so on.
void SetNewDataDirs(LocalNode& node, int count);

// Writes the configuration file of a new node. Only brokers need `controllers`.
absl::Status WriteNodeConfiguration(FileSystem& fs, const LocalNode& node,
                                    const std::vector<std::string>& controllers,
                                    Protection protection = Protection::kLoopback);

// Replaces the absolute path of the data directory, which earlier versions wrote to the
// configuration file, by a relative one. Does nothing if the file has no such path.
absl::Status ReplaceFormerDataDir(FileSystem& fs, LocalNode& node);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_LOCAL_NODE_H_
