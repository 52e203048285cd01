#ifndef CONCLAVE_TOOLS_NODE_NODE_FILES_H_
#define CONCLAVE_TOOLS_NODE_NODE_FILES_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/node_name.h"
#include "common/data/config/security_config.h"

namespace conclave::tools {

// The file beside a controller's configuration that lets the controller bootstrap a quorum. It has
// the initial voters, and exists only until the controller is formatted.
inline constexpr char kVotersFileName[] = "controller.voters";

// Return "broker.toml" and "broker-tls", or the same for a controller. With these names, the files
// of both roles fit into one directory.
std::string ConfigFileName(NodeRole role);
std::string TlsFolderName(NodeRole role);

// What the configuration of a node says about its files and its cluster.
struct NodeFiles {
  // Reads a node's configuration. `path` is a configuration file or a directory. A directory must
  // have either broker.toml or controller.toml, or else conclave.toml. A file with another name
  // belongs to a broker if it sets broker.id, and to a controller if it sets node.id. `environment`
  // is as for LoadSettings(). Returns INVALID_CONFIG otherwise, and for settings that the node
  // would refuse.
  static absl::StatusOr<NodeFiles> Load(const std::string& path,
                                        const std::vector<std::string>& environment);

  NodeRole role = NodeRole::kBroker;
  int32_t id = 0;
  std::string config_file;
  std::vector<std::string> data_dirs;
  SecurityConfig security;
  // The path of a controller's file with the initial voters. The file may not exist.
  std::string voters_file;
  // The controller addresses (host:port) in a broker's configuration; empty for a controller.
  std::vector<std::string> controllers;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_NODE_NODE_FILES_H_
