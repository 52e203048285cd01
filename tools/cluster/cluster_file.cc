#include "tools/cluster/cluster_file.h"

#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::tools {
namespace {

using Json = nlohmann::ordered_json;

constexpr int kVersion = 2;
constexpr int kVersionWithPaths = 1;
constexpr uint64_t kMaxFileBytes = 1 << 20;

absl::Status Damaged(const std::string& path, const std::string& how) {
  return MakeError(v1::STORAGE_ERROR, path, " is damaged: ", how);
}

std::optional<ClusterFileNode> ParseName(const std::string& name) {
  ClusterFileNode node;
  for (const NodeRole role : {NodeRole::kController, NodeRole::kBroker}) {
    absl::string_view number = name;
    if (!absl::ConsumePrefix(&number, absl::StrCat(RoleName(role), "-"))) continue;
    node.role = role;
    if (absl::SimpleAtoi(number, &node.id) && NodeName(role, node.id) == name) return node;
  }
  return std::nullopt;
}

// Throws Json::exception if a field is missing or has another type.
absl::StatusOr<ClusterFileConsole> ParseConsole(const Json& entry, const std::string& path) {
  const std::string text = entry.at("listener");
  const auto listener = ParseEndpoint(text);
  if (!listener.ok() || listener->port == 0) {
    return Damaged(path, absl::StrCat("the console's listener '", text,
                                      "' is not an address such as 127.0.0.1:7500"));
  }
  return ClusterFileConsole{*listener,
                            {.pid = entry.at("pid"), .start_time = entry.at("start_time")}};
}

}  // namespace

std::string NodeName(NodeRole role, int32_t id) { return absl::StrCat(RoleName(role), "-", id); }

absl::StatusOr<ClusterFile> ReadClusterFile(FileSystem& fs, const std::string& directory) {
  const std::string path = JoinPath(directory, kClusterFileName);
  ASSIGN_OR_RETURN(const auto text, ReadWholeFile(fs, path, kMaxFileBytes));
  ClusterFile file;
  try {
    const Json json = Json::parse(text);
    const int version = json.at("version");
    if (version != kVersion && version != kVersionWithPaths) {
      return MakeError(v1::UNSUPPORTED_VERSION, path, " has version ", version,
                       ", which a later version of conclave wrote; use that one");
    }
    for (const Json& entry : json.at("nodes")) {
      const std::string name = entry.at("name");
      auto node = ParseName(name);
      if (!node) return Damaged(path, absl::StrCat("'", name, "' is not the name of a node"));
      node->process.pid = entry.at("pid");
      node->process.start_time = entry.at("start_time");
      node->stopping = entry.value("stopping", false);
      node->is_decommissioned = entry.value("decommissioned", false);
      if (version == kVersionWithPaths) node->former_data_dir = entry.at("data_dir");
      file.nodes.push_back(*std::move(node));
    }
    if (json.contains("console")) {
      ASSIGN_OR_RETURN(file.console, ParseConsole(json.at("console"), path));
    }
  } catch (const Json::exception& error) {
    return Damaged(path, error.what());
  }
  return file;
}

absl::Status WriteClusterFile(FileSystem& fs, const std::string& directory,
                              const ClusterFile& file) {
  Json json = {{"version", kVersion}, {"nodes", Json::array()}};
  for (const ClusterFileNode& node : file.nodes) {
    json["nodes"].push_back({{"name", NodeName(node.role, node.id)},
                             {"pid", node.process.pid},
                             {"start_time", node.process.start_time},
                             {"stopping", node.stopping}});
    if (node.is_decommissioned) json["nodes"].back()["decommissioned"] = true;
  }
  if (file.console.listener) {
    json["console"] = {{"listener", ToString(*file.console.listener)},
                       {"pid", file.console.process.pid},
                       {"start_time", file.console.process.start_time}};
  }
  return WriteFileAtomically(fs, JoinPath(directory, kClusterFileName), json.dump(2) + "\n");
}

}  // namespace conclave::tools
