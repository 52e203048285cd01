#include "tools/node/node_files.h"

#include <filesystem>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/controller_config.h"
#include "common/data/config/settings_file.h"

namespace conclave::tools {
namespace {

// Returns a node of which only the role and the configuration file are set.
absl::StatusOr<NodeFiles> FindConfigFile(const std::filesystem::path& path) {
  std::vector<NodeFiles> found;
  for (const NodeRole role : {NodeRole::kController, NodeRole::kBroker}) {
    const auto file = path.filename() == ConfigFileName(role) ? path : path / ConfigFileName(role);
    std::error_code error;
    if (std::filesystem::is_regular_file(file, error)) {
      found.emplace_back().role = role;
      found.back().config_file = file.string();
    } else if (error == std::errc::permission_denied) {
      return MakeError(v1::INVALID_CONFIG,
                       absl::StrCat("cannot read ", path.string(), ": ", error.message()));
    }
  }
  if (found.size() == 1) return found.front();
  return MakeError(
      v1::INVALID_CONFIG,
      found.empty() ? absl::StrCat("there is no controller.toml or broker.toml at ", path.string(),
                                   ". Name the directory of one node, as 'conclave cluster "
                                   "prepare' writes it")
                    : absl::StrCat(path.string(),
                                   " has both controller.toml and broker.toml. Name one of them"));
}

}  // namespace

std::string ConfigFileName(NodeRole role) { return absl::StrCat(RoleName(role), ".toml"); }

std::string TlsFolderName(NodeRole role) { return absl::StrCat(RoleName(role), "-tls"); }

absl::StatusOr<NodeFiles> NodeFiles::Load(const std::string& path,
                                          const std::vector<std::string>& environment) {
  ASSIGN_OR_RETURN(NodeFiles node, FindConfigFile(path));
  const bool is_broker = node.role == NodeRole::kBroker;
  ASSIGN_OR_RETURN(const Settings settings,
                   LoadSettings(is_broker ? BrokerSettings() : ControllerSettings(),
                                node.config_file, {}, environment));
  if (is_broker) {
    ASSIGN_OR_RETURN(const BrokerConfig config, MakeBrokerConfig(settings));
    node.id = config.broker_id.value();
    node.data_dirs = config.data_dirs;
    node.security = config.security;
    for (const Endpoint& each : config.controllers) node.controllers.push_back(ToString(each));
  } else {
    ASSIGN_OR_RETURN(const ControllerConfig config, MakeControllerConfig(settings));
    node.id = config.node_id.value();
    node.data_dirs = {config.data_dir};
    node.security = config.security;
    node.voters_file = std::filesystem::path(node.config_file).replace_filename(kVotersFileName);
  }
  return node;
}

}  // namespace conclave::tools
