#include <algorithm>
#include <cstdint>
#include <iostream>
#include <memory>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/data/identity/identity.h"
#include "tools/cli/balance/commands.h"
#include "tools/cli/balance/decommission_text.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/size_text.h"
#include "tools/cli/cluster/commands.h"
#include "tools/cli/cluster/directory_text.h"
#include "tools/cli/cluster/replica_list.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {

namespace {

const char* LifecycleName(v1::BrokerLifecycle state) {
  switch (state) {
    case v1::BROKER_LIFECYCLE_ACTIVE:
      return "active";
    case v1::BROKER_LIFECYCLE_FENCED:
      return "fenced";
    case v1::BROKER_LIFECYCLE_STOPPING:
      return "stopping";
    default:
      return "unknown";
  }
}

// Returns the further listeners in the form of the setting `listeners`.
std::vector<std::string> FurtherListenerTexts(const v1::BrokerDescription& broker) {
  std::vector<std::string> texts;
  for (const v1::BrokerListener& listener : broker.listeners()) {
    const char* scheme = listener.protocol() == v1::LISTENER_PROTOCOL_KAFKA ? "kafka" : "grpc";
    texts.push_back(absl::StrCat(listener.name(), "=", scheme, "://", listener.endpoint()));
  }
  return texts;
}

Json BrokerJson(const v1::BrokerDescription& broker) {
  Json listeners = Json::Array();
  for (const std::string& text : FurtherListenerTexts(broker)) listeners.Add(text);
  return {{"id", broker.broker_id()},
          {"endpoint", broker.endpoint()},
          {"state", LifecycleName(broker.state())},
          {"demoted", broker.is_demoted()},
          {"decommissioned", broker.is_decommissioned()},
          {"rack", broker.rack().empty() ? Json() : Json(broker.rack())},
          {"broker_epoch", broker.broker_epoch()},
          {"leads", broker.leads()},
          {"replicas", broker.replicas()},
          {"listeners", listeners}};
}

void PrintBrokerTable(const std::vector<v1::BrokerDescription>& brokers) {
  std::vector<std::vector<std::string>> rows;
  for (const v1::BrokerDescription& b : brokers) {
    const std::vector<std::string> further = FurtherListenerTexts(b);
    rows.push_back({std::to_string(b.broker_id()), b.endpoint(),
                    absl::StrCat(LifecycleName(b.state()), b.is_decommissioned() ? ",emptying" : "",
                                 b.is_demoted() ? ",demoted" : ""),
                    std::to_string(b.broker_epoch()), std::to_string(b.leads()),
                    std::to_string(b.replicas()), b.rack().empty() ? "-" : b.rack(),
                    further.empty() ? "-" : absl::StrJoin(further, ",")});
  }
  PrintTable(
      {"BROKER", "ENDPOINT", "STATE", "EPOCH", "LEADS", "REPLICAS", "RACK", "FURTHER LISTENERS"},
      rows);
}

int ListBrokers(const Globals& globals) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto response =
        session.Call(&client::AdminClient::DescribeCluster, v1::DescribeClusterRequest());
    if (!response.ok()) return Report(response.status());
    if (globals.json()) {
      Json brokers = Json::Array();
      for (const v1::BrokerDescription& broker : response->brokers())
        brokers.Add(BrokerJson(broker));
      PrintJson({{"brokers", brokers}});
    } else {
      PrintBrokerTable({response->brokers().begin(), response->brokers().end()});
    }
    return kDone;
  });
}

// What a broker reports about itself, or why it does not.
using OwnReport = absl::StatusOr<v1::DescribeBrokerResponse>;

