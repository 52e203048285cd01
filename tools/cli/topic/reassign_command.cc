#include <algorithm>
#include <cstdint>
#include <iostream>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/balance/rate.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/topic_error.h"
#include "tools/cli/topic/commands.h"
#include "tools/cli/topic/reassign_arguments.h"
#include "tools/cli/topic/reassign_report.h"

namespace conclave::tools {
namespace {

absl::StatusOr<std::vector<std::string>> TopicsOf(AdminSession& session,
                                                  const ReassignArguments& arguments) {
  if (!arguments.all) return arguments.topics;
  ASSIGN_OR_RETURN(const auto all,
                   session.Call(&client::AdminClient::DescribeTopics, v1::DescribeTopicsRequest()));
  std::vector<std::string> names;
  for (const v1::TopicDescription& topic : all.topics()) names.push_back(topic.name());
  return names;
}

// Returns an error if --to lowers the number of replicas, and --replicas does not confirm that.
absl::Status CheckNoReplicaIsDropped(AdminSession& session, const ReassignArguments& arguments,
                                     const std::string& topic,
                                     const v1::ReassignPartitionsResponse& planned) {
  if (arguments.to.empty() || arguments.replicas > 0) return absl::OkStatus();
  v1::DescribeTopicsRequest request;
  request.add_names(topic);
  ASSIGN_OR_RETURN(const auto described,
                   session.Call(&client::AdminClient::DescribeTopics, request));
  // During a move, only the replicas of its target count.
  std::map<int32_t, int> replicas;
  for (const v1::TopicDescription& description : described.topics()) {
    RETURN_IF_ERROR(StatusFromError(description.error()));
    for (const v1::PartitionDescription& partition : description.partitions())
      replicas[partition.partition()] = partition.replicas_size() - partition.removing_size();
  }
  for (const v1::PartitionReassignment& partition : planned.partitions()) {
    const int present = replicas[partition.partition()];
    if (partition.brokers_size() >= present) continue;
    return MakeError(v1::POLICY_VIOLATION, "--to names the brokers of all replicas, so partition ",
                     partition.partition(), " of topic \"", topic, "\" would keep ",
                     arguments.to.size(), " of its ", present,
                     " replicas. If you want that, add --replicas ", arguments.to.size());
  }
  return absl::OkStatus();
}

// Checks all topics before any of them is changed. In "reassign t --to 4 1 2", for example, "1" and
// "2" are parsed as topics. Without this check, t would end up with one replica.
int CheckTopics(AdminSession& session, const Globals& globals, ReassignArguments arguments,
                const std::vector<std::string>& topics) {
  int exit_code = kDone;
  if (arguments.topics.size() < 2 && arguments.to.empty()) return exit_code;
  arguments.validate_only = true;
  for (const std::string& topic : topics) {
    const auto planned = session.Call(&client::AdminClient::ReassignPartitions,
                                      arguments.RequestFor(topic, globals.timeout_seconds));
    const absl::Status status = planned.ok()
                                    ? CheckNoReplicaIsDropped(session, arguments, topic, *planned)
                                    : planned.status();
    if (!status.ok()) exit_code = ReportTopicError(globals, topic, status);
    // The same error would occur for every topic.
    if (ErrorCodeOf(status) == v1::BROKER_ID_NOT_REGISTERED) break;
  }
  return exit_code;
}

int Reassign(const Globals& globals, const ReassignArguments& arguments) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto topics = TopicsOf(session, arguments);
    if (!topics.ok()) return Report(topics.status());
    int exit_code = CheckTopics(session, globals, arguments, *topics);
    if (exit_code != kDone) return exit_code;
    ReassignReport report(arguments);
    for (const std::string& topic : *topics) {
      const auto response = session.Call(&client::AdminClient::ReassignPartitions,
                                         arguments.RequestFor(topic, globals.timeout_seconds));
      if (!response.ok()) {
        exit_code = ReportTopicError(globals, topic, response.status());
        // The same error would occur for every topic.
        if (ErrorCodeOf(response.status()) == v1::BROKER_ID_NOT_REGISTERED) break;
        continue;
      }
      report.Add(topic, *response);
    }
    if (globals.json()) {
      PrintJson(report.ToJson());
    } else {
      std::cout << report.Table() << std::flush;
    }
    if (exit_code != kDone) return exit_code;
    for (const std::string& hint : report.Hints()) std::cerr << "conclave: " << hint << std::endl;
    return exit_code;
  });
}

