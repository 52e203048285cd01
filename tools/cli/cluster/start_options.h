#ifndef CONCLAVE_TOOLS_CLI_CLUSTER_START_OPTIONS_H_
#define CONCLAVE_TOOLS_CLI_CLUSTER_START_OPTIONS_H_

#include <string>

#include "absl/status/status.h"
#include "tools/cluster/local_cluster.h"

namespace conclave::tools {

// The options of 'conclave cluster start'.
struct StartOptions {
  std::string dir = {};
  int controllers = 3;
  int brokers = 3;
  int data_dirs = 1;
  // 0: the brokers have no racks.
  int racks = 0;
  std::string host = LocalCluster::kDefaultHost;
  FirstPorts ports = {};
  int console_port = 0;
  bool secure = false;
  bool insecure = false;
  bool no_console = false;
  // The URL of the bucket; empty if there is none.
  std::string bucket = {};
  bool restore = false;
  bool rehearse = false;
  bool yes = false;
  // True if the command line contains the option.
  bool controllers_given = false;
  bool brokers_given = false;
  bool data_dirs_given = false;
  bool host_given = false;
};

// Returns INVALID_REQUEST if the options conflict with the configuration of the existing cluster.
absl::Status CheckOptionsMatch(const LocalCluster& cluster, const StartOptions& options);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CLUSTER_START_OPTIONS_H_
