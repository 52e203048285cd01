#include <cstdint>
#include <iostream>
#include <memory>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/identity/identity.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/cluster/commands.h"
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

int ListBrokers(const Globals& globals) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto response =
        session.Call(&client::AdminClient::DescribeCluster, v1::DescribeClusterRequest());
    if (!response.ok()) return Report(response.status());
    Json brokers = Json::Array();
    std::vector<std::vector<std::string>> rows;
    for (const v1::BrokerDescription& b : response->brokers()) {
      const std::vector<std::string> further = FurtherListenerTexts(b);
      Json listeners = Json::Array();
      for (const std::string& text : further) listeners.Add(text);
      brokers.Add({{"id", b.broker_id()},
                   {"endpoint", b.endpoint()},
                   {"state", LifecycleName(b.state())},
                   {"broker_epoch", b.broker_epoch()},
                   {"leads", b.leads()},
                   {"replicas", b.replicas()},
                   {"listeners", listeners}});
      rows.push_back({std::to_string(b.broker_id()), b.endpoint(), LifecycleName(b.state()),
                      std::to_string(b.broker_epoch()), std::to_string(b.leads()),
                      std::to_string(b.replicas()),
                      further.empty() ? "-" : absl::StrJoin(further, ",")});
    }
    if (globals.json()) {
      PrintJson({{"brokers", brokers}});
    } else {
      PrintTable({"BROKER", "ENDPOINT", "STATE", "EPOCH", "LEADS", "REPLICAS", "FURTHER LISTENERS"},
                 rows);
    }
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
  Command* broker =
      app.AddGroup("broker", "List brokers, check whether one can be stopped, or remove one");
  Command* list =
      broker->AddCommand("list",
                         "List all brokers with their advertised addresses, their state, and the "
                         "numbers of partitions that they lead and store");
  list->OnParsed([&globals, &run] { run = [&globals] { return ListBrokers(globals); }; });
  AddSafeToStopCommand(*broker, NodeRole::kBroker, globals, run);
  auto id = std::make_shared<int32_t>();
  Command* unregister = broker->AddCommand(
      "unregister",
      "Remove a broker from the cluster. It must be permanently stopped and have no replicas");
  unregister->AddOption("id", *id, "The broker.id of the broker")
      ->Required()
      ->Check(Range(0, INT32_MAX));
  unregister->OnParsed(
      [&globals, &run, id] { run = [&globals, id] { return Unregister(globals, *id); }; });
}

}  // namespace conclave::tools
