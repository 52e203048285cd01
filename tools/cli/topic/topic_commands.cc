#include <algorithm>
#include <cstdint>
#include <iostream>
#include <map>
#include <memory>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/data/config/replication_factor.h"
#include "common/data/config/topic_config.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/topic_error.h"
#include "tools/cli/topic/commands.h"
#include "tools/cli/topic/delete_records_command.h"
#include "tools/cli/topic/new_partitions.h"
#include "tools/cli/topic/topic_settings.h"
#include "tools/inspect/described_settings.h"

namespace conclave::tools {
namespace {

struct CreateArguments {
  std::vector<std::string> names;
  int32_t partitions = 0;
  int32_t replication_factor = 0;
  bool partitions_given = false;
  bool replication_factor_given = false;
  std::vector<std::string> configs;
  bool validate_only = false;
  bool if_not_exists = false;
};

v1::CreateTopicsRequest CreateRequest(const Globals& globals, const CreateArguments& arguments) {
  v1::CreateTopicsRequest request;
  request.set_validate_only(arguments.validate_only);
  request.set_timeout_ms(globals.timeout_seconds * 1000);
  for (const std::string& name : arguments.names) {
    v1::NewTopic* topic = request.add_topics();
    topic->set_name(name);
    if (arguments.partitions_given) topic->set_partitions(arguments.partitions);
    if (arguments.replication_factor_given) {
      topic->set_replication_factor(arguments.replication_factor);
    }
    AddSettings(arguments.configs, *topic->mutable_configs());
  }
  return request;
}

// Returns how an existing topic differs from the one that the command was to create.
std::vector<std::string> DifferencesOf(const v1::TopicDescription& topic,
                                       const v1::NewTopic& wanted) {
  std::vector<std::string> differences;
  if (wanted.has_partitions() && wanted.partitions() != topic.partitions_size()) {
    differences.push_back(absl::StrCat("--partitions ", topic.partitions_size()));
  }
  const int replicas = topic.partitions().empty() ? 0 : topic.partitions(0).replicas_size();
  if (wanted.has_replication_factor() && wanted.replication_factor() != replicas) {
    differences.push_back(absl::StrCat("--replicas ", replicas));
  }
  for (const auto& [key, value] :
       std::map<std::string, std::string>(wanted.configs().begin(), wanted.configs().end())) {
    if (topic.configs_error().code() != v1::NONE) break;
    const std::string actual = SettingOf(topic, key);
    if (TopicSettings().Check(key, value).value_or(value) == actual) continue;
    differences.push_back(absl::StrCat("--config ", key, "=", actual));
  }
  return differences;
}

// Reports a topic that --if-not-exists has left unchanged, and returns the exit code.
int ReportExisting(AdminSession& session, const Globals& globals, const std::string& name,
                   const v1::NewTopic& wanted) {
  const auto valid = CheckTopicConfigs({wanted.configs().begin(), wanted.configs().end()});
  if (!valid.ok()) return Report(valid.status());
  v1::DescribeTopicsRequest request;
  request.add_names(name);
  const auto response = session.Call(&client::AdminClient::DescribeTopics, std::move(request));
  if (!response.ok()) return Report(response.status());
  const v1::TopicDescription& topic = response->topics(0);
  const bool is_hidden = topic.error().code() == v1::TOPIC_AUTHORIZATION_FAILED;
  if (topic.error().code() != v1::NONE && !is_hidden) return Report(StatusFromError(topic.error()));
  if (!globals.json()) std::cout << "topic " << name << " exists already" << std::endl;
  if (is_hidden) return kDone;
  if (const auto differences = DifferencesOf(topic, wanted); !differences.empty()) {
    std::cerr << "conclave: topic " << name
              << " was not changed; it currently has: " << absl::StrJoin(differences, " ")
              << std::endl;
  }
  return kDone;
}

void WarnOfNewTopic(const v1::CreateTopicResult& topic, const v1::NewTopic& wanted,
                    const v1::CreateTopicsResponse& response, const CreateArguments& arguments) {
  std::string policy = "delete";
  for (const auto* configs : {&response.topic_defaults(), &wanted.configs()}) {
    if (configs->contains("cleanup.policy")) policy = configs->at("cleanup.policy");
  }
  PrintSettingWarnings(topic.name(), arguments.configs, policy);
}

int Create(const Globals& globals, const CreateArguments& arguments) {
  const auto request = CreateRequest(globals, arguments);
  // All topics of the request differ only in their names.
  const v1::NewTopic& wanted = request.topics(0);
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto response = session.Call(&client::AdminClient::CreateTopics, request);
    if (!response.ok()) return Report(response.status());
    int exit_code = kDone;
    Json topics = Json::Array();
    std::vector<std::vector<std::string>> rows;
    std::vector<std::string> created;
    Json existing = Json::Array();
    for (const v1::CreateTopicResult& topic : response->topics()) {
      if (arguments.if_not_exists && topic.error().code() == v1::TOPIC_ALREADY_EXISTS) {
        existing.Add(topic.name());
        exit_code = std::max(exit_code, ReportExisting(session, globals, topic.name(), wanted));
        continue;
      }
      if (topic.error().code() != v1::NONE) {
        exit_code = Report(StatusFromError(topic.error()));
        continue;
      }
      if (!arguments.replication_factor_given && response->default_replication_factor() == 0 &&
          topic.replication_factor() < kDefaultReplicationFactor) {
        std::cerr
            << "conclave: topic " << topic.name() << " has " << topic.replication_factor()
            << " replicas per partition instead of " << kDefaultReplicationFactor
            << ", because too few brokers are registered. Replicas are not added automatically. "
               "When more brokers are active, use 'conclave topic reassign "
            << topic.name() << " --replicas " << kDefaultReplicationFactor << "'" << std::endl;
      }
      WarnOfNewTopic(topic, wanted, *response, arguments);
      created.push_back(topic.name());
      topics.Add({{"name", topic.name()},
                  {"topic_id", IdText(topic.topic_id())},
                  {"partitions", topic.partitions()},
                  {"replication_factor", topic.replication_factor()}});
      rows.push_back({topic.name(), std::to_string(topic.partitions()),
                      std::to_string(topic.replication_factor()), IdText(topic.topic_id())});
    }
    if (!arguments.validate_only) {
      const int served = WaitForNewPartitions(session, globals, created);
      if (exit_code == kDone) exit_code = served;
    }
    if (globals.json()) {
      Json result = {{"topics", topics}};
      if (arguments.if_not_exists) result.Set("existing", existing);
      PrintJson(result);
    } else if (!rows.empty()) {
      PrintTable({arguments.validate_only ? "WOULD CREATE" : "CREATED", "PARTITIONS", "REPLICAS",
                  "TOPIC ID"},
                 rows);
    }
    return exit_code;
  });
}

}  // namespace

