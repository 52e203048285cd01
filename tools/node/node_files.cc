#include "tools/node/node_files.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/controller_config.h"
#include "common/data/config/settings_file.h"

namespace conclave::tools {
namespace {

// The nodes of a local cluster use this name for both roles.
constexpr char kLocalConfigFileName[] = "conclave.toml";

// Returns the keys of a TOML text. It skips wrong lines, so that LoadSettings() can report them.
std::set<std::string> KeysOf(std::istream& text) {
  std::set<std::string> keys;
  std::string table;
  for (std::string line; std::getline(text, line);) {
    std::erase_if(line, [](char c) { return c == ' ' || c == '\t' || c == '"' || c == '\''; });
    if (line.starts_with('[')) {
      table = line.substr(1, line.find(']') - 1) + ".";
    } else {
      keys.insert(table + line.substr(0, line.find('=')));
    }
  }
  return keys;
}

// Finds the role for a file with any name, by the setting that has the id of the node.
absl::StatusOr<NodeFiles> FindRoleById(const std::string& file,
                                       const std::vector<std::string>& environment) {
  std::ifstream text(file);
  if (!text.is_open()) {
    return MakeError(v1::INVALID_CONFIG, "cannot read ", file, ": ", std::strerror(errno));
  }
  const std::set<std::string> keys = KeysOf(text);
  const auto has_variable = [&](const std::string& prefix) {
    return std::ranges::any_of(environment, [&](const std::string& variable) {
      return variable.starts_with(prefix) && variable != prefix;
    });
  };
  const bool is_broker = keys.contains("broker.id") || has_variable("CONCLAVE_SET_BROKER_ID=");
  const bool is_controller = keys.contains("node.id") || has_variable("CONCLAVE_SET_NODE_ID=");
  if (is_broker == is_controller) {
    return MakeError(v1::INVALID_CONFIG, "the role of the node in ", file,
                     " is unknown. Set either broker.id for a broker, or node.id for "
                     "a controller");
  }
  NodeFiles node;
  node.role = is_broker ? NodeRole::kBroker : NodeRole::kController;
  node.config_file = file;
  return node;
}

// Returns a node of which only the role and the configuration file are set.
absl::StatusOr<NodeFiles> FindConfigFile(const std::filesystem::path& path,
                                         const std::vector<std::string>& environment) {
  std::vector<NodeFiles> found;
  for (const NodeRole role : {NodeRole::kController, NodeRole::kBroker}) {
    const auto file = path.filename() == ConfigFileName(role) ? path : path / ConfigFileName(role);
    std::error_code error;
    if (std::filesystem::is_regular_file(file, error)) {
      found.emplace_back().role = role;
      found.back().config_file = file.string();
    } else if (error == std::errc::permission_denied) {
      return MakeError(v1::INVALID_CONFIG, "cannot read ", path.string(), ": ", error.message());
    }
  }
  if (found.size() == 1) return found.front();
  for (const std::filesystem::path& file : {path, path / kLocalConfigFileName}) {
    std::error_code ignored;
    if (found.empty() && std::filesystem::is_regular_file(file, ignored))
      return FindRoleById(file.string(), environment);
  }
  return MakeError(
      v1::INVALID_CONFIG,
      found.empty() ? absl::StrCat("there is no controller.toml or broker.toml at ", path.string(),
                                   ". Name the directory of one node, or its configuration file")
                    : absl::StrCat(path.string(),
                                   " has both controller.toml and broker.toml. Name one of them"));
}

}  // namespace

std::string ConfigFileName(NodeRole role) { return absl::StrCat(RoleName(role), ".toml"); }

std::string TlsFolderName(NodeRole role) { return absl::StrCat(RoleName(role), "-tls"); }

absl::StatusOr<NodeFiles> NodeFiles::Load(const std::string& path,
                                          const std::vector<std::string>& environment) {
  ASSIGN_OR_RETURN(NodeFiles node, FindConfigFile(path, environment));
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
