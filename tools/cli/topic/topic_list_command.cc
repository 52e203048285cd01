#include <iostream>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/error/error.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/size_text.h"
#include "tools/cli/base/time_parser.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/topic/commands.h"
#include "tools/cli/topic/described_logs.h"
#include "tools/cli/topic/topic_summary.h"

namespace conclave::tools {
namespace {

// Asks the active brokers for their logs. Prints the brokers that do not answer on stderr, and
// returns what the others know.
client::BrokerAnswers DescribeLogs(AdminSession& session) {
  v1::DescribeBrokerRequest request;
  request.set_with_logs(true);
  auto answers = session.Call(&client::AdminClient::DescribeBrokers, std::move(request));
  if (!answers.ok()) {
    std::cerr << "conclave: the sizes of the topics are unknown: " << Describe(answers.status())
              << std::endl;
    return {};
  }
  for (const auto& [id, answer] : *answers) {
    if (absl::IsPermissionDenied(answer.status())) {
      std::cerr << "conclave: SIZE and RECORDS are left out, because they need the permission "
                   "Describe on the cluster"
                << std::endl;
      return {};
    }
    if (answer.ok()) continue;
    std::cerr << "conclave: broker " << id.value()
              << " does not answer, so SIZE and RECORDS lack the partitions that it leads: "
              << Describe(answer.status()) << std::endl;
  }
  return *std::move(answers);
}

int ListTopics(const Globals& globals) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto response =
        session.Call(&client::AdminClient::DescribeTopics, v1::DescribeTopicsRequest());
    if (!response.ok()) return Report(response.status());
    const client::BrokerAnswers answers = DescribeLogs(session);
    const DescribedLogs logs(answers);
    Json topics = Json::Array();
    std::vector<std::vector<std::string>> rows;
    for (const v1::TopicDescription& topic : response->topics()) {
      // The user may see only the settings of this topic.
      if (topic.error().code() != v1::NONE) continue;
      const int replicas = topic.partitions_size() == 0 ? 0 : topic.partitions(0).replicas_size();
      const TopicSummary summary(topic, logs);
      Json json = {{"name", topic.name()},
                   {"topic_id", IdText(topic.topic_id())},
                   {"partitions", topic.partitions_size()},
                   {"replication_factor", replicas},
                   {"read_only_copy",
                    topic.has_configs_error() ? Json() : Json(topic.has_source_cluster_id())}};
      summary.AddTo(json);
      topics.Add(json);
      rows.push_back(
          {topic.name(), std::to_string(topic.partitions_size()), std::to_string(replicas),
           summary.HealthText() + (topic.has_source_cluster_id() ? " (read-only copy)" : ""),
           summary.SizeCell(), summary.RecordsCell(), IdText(topic.topic_id())});
    }
    if (globals.json()) {
      PrintJson({{"topics", topics}});
    } else {
      PrintTable({"TOPIC", "PARTITIONS", "REPLICAS", "HEALTH", "SIZE", "RECORDS", "TOPIC ID"},
                 rows);
    }
    return kDone;
  });
}

// Returns the size of one replica of each partition, by the id of the topic.
std::map<std::string, uint64_t> SizesOfTopics(const client::BrokerAnswers& answers) {
  std::map<std::string, uint64_t> sizes;
  for (const auto& [id, answer] : answers) {
    if (!answer.ok()) continue;
    for (const v1::LogDescription& log : answer->logs()) {
      if (log.leader()) sizes[log.topic_id()] += log.size_bytes();
    }
  }
  return sizes;
}

int ListDeletedTopics(const Globals& globals) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto response =
        session.Call(&client::AdminClient::ListDeletedTopics, v1::ListDeletedTopicsRequest());
    if (!response.ok()) return Report(response.status());
    const auto sizes = SizesOfTopics(DescribeLogs(session));
    Json topics = Json::Array();
    std::vector<std::vector<std::string>> rows;
    std::string losses;
    for (const v1::DeletedTopic& topic : response->topics()) {
      const auto size = sizes.find(topic.topic_id());
      const bool has_size = size != sizes.end();
      topics.Add({{"name", topic.name()},
                  {"topic_id", IdText(topic.topic_id())},
                  {"partitions", topic.partitions()},
                  {"size_bytes", has_size ? Json(size->second) : Json(nullptr)},
                  {"deleted_unix_ms", topic.deleted_unix_ms()},
                  {"purge_unix_ms", topic.purge_unix_ms()},
                  {"possible_loss", topic.possible_loss()}});
      rows.push_back(
          {topic.name(), std::to_string(topic.partitions()),
           has_size ? SizeText(size->second) : "-", IsoTimeText(topic.deleted_unix_ms()),
           topic.purge_unix_ms() == 0 ? "you purge it" : IsoTimeText(topic.purge_unix_ms()),
           IdText(topic.topic_id())});
      if (!topic.possible_loss().empty())
        losses += "conclave: warning: " + topic.name() + ": " + topic.possible_loss() + "\n";
    }
    if (globals.json()) {
      PrintJson({{"topics", topics}});
    } else {
      PrintTable({"TOPIC", "PARTITIONS", "SIZE", "DELETED", "KEPT UNTIL", "TOPIC ID"}, rows);
      std::cerr << losses << std::flush;
    }
    return kDone;
  });
}

}  // namespace

void AddTopicListCommand(Command& topic, const Globals& globals, Run& run) {
  Command* list = topic.AddCommand("list", "List all topics with their health, size and records");
  list->Footer(
      "HEALTH: the most severe problem of the topic, and how many partitions have it.\n"
      "SIZE: the size of the leaders' logs on disk, without the other replicas and the bucket.\n"
      "RECORDS: the high watermarks minus the log start offsets.\n"
      "'<=' means that the topic is compacted, and may have fewer records.\n"
      "'>=' means that some leaders did not answer.");
  auto lists_deleted = std::make_shared<bool>(false);
  list->AddFlag("--deleted", *lists_deleted, "List the deleted topics that can still be undeleted");
  list->OnParsed([&globals, &run, lists_deleted] {
    run = [&globals, lists_deleted] {
      return *lists_deleted ? ListDeletedTopics(globals) : ListTopics(globals);
    };
  });
}

}  // namespace conclave::tools
