#include "tools/cli/cluster/cluster_description.h"

#include <algorithm>
#include <iostream>
#include <string>
#include <vector>

#include "common/data/identity/identity.h"
#include "tools/cluster/process.h"

namespace conclave::tools {
namespace {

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

Json NodesJson(const LocalCluster& cluster) {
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
  return nodes;
}

Json ClusterJson(const LocalCluster& cluster) {
  const std::string kafka = cluster.KafkaBootstrap();
  const LocalConsole& console = cluster.console();
  Json json = {{"bootstrap", cluster.Bootstrap()},
               {"kafka_bootstrap", kafka.empty() ? Json(nullptr) : Json(kafka)},
               {"console", console.IsRunning() ? Json(console.Url()) : Json(nullptr)},
               {"cluster_id", cluster.cluster_id()},
               {"nodes", NodesJson(cluster)}};
  AddCredentials(cluster.security(), json);
  return json;
}

void PrintConsole(const LocalCluster& cluster) {
  std::cout << "\nWeb console: " << cluster.console().Url() << "\n";
  const LocalSecurity security = cluster.security();
  if (!security.Exists()) return;
  std::cout << "  Log in as " << security.kAdminUser << ", with the password in "
            << security.password_file() << "\n";
}

// Prints the addresses and the credentials for clients.
void PrintAccess(const LocalCluster& cluster) {
  const std::string kafka = cluster.KafkaBootstrap();
  const LocalSecurity security = cluster.security();
  if (!kafka.empty()) std::cout << "\nKafka clients: bootstrap.servers=" << kafka << "\n";
  if (security.Exists()) {
    if (!kafka.empty()) {
      std::cout << "  Kafka's tools: --command-config " << security.kafka_properties_file()
                << "\n  kcat: -F " << security.kcat_config_file()
                << " (also the settings for librdkafka and confluent-kafka)\n";
    }
    std::cout << "\nThe user " << security.kAdminUser << " may do everything. Its password is in "
              << security.password_file() << "\nClients must trust the authority in "
              << security.ca_file()
              << "\n\nexport CONCLAVE_CLIENT_CONFIG=" << security.client_config_file();
  }
  std::cout << "\nexport CONCLAVE_BOOTSTRAP=" << cluster.Bootstrap() << std::endl;
}

}  // namespace

void ShowCluster(const Globals& globals, const LocalCluster& cluster) {
  if (globals.json()) return PrintJson(ClusterJson(cluster));
  PrintNodes(cluster);
  if (cluster.console().IsRunning()) PrintConsole(cluster);
  if (!cluster.Running().empty()) PrintAccess(cluster);
}

}  // namespace conclave::tools