OwnReport AskBroker(AdminSession& session, const v1::BrokerDescription& broker) {
  const absl::Status fenced =
      MakeError(v1::BROKER_FENCED,
                "it is fenced, so it is down, still starts, or cannot reach the controllers");
  if (broker.state() == v1::BROKER_LIFECYCLE_FENCED) return fenced;
  v1::DescribeBrokerRequest request;
  request.set_with_logs(true);
  const auto answers = session.Call(&client::AdminClient::DescribeBrokers, std::move(request));
  if (!answers.ok()) return answers.status();
  const auto answer = answers->find(BrokerId(broker.broker_id()));
  return answer == answers->end() ? OwnReport(fenced) : answer->second;
}

void PrintBrokerAsJson(const v1::BrokerDescription& broker, const OwnReport& report) {
  Json ids = Json::Array();
  for (const std::string& id : broker.directory_ids()) ids.Add(IdText(id));
  Json directories = Json::Array();
  int shards = 0;
  if (report.ok()) {
    for (const v1::DirectoryDescription& directory : report->directories()) {
      directories.Add(DirectoryJson(directory));
      shards += directory.shards();
    }
  }
  Json json = BrokerJson(broker);
  json.Set("directory_ids", ids);
  json.Set("problem", report.ok() ? Json() : Json(std::string(report.status().message())));
  json.Set("shards", report.ok() ? Json(shards) : Json());
  json.Set("directories", report.ok() ? directories : Json());
  PrintJson(json);
}

// Returns an empty status after an error or a short time, because it only adds a detail.
v1::GetBalanceResponse AskBalancer(const ClusterAccess& access, const OwnReport& report) {
  // The only directory of a broker cannot be decommissioned.
  if (!report.ok() || report->directories_size() < 2) return {};
  AdminSession session(access, Duration::Seconds(3));
  return session.Call(&client::AdminClient::GetBalance, v1::GetBalanceRequest())
      .value_or(v1::GetBalanceResponse());
}

void PrintBrokerAsText(const v1::BrokerDescription& broker, const OwnReport& report,
                       const v1::GetBalanceResponse& balance) {
  PrintBrokerTable({broker});
  std::cout << "\n";
  std::vector<std::vector<std::string>> rows;
  if (!report.ok()) {
    for (const std::string& id : broker.directory_ids()) rows.push_back({IdText(id)});
    PrintTable({"DIRECTORY ID"}, rows);
    std::cout << "\n";
    return PrintTable(
        {"PROBLEM"},
        {{absl::StrCat("Broker ", broker.broker_id(),
                       " does not answer: ", report.status().message(), ".")},
         {"This is what the controller knows. Run 'conclave cluster health' for the cause."}});
  }
  std::vector<std::vector<std::string>> problems;
  for (const v1::DirectoryDescription& directory : report->directories()) {
    rows.push_back(
        DirectoryRow(directory, DecommissionState(balance, broker.broker_id(), directory.path())));
    if (!directory.problem().empty()) problems.push_back({directory.path(), directory.problem()});
  }
  PrintTable(DirectoryHeadings(), rows);
  if (problems.empty()) return;
  std::cout << "\n";
  PrintTable({"DIRECTORY", "PROBLEM"}, problems);
}

int PrintReplicas(const Globals& globals, AdminSession& session, int32_t id,
                  const OwnReport& report) {
  const auto topics =
      session.Call(&client::AdminClient::DescribeTopics, v1::DescribeTopicsRequest());
  if (!topics.ok()) return Report(topics.status());
  Json replicas = Json::Array();
  std::vector<std::vector<std::string>> rows;
  for (const ListedReplica& each :
       ListReplicas(id, *topics, report.value_or(v1::DescribeBrokerResponse()))) {
    replicas.Add({{"directory", each.directory},
                  {"topic", each.topic},
                  {"partition", each.partition},
                  {"state", each.state},
                  {"size_bytes", each.size_bytes ? Json(*each.size_bytes) : Json()}});
    rows.push_back({each.directory, each.topic, std::to_string(each.partition), each.state,
                    each.size_bytes ? SizeText(*each.size_bytes) : "-"});
  }
  if (globals.json()) {
    PrintJson({{"id", id}, {"replicas", replicas}});
  } else {
    PrintTable({"DIRECTORY", "TOPIC", "PARTITION", "STATE", "SIZE"}, rows);
  }
  return kDone;
}

