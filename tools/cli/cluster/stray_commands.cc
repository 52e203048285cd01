#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/error/error.h"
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

int ListStrayLogs(const Globals& globals, AdminSession& session) {
  v1::DescribeBrokerRequest request;
  request.set_with_stray_logs(true);
  const auto answers = session.Call(&client::AdminClient::DescribeBrokers, std::move(request));
  if (!answers.ok()) return Report(answers.status());
  StrayListing listing;
  int result = kDone;
  for (const auto& [id, answer] : *answers) {
    if (answer.ok()) {
      for (const auto& directory : answer->directories()) listing.Add(id, directory);
    } else {
      result = Report(MakeError(
          ErrorCodeOf(answer.status()),
          absl::StrCat("the list lacks broker ", id.value(), ": ", answer.status().message())));
    }
  }
  if (globals.json()) {
    PrintJson({{"logs", listing.json}, {"omitted", listing.omitted}});
    return result;
  }
  PrintTable({"BROKER", "TOPIC", "PARTITION", "SIZE", "PATH"}, listing.rows);
  if (listing.rows.empty() && result == kDone) std::cout << "no active broker has stray logs\n";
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
  request.set_path(arguments.path);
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
