#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/error/error.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/topic_error.h"
#include "tools/cli/topic/commands.h"
#include "tools/cli/topic/elect_all.h"

namespace conclave::tools {
namespace {

struct ElectArguments {
  std::string topic;
  std::vector<int32_t> partitions;
  bool preferred = false;
  bool unclean = false;
  bool all = false;
};

int Elect(const Globals& globals, const ElectArguments& arguments) {
  v1::ElectLeadersRequest request;
  request.set_type(arguments.unclean ? v1::ELECTION_TYPE_UNCLEAN : v1::ELECTION_TYPE_PREFERRED);
  request.set_topic(arguments.topic);
  request.set_timeout_ms(globals.timeout_seconds * 1000);
  for (const int32_t partition : arguments.partitions) request.add_partitions(partition);
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto response = session.Call(&client::AdminClient::ElectLeaders, std::move(request));
    if (!response.ok()) return ReportTopicError(globals, arguments.topic, response.status());
    int exit_code = kDone;
    Json partitions = Json::Array();
    std::vector<std::vector<std::string>> rows;
    for (const v1::ElectLeaderResult& result : response->partitions()) {
      const v1::ErrorCode code = result.error().code();
      // If the command names no partition, it selects all of them. A partition that needs no
      // election is then no error.
      const bool as_asked = code == v1::ELECTION_NOT_NEEDED && arguments.partitions.empty();
      if (code != v1::NONE && !as_asked) {
        exit_code = Report(StatusFromError(result.error()));
        continue;
      }
      partitions.Add({{"partition", result.partition()},
                      {"leader", result.leader()},
                      {"leader_epoch", result.leader_epoch()},
                      {"elected", code == v1::NONE},
                      {"reason", as_asked ? Json(result.error().message()) : Json()}});
      rows.push_back({std::to_string(result.partition()), std::to_string(result.leader()),
                      std::to_string(result.leader_epoch()),
                      as_asked ? "no: " + result.error().message() : "yes"});
    }
    if (globals.json()) {
      PrintJson({{"partitions", partitions}});
    } else if (!rows.empty()) {
      PrintTable({"PARTITION", "LEADER", "EPOCH", "ELECTED NOW"}, rows);
    }
    return exit_code;
  });
}

}  // namespace

void AddElectLeaderCommand(Command& topic, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<ElectArguments>();
  Command* elect = topic.AddCommand(
      "elect-leader",
      "Elect leaders for the partitions of a topic. Use either --preferred or --unclean");
  Option* name = elect->AddOption("name", arguments->topic, "Name of the topic")
                     ->Check(Utf8Text())
                     ->Suggest(Suggestion::kTopics);
  Option* partition =
      elect
          ->AddOption(
              "--partition", arguments->partitions,
              "Elect a leader only for this partition (repeatable; default: all partitions)")
          ->OneValuePerUse();
  Option* unclean = elect->AddFlag("--unclean", arguments->unclean,
                                   "For partitions without a leader: elect a replica that is not "
                                   "in sync. The partition may lose acknowledged records");
  elect
      ->AddFlag("--preferred", arguments->preferred,
                "Elect the first replica in the assignment, if it is in sync")
      ->Excludes(unclean);
  elect
      ->AddFlag("--all", arguments->all,
                "Elect the preferred leaders of all topics, including internal ones. Shows only "
                "partitions whose leader "
                "changed or could not be elected")
      ->Excludes(name)
      ->Excludes(partition)
      ->Excludes(unclean);
  elect->OnParsed([&globals, &run, arguments, name] {
    if (!arguments->unclean && !arguments->preferred) {
      throw WrongUsage("choose --preferred or --unclean");
    }
    if (!arguments->all && name->count() == 0) {
      throw WrongUsage("name a topic, or use --all for all topics");
    }
    run = [&globals, arguments] {
      return arguments->all ? ElectAllPreferredLeaders(globals) : Elect(globals, *arguments);
    };
  });
}

}  // namespace conclave::tools
