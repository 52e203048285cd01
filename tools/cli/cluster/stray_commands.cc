#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "common/base/error/error.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/base/size_text.h"
#include "tools/cli/cluster/commands.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

struct StrayListing {
  void Add(BrokerId broker, const v1::DirectoryDescription& directory) {
    omitted += directory.stray_log_count() - directory.stray_logs_size();
    for (const v1::StrayLog& log : directory.stray_logs()) {
      const bool is_known = !log.topic().empty();
      json.Add({{"broker", broker.value()},
                {"topic", is_known ? Json(log.topic()) : Json()},
                {"partition", is_known ? Json(log.partition()) : Json()},
                {"size_bytes", log.size_bytes()},
                {"path", log.path()}});
      rows.push_back({std::to_string(broker.value()), is_known ? log.topic() : "-",
                      is_known ? std::to_string(log.partition()) : "-", SizeText(log.size_bytes()),
                      log.path()});
    }
  }

  Json json = Json::Array();
  std::vector<std::vector<std::string>> rows;
  int omitted = 0;
};

// Asks all active brokers for their stray logs. Retries until the timeout while a broker has not
// read its stray logs yet.
absl::StatusOr<client::BrokerAnswers> AskForStrayLogs(const Globals& globals,
                                                      AdminSession& session) {
  v1::DescribeBrokerRequest request;
  request.set_with_stray_logs(true);
  const auto is_starting = [](const auto& answer) {
    return ErrorCodeOf(answer.second.status()) == v1::NOT_READY;
  };
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(globals.timeout_seconds);
  for (;;) {
    auto answers = session.Call(&client::AdminClient::DescribeBrokers, request);
    if (!answers.ok() || std::ranges::none_of(*answers, is_starting) ||
        std::chrono::steady_clock::now() >= end)
      return answers;
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
}

// Returns an error if the broker may have stray logs that are not in its answer.
absl::Status CheckListsAllStrayLogs(const absl::StatusOr<v1::DescribeBrokerResponse>& answer) {
  if (!answer.ok()) return answer.status();
  const std::string& version = answer->version().release().version();
  if (version == "0.1.0" || version == "0.2.0") {
    return MakeError(v1::UNSUPPORTED_VERSION, "version ", version,
                     " cannot list them; look into stray/ in its data directories");
  }
  for (const v1::DirectoryDescription& directory : answer->directories()) {
    if (directory.state() == v1::DIRECTORY_STATE_OFFLINE)
      return MakeError(v1::STORAGE_ERROR, "its directory " + directory.path() + " is offline");
  }
  return absl::OkStatus();
}

// Adds an error to `answers` for each fenced broker, because only active brokers get the request.
absl::Status AddInactiveBrokers(AdminSession& session, client::BrokerAnswers& answers) {
  const auto cluster =
      session.Call(&client::AdminClient::DescribeCluster, v1::DescribeClusterRequest());
  if (!cluster.ok()) return cluster.status();
  for (const v1::BrokerDescription& broker : cluster->brokers()) {
    answers.try_emplace(
        BrokerId(broker.broker_id()),
        MakeError(v1::BROKER_FENCED,
                  "it is not active; start it, or look into stray/ in its data directories"));
  }
  return absl::OkStatus();
}

int ListStrayLogs(const Globals& globals, AdminSession& session) {
  auto answers = AskForStrayLogs(globals, session);
  if (!answers.ok()) return Report(answers.status());
  int result = kDone;
  if (const absl::Status added = AddInactiveBrokers(session, *answers); !added.ok())
    result = Report(added);
  StrayListing listing;
  for (const auto& [id, answer] : *answers) {
    if (const absl::Status complete = CheckListsAllStrayLogs(answer); !complete.ok()) {
      result = Report(MakeError(ErrorCodeOf(complete), "the list may lack stray logs of broker ",
                                id.value(), ": ", complete.message()));
    }
    if (!answer.ok()) continue;
    for (const auto& directory : answer->directories()) listing.Add(id, directory);
  }
  if (globals.json()) {
    PrintJson({{"logs", listing.json}, {"omitted", listing.omitted}});
    return result;
  }
  PrintTable({"BROKER", "TOPIC", "PARTITION", "SIZE", "PATH"}, listing.rows);
  if (listing.rows.empty() && result == kDone) std::cout << "no broker has stray logs\n";
  if (listing.omitted > 0) std::cout << "and " << listing.omitted << " smaller logs\n";
  return result;
}

struct StrayArguments {
  int32_t broker = 0;
  std::string path;
};

int DeleteStrayLog(const Globals& globals, const StrayArguments& arguments, AdminSession& session) {
  v1::DeleteStrayLogRequest request;
  request.set_broker_id(arguments.broker);
  // Removes the trailing slash that a shell's tab completion adds. The broker needs the exact path.
  request.set_path(arguments.path.substr(0, arguments.path.find_last_not_of('/') + 1));
  const auto response = session.Call(&client::AdminClient::DeleteStrayLog, std::move(request));
  if (!response.ok()) return Report(response.status());
  if (globals.json()) {
    PrintJson({{"broker", arguments.broker}, {"deleted", arguments.path}});
  } else {
    std::cout << "broker " << arguments.broker << " has deleted " << arguments.path << "\n";
  }
  return kDone;
}

}  // namespace

void AddStrayCommands(Command& broker, const Globals& globals, Run& run) {
  Command* list = broker.AddCommand("list-stray",
                                    "List the unused logs that the active brokers keep in stray/");
  list->Footer(
      "Such a log may have the only copy of some records.\nSee 'Stray logs' in "
      "docs/emergencies.md.");
  list->OnParsed([&globals, &run] {
    run = [&globals] {
      return WithSession(globals,
                         [&](AdminSession& session) { return ListStrayLogs(globals, session); });
    };
  });
  const auto arguments = std::make_shared<StrayArguments>();
  Command* remove = broker.AddCommand(
      "delete-stray", "Delete one log in stray/ of a broker. Its records cannot be restored");
  remove->AddOption("id", arguments->broker, "The broker.id of the broker")
      ->Required()
      ->Check(Range(0, INT32_MAX));
  remove->AddOption("path", arguments->path, "The path that 'conclave broker list-stray' shows")
      ->Required();
  remove->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] {
      return WithSession(globals, [&](AdminSession& session) {
        return DeleteStrayLog(globals, *arguments, session);
      });
    };
  });
}

}  // namespace conclave::tools