void AddTopicCommands(Command& app, const Globals& globals, Run& run) {
  Command* topic =
      app.AddGroup("topic", "Create, list, describe, change, delete and undelete topics");

  auto arguments = std::make_shared<CreateArguments>();
  Command* create = topic->AddCommand("create", "Create topics");
  create->AddOption("name", arguments->names, "Names of the topics")->Required()->Check(Utf8Text());
  Option* partitions = create->AddOption(
      "--partitions", arguments->partitions,
      "Number of partitions per topic (default: the cluster's num.partitions, or 1)");
  Option* replicas = create->AddOption(
      "--replicas,--replication-factor", arguments->replication_factor,
      "Number of replicas per partition (default: the cluster's default.replication.factor; "
      "otherwise 3, or the number of registered brokers if that is smaller)");
  create
      ->AddOption("--config", arguments->configs,
                  "Topic setting, as key=value (repeatable). Durations and sizes may have a unit, "
                  "such as retention.ms=7d or segment.bytes=1GiB")
      ->OneValuePerUse()
      ->Check(KeyValue())
      ->Check(PlausibleSetting());
  create->AddFlag("--if-not-exists", arguments->if_not_exists,
                  "Leave a topic unchanged if it exists, and do not count that as an error");
  create->AddFlag("--dry-run,--validate-only", arguments->validate_only,
                  "Check the request without changing anything");
  create->OnParsed([&globals, &run, arguments, partitions, replicas] {
    arguments->partitions_given = partitions->count() > 0;
    arguments->replication_factor_given = replicas->count() > 0;
    run = [&globals, arguments] { return Create(globals, *arguments); };
  });

  AddTopicListCommand(*topic, globals, run);
  AddTopicDescribeCommand(*topic, globals, run);
  AddTopicAlterCommand(*topic, globals, run);

  AddTopicDeleteCommand(*topic, globals, run);
  AddTopicUndeleteCommand(*topic, globals, run);
  AddElectLeaderCommand(*topic, globals, run);
  AddReassignCommand(*topic, globals, run);
  AddDeleteRecords(*topic, globals, run);
}

}  // namespace conclave::tools
