#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <thread>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/demotion_config.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/cluster/commands.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

struct DemoteArguments {
  int32_t broker = 0;
  bool undo = false;
};

// Waits until the change shows, and a demoted broker leads nothing. That may never happen, so this
// returns the broker's state after a few seconds in any case.
absl::StatusOr<v1::BrokerDescription> AwaitDemotion(AdminSession& session,
                                                    const DemoteArguments& arguments) {
  constexpr int kAttempts = 30;
  for (int attempt = 1;; ++attempt) {
    ASSIGN_OR_RETURN(const auto cluster, session.Call(&client::AdminClient::DescribeCluster,
                                                      v1::DescribeClusterRequest()));
    const auto broker =
        std::ranges::find(cluster.brokers(), arguments.broker, &v1::BrokerDescription::broker_id);
    if (broker == cluster.brokers().end())
      return MakeError(v1::BROKER_ID_NOT_REGISTERED, "there is no broker ", arguments.broker,
                       "; 'conclave broker list' shows all brokers");
    const bool is_done =
        arguments.undo ? !broker->is_demoted() : broker->is_demoted() && broker->leads() == 0;
    if (is_done || broker->state() == v1::BROKER_LIFECYCLE_FENCED || attempt == kAttempts)
      return *broker;
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
}

std::string DemotionText(const v1::BrokerDescription& broker, bool undo) {
  if (broker.state() == v1::BROKER_LIFECYCLE_FENCED)
    return "is not active; the change takes effect when it returns";
  if (undo)
    return "is no longer demoted. It joins the ISRs again, and gets its leaderships back with the "
           "next preferred election";
  if (broker.leads() == 0)
    return "is demoted. It leads no partitions, and leaves each ISR that can spare it";
  return absl::StrCat(
      "is demoted, but still leads ", broker.leads(),
      " of its partitions. It hands each over as soon as a better replica is in sync");
}

int Demote(AdminSession& session, const Globals& globals, const DemoteArguments& arguments) {
  v1::AlterConfigsRequest request;
  request.set_resource(v1::CONFIG_RESOURCE_BROKER);
  request.set_name(absl::StrCat(arguments.broker));
  request.set_timeout_ms(globals.timeout_seconds * 1000);
  if (arguments.undo) {
    request.add_unset(kBrokerDemoted);
  } else {
    (*request.mutable_set())[kBrokerDemoted] = "true";
  }
  const auto altered = session.Call(&client::AdminClient::AlterBrokerConfigs, request);
  if (!altered.ok()) return Report(altered.status());
  const auto broker = AwaitDemotion(session, arguments);
  if (!broker.ok()) return Report(broker.status());
  if (arguments.undo && broker->is_demoted() && broker->state() != v1::BROKER_LIFECYCLE_FENCED) {
    return Report(MakeError(
        v1::POLICY_VIOLATION, "broker ", arguments.broker,
        " stays demoted while the controller finds it slow; see 'conclave cluster health'. To "
        "overrule that, run 'conclave config set broker.demotion.min.delay.ms=0'"));
  }
  if (globals.json()) {
    PrintJson({{"id", arguments.broker}, {"demoted", !arguments.undo}, {"leads", broker->leads()}});
  } else {
    std::cout << "broker " << arguments.broker << " " << DemotionText(*broker, arguments.undo)
              << std::endl;
  }
  return kDone;
}

}  // namespace

void AddDemoteCommand(Command& broker, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<DemoteArguments>();
  Command* demote = broker.AddCommand("demote", "Keep producers from waiting for a slow broker");
  demote->AddOption("id", arguments->broker, "The broker.id of the broker")
      ->Required()
      ->Check(Range(0, INT32_MAX));
  demote->AddFlag("--undo", arguments->undo, "End the demotion");
  demote->Footer(
      "The broker hands over its leaderships, leaves each ISR that can spare it, and keeps "
      "copying.\n"
      "This lasts through restarts. See 'A broker is slow' in docs/operations.md.\n");
  demote->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] {
      return WithSession(
          globals, [&](AdminSession& session) { return Demote(session, globals, *arguments); });
    };
  });
}

}  // namespace conclave::tools