int DescribeOneBroker(const Globals& globals, int32_t id, bool lists_replicas) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto cluster =
        session.Call(&client::AdminClient::DescribeCluster, v1::DescribeClusterRequest());
    if (!cluster.ok()) return Report(cluster.status());
    const auto broker = std::find_if(cluster->brokers().begin(), cluster->brokers().end(),
                                     [id](const auto& each) { return each.broker_id() == id; });
    if (broker == cluster->brokers().end()) {
      return Report(MakeError(v1::BROKER_ID_NOT_REGISTERED, "there is no broker ", id,
                              "; 'conclave broker list' shows all brokers"));
    }
    const OwnReport report = AskBroker(session, *broker);
    if (lists_replicas) return PrintReplicas(globals, session, id, report);
    globals.json() ? PrintBrokerAsJson(*broker, report)
                   : PrintBrokerAsText(*broker, report, AskBalancer(session.access(), report));
    return kDone;
  });
}

int Unregister(const Globals& globals, int32_t broker) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    v1::UnregisterBrokerRequest request;
    request.set_broker_id(broker);
    request.set_timeout_ms(globals.timeout_seconds * 1000);
    const auto response = session.Call(&client::AdminClient::UnregisterBroker, std::move(request));
    if (!response.ok()) return Report(response.status());
    if (globals.json()) {
      PrintJson({{"id", broker}, {"unregistered", true}});
    } else {
      std::cout << "broker " << broker << " was removed from the cluster" << std::endl;
    }
    return kDone;
  });
}

}  // namespace

void AddBrokerCommands(Command& app, const Globals& globals, Run& run) {
  Command* broker = app.AddGroup(
      "broker",
      "List or describe brokers, check whether one can be stopped, or demote or remove one");
  Command* list = broker->AddCommand(
      "list",
      "List all brokers with their advertised addresses, their state, their rack, and the "
      "numbers of partitions that they lead and store");
  list->OnParsed([&globals, &run] { run = [&globals] { return ListBrokers(globals); }; });
  auto id = std::make_shared<int32_t>();
  Command* describe = broker->AddCommand(
      "describe", "Show a broker and its data directories, with their state and free space");
  describe->AddOption("id", *id, "The broker.id of the broker")
      ->Required()
      ->Check(Range(0, INT32_MAX));
  auto lists_replicas = std::make_shared<bool>(false);
  describe->AddFlag("--replicas", *lists_replicas,
                    "List the replicas of each directory instead, with their sizes");
  describe->Footer(
      "A directory is online, full, writes_fail, hangs or offline. A decommissioned one is also "
      "emptying or emptied.\nA shard is a thread that works "
      "on partitions.\nSee 'Several disks' in docs/operations.md.");
  describe->OnParsed([&globals, &run, id, lists_replicas] {
    run = [&globals, id, lists_replicas] {
      return DescribeOneBroker(globals, *id, *lists_replicas);
    };
  });
  AddSafeToStopCommand(*broker, NodeRole::kBroker, globals, run);
  AddDemoteCommand(*broker, globals, run);
  AddDecommissionCommand(*broker, globals, run);
  AddStrayCommands(*broker, globals, run);
  Command* unregister = broker->AddCommand(
      "unregister",
      "Remove a broker from the cluster. It must be permanently stopped and have no replicas. "
      "'conclave broker decommission' also moves the replicas away");
  unregister->AddOption("id", *id, "The broker.id of the broker")
      ->Required()
      ->Check(Range(0, INT32_MAX));
  unregister->OnParsed(
      [&globals, &run, id] { run = [&globals, id] { return Unregister(globals, *id); }; });
}

}  // namespace conclave::tools