void DropRepeated(std::vector<std::string>& topics) {
  for (auto it = topics.begin(); it != topics.end();) {
    it = std::find(topics.begin(), it, *it) == it ? std::next(it) : topics.erase(it);
  }
}

void AddMoveOptions(Command& reassign, ReassignArguments& arguments) {
  reassign
      .AddOption("--directory", arguments.directory,
                 "Move the replicas on one broker to another of its data directories, such as "
                 "2:/mnt/disk2")
      ->ValueName("BROKER:PATH")
      ->Check(Utf8Text());
  reassign
      .AddOption("--throttle", arguments.throttle,
                 "Limit the copying to these bytes per second for each broker, such as 50MiB, or "
                 "none. Without other options, it changes the limit of moves that this command has "
                 "started; for those of the balancer, use 'conclave balance throttle'")
      ->Transform(ConvertRate)
      ->ValueName("RATE");
  reassign.AddFlag("--cancel", arguments.cancel,
                   "Cancel the running moves, and return to the previous replicas");
  reassign.AddFlag("--automatic", arguments.automatic,
                   "Let the balancer move replicas again that were placed by hand");
}

}  // namespace

void AddReassignCommand(Command& topic, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<ReassignArguments>();
  Command* reassign = topic.AddCommand(
      "reassign",
      "Change the replicas of partitions (--replicas, --to, --without, --directory), cancel moves "
      "(--cancel), or hand partitions back to the balancer (--automatic). New replicas are copied "
      "while the topic is in use. Old replicas are deleted when all new ones are in sync");
  Option* names = reassign->AddOption("name", arguments->topics, "Names of the topics")
                      ->Check(Utf8Text())
                      ->Suggest(Suggestion::kTopics);
  Option* all =
      reassign->AddFlag("--all", arguments->all, "Select all topics, including internal ones")
          ->Excludes(names);
  reassign
      ->AddOption("--partition", arguments->partitions,
                  "Select these partitions (comma-separated; default: all)")
      ->SplitAt(',')
      ->OneValuePerUse()
      ->Check(WholeNumber(0))
      ->Excludes(all);
  reassign
      ->AddOption("--replicas,--replication-factor", arguments->replicas,
                  "Number of replicas per partition (default: unchanged)")
      ->Check(Range(1, INT32_MAX));
  Option* without =
      reassign
          ->AddOption(
              "--without", arguments->without,
              "Move all replicas from these brokers to others (comma-separated). The balancer may "
              "refill them; to remove a broker, use 'conclave broker decommission'")
          ->ValueName("BROKERS")
          ->SplitAt(',')
          ->OneValuePerUse()
          ->Check(WholeNumber(0));
  reassign
      ->AddOption(
          "--to", arguments->to,
          "Place the replicas on exactly these brokers, the preferred leader first "
          "(comma-separated). If these are fewer than now, confirm their number with --replicas")
      ->ValueName("BROKERS")
      ->SplitAt(',')
      ->OneValuePerUse()
      ->Check(WholeNumber(0))
      ->Excludes(without);
  AddMoveOptions(*reassign, *arguments);
  reassign->AddFlag("--dry-run,--validate-only", arguments->validate_only,
                    "Show the new assignment without changing anything");
  reassign->OnParsed([&globals, &run, arguments] {
    DropRepeated(arguments->topics);
    if (const std::string problem = arguments->Problem(); !problem.empty())
      throw WrongUsage(problem);
    run = [&globals, arguments] { return Reassign(globals, *arguments); };
  });
}

}  // namespace conclave::tools
