#include "tools/cluster/local_node.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/controller_config.h"
#include "common/data/config/settings_file.h"
#include "common/network/tls/tls_paths.h"

namespace conclave::tools {
namespace {

constexpr char kDataFolder[] = "data";
constexpr uint64_t kMaxConfigBytes = 1 << 20;

std::string AddressToConnect(const std::optional<Endpoint>& listener,
                             const std::optional<Endpoint>& advertised) {
  if (!listener) return "";
  // A wildcard is an address to listen on, not one to connect to.
  return ToString(IsWildcard(*listener) ? advertised.value_or(*listener) : *listener);
}

std::vector<std::string> DataFolderNames(size_t count) {
  std::vector<std::string> names = {kDataFolder};
  while (names.size() < count) names.push_back(absl::StrCat(kDataFolder, "-", names.size() + 1));
  return names;
}

std::string DataDirsSetting(size_t count) {
  if (count == 1) return absl::StrCat("data.dir = \"", kDataFolder, "\"");
  return absl::StrCat("data.dirs = [\"", absl::StrJoin(DataFolderNames(count), "\", \""), "\"]");
}

}  // namespace

std::string LocalNode::endpoint() const { return AddressToConnect(listener, advertised); }

std::string LocalNode::kafka_endpoint() const { return AddressToConnect(kafka, kafka_advertised); }

bool LocalNode::IsDecommissioned() const {
  return std::ranges::any_of(data_dirs, [](const std::string& directory) {
    std::error_code ignored;
    return std::filesystem::exists(JoinPath(directory, kDecommissionedFileName), ignored);
  });
}

LocalNode ReadLocalNode(const std::string& cluster, const ClusterFileNode& in_file) {
  LocalNode node;
  node.name = NodeName(in_file.role, in_file.id);
  node.role = in_file.role;
  node.id = in_file.id;
  node.folder = JoinPath(cluster, node.name);
  node.config_file = JoinPath(node.folder, "conclave.toml");
  node.log_file = JoinPath(node.folder, "log");
  node.ca_file = TlsPaths::InDirectory(JoinPath(node.folder, kTlsFolder)).ca_file;
  SetNewDataDirs(node, 1);
  node.process = in_file.process;
  node.stopping = in_file.stopping;
  const auto settings =
      LoadSettings(node.role == NodeRole::kController ? ControllerSettings() : BrokerSettings(),
                   node.config_file, {});
  if (!settings.ok()) return node;
  node.listener = settings->EndpointOf("listener");
  if (settings->IsGiven("http.listener")) node.http = settings->EndpointOf("http.listener");
  node.advertised = settings->EndpointOf("advertised.listener");
  node.has_tls = settings->IsGiven("tls.dir");
  if (node.has_tls) node.ca_file = TlsPaths::InDirectory(*settings->Text("tls.dir")).ca_file;
  node.is_insecure = settings->Boolean("security.insecure");
  if (node.role == NodeRole::kBroker) {
    node.rack = settings->Text("rack").value_or("");
    node.bucket_allowed = settings->Text("bucket.allowed").value_or("");
    node.kafka = settings->EndpointOf("kafka.listener");
    node.kafka_advertised = settings->EndpointOf("kafka.advertised.listener");
  }
  const auto data_dir = settings->Text("data.dir");
  if (node.role == NodeRole::kBroker && settings->IsGiven("data.dirs")) {
    node.data_dirs = absl::StrSplit(*settings->Text("data.dirs"), ',');
  } else if (data_dir == in_file.former_data_dir) {
    node.former_data_dir = *data_dir;
  } else if (data_dir) {
    node.data_dirs = {*data_dir};
  }
  return node;
}

void SetNewDataDirs(LocalNode& node, int count) {
  node.data_dirs.clear();
  for (const std::string& name : DataFolderNames(static_cast<size_t>(count)))
    node.data_dirs.push_back(JoinPath(node.folder, name));
}

absl::Status WriteNodeConfiguration(FileSystem& fs, const LocalNode& node,
                                    const std::vector<std::string>& controllers,
                                    Protection protection) {
  std::string text =
      absl::StrCat("# Written by 'conclave cluster start'.\n",
                   node.role == NodeRole::kController ? "node.id" : "broker.id", " = ", node.id,
                   "\nlistener = \"", ToString(*node.listener), "\"\nhttp.listener = \"",
                   ToString(*node.http), "\"\n# Relative to the directory of this file.\n",
                   DataDirsSetting(node.data_dirs.size()), "\n");
  if (protection == Protection::kSecure) absl::StrAppend(&text, "tls.dir = \"", kTlsFolder, "\"\n");
  if (protection == Protection::kInsecure) text += "security.insecure = true\n";
  if (node.role == NodeRole::kBroker) {
    absl::StrAppend(&text, "controllers = [\"", absl::StrJoin(controllers, "\", \""), "\"]\n");
  }
  if (!node.rack.empty()) absl::StrAppend(&text, "rack = \"", node.rack, "\"\n");
  if (!node.bucket_allowed.empty())
    absl::StrAppend(&text, "bucket.allowed = \"", node.bucket_allowed, "\"\n");
  if (node.kafka) {
    absl::StrAppend(&text, "kafka.listener = \"", ToString(*node.kafka),
                    "\"\nauto.create.topics.enable = true\n");
  }
  return WriteFileAtomically(fs, node.config_file, text);
}

absl::Status ReplaceFormerDataDir(FileSystem& fs, LocalNode& node) {
  if (node.former_data_dir.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(auto text, ReadWholeFile(fs, node.config_file, kMaxConfigBytes));
  const std::string former = absl::StrCat("\"", node.former_data_dir, "\"");
  const size_t at = text.find(former);
  if (at != std::string::npos) {
    text.replace(at, former.size(), absl::StrCat("\"", kDataFolder, "\""));
    RETURN_IF_ERROR(WriteFileAtomically(fs, node.config_file, text));
  } else if (node.former_data_dir != node.data_dirs.front()) {
    return MakeError(v1::INVALID_CONFIG, node.config_file, " sets data.dir to ",
                     node.former_data_dir,
                     ", where the data was before the cluster was moved or copied; "
                     "change it to \"",
                     kDataFolder, "\"");
  }
  node.former_data_dir.clear();
  return absl::OkStatus();
}

}  // namespace conclave::tools
