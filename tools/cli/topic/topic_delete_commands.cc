#include <iostream>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/units.h"
#include "common/data/feature/release.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/topic_error.h"
#include "tools/cli/topic/commands.h"
#include "tools/cli/topic/new_partitions.h"
#include "tools/inspect/described_settings.h"

namespace conclave::tools {
namespace {

struct DeleteTopicArguments {
  std::vector<std::string> names;
  std::string id;
  bool purge = false;
};

struct UndeleteArguments {
  std::string name;
  std::string new_name;
  std::string id;
  bool allow_loss = false;
};

ValueCheck TopicIdText() {
  return {[](const std::string& text) -> std::string {
            if (TopicId::Parse(text)) return "";
            return absl::StrCat(
                "\"", text,
                "\" is not the id of a topic; 'conclave topic list --deleted' shows the ids");
          },
          "ID"};
}

void PrintDeletion(const v1::DeleteTopicResult& topic, bool purge) {
  std::cout << (purge ? "purged " : "deleted ") << topic.name() << std::endl;
  if (topic.undeletable_for_ms() > 0) {
    std::cerr << "To take this back within " << DurationWithUnit(topic.undeletable_for_ms())
              << ", run: conclave topic undelete " << topic.name()
              << " --id=" << IdText(topic.topic_id()) << std::endl;
  } else if (!topic.why_purged().empty()) {
    std::cerr << "The topic cannot be undeleted, because " << topic.why_purged() << "."
              << std::endl;
  }
}

// The warning is only a hint, and the user may lack the permissions for it.
void WarnOfDeadLetters(AdminSession& session, const std::vector<std::string>& names) {
  v1::DescribeTopicsRequest request;
  request.mutable_names()->Assign(names.begin(), names.end());
  const auto response = session.Call(&client::AdminClient::DescribeTopics, request)
                            .value_or(v1::DescribeTopicsResponse());
  for (const v1::TopicDescription& topic : response.topics()) {
    if (SettingOf(topic, kDeadLettersEnable) != "true") continue;
    std::cerr << "conclave: warning: topic " << topic.name()
              << " takes dead letters. Without it, the failed jobs of its queues wait; see "
                 "'conclave queue list'"
              << std::endl;
  }
}

int DeleteTopics(const Globals& globals, const DeleteTopicArguments& arguments) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    WarnOfDeadLetters(session, arguments.names);
    v1::DeleteTopicsRequest request;
    request.set_timeout_ms(globals.timeout_seconds * 1000);
    request.set_purge(arguments.purge);
    for (const std::string& name : std::set(arguments.names.begin(), arguments.names.end()))
      request.add_names(name);
    if (!arguments.id.empty()) request.add_topic_ids(TopicId::Parse(arguments.id)->ToBytes());
    const auto response = session.Call(&client::AdminClient::DeleteTopics, std::move(request));
    if (!response.ok()) return Report(response.status());
    int exit_code = kDone;
    Json topics = Json::Array();
    for (const v1::DeleteTopicResult& topic : response->topics()) {
      if (topic.error().code() != v1::NONE) {
        exit_code = ReportTopicError(globals, topic.name(), StatusFromError(topic.error()));
        continue;
      }
      topics.Add({{"name", topic.name()},
                  {"topic_id", IdText(topic.topic_id())},
                  {"undeletable_for_ms", topic.undeletable_for_ms()}});
      if (!globals.json()) PrintDeletion(topic, arguments.purge);
    }
    if (globals.json()) PrintJson({{"topics", topics}});
    return exit_code;
  });
}

void WarnOfRunningProducers(AdminSession& session) {
  v1::UpgradeClusterRequest request;
  request.set_validate_only(true);
  const auto state = session.Call(&client::AdminClient::UpgradeCluster, request);
  if (!state.ok() || state->feature_level() >= kUndeleteEpochLevel) return;
  std::cerr << "conclave: warning: restart all producers of this topic now. Below feature level "
            << kUndeleteEpochLevel << ", the broker may discard their records as duplicates"
            << std::endl;
}

// Records also grow older while their topic is deleted, so all of them may have expired. The
// warning is only a hint, and the user may lack the permissions for it.
void WarnOfRetention(AdminSession& session, const std::string& name) {
  v1::DescribeTopicsRequest request;
  request.add_names(name);
  const auto response = session.Call(&client::AdminClient::DescribeTopics, request)
                            .value_or(v1::DescribeTopicsResponse());
  for (const v1::TopicDescription& topic : response.topics()) {
    int64_t ms = 0;
    if (SettingOf(topic, "cleanup.policy").find("delete") == std::string::npos ||
        !absl::SimpleAtoi(SettingOf(topic, "retention.ms"), &ms) || ms < 0)
      continue;
    std::cerr << "conclave: warning: retention deletes the records that are older than "
              << DurationWithUnit(ms)
              << " at its next check, by default within a minute. To keep them, run now: conclave "
                 "topic alter "
              << name << " --set retention.ms=-1" << std::endl;
  }
}

int Undelete(const Globals& globals, const UndeleteArguments& arguments) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    v1::UndeleteTopicRequest request;
    request.set_timeout_ms(globals.timeout_seconds * 1000);
    request.set_name(arguments.name);
    request.set_new_name(arguments.new_name);
    request.set_allow_loss(arguments.allow_loss);
    if (!arguments.id.empty()) request.set_topic_id(TopicId::Parse(arguments.id)->ToBytes());
    const auto topic = session.Call(&client::AdminClient::UndeleteTopic, std::move(request));
    if (!topic.ok()) return Report(topic.status());
    if (globals.json()) {
      PrintJson({{"name", topic->name()},
                 {"topic_id", IdText(topic->topic_id())},
                 {"partitions", topic->partitions()},
                 {"possible_loss", topic->possible_loss()}});
    } else {
      std::cout << "undeleted " << arguments.name
                << (topic->name() == arguments.name ? "" : " as " + topic->name()) << std::endl;
    }
    WarnOfRetention(session, topic->name());
    WarnOfRunningProducers(session);
    std::cerr << "Start the producers only when the consumers read again. Until then, a Kafka "
                 "consumer with auto.offset.reset=latest can skip new records in a partition for "
                 "which it has never committed an offset."
              << std::endl;
    if (topic->possible_loss().empty())
      return WaitForNewPartitions(session, globals, {topic->name()});
    std::cerr << "conclave: warning: " << topic->possible_loss()
              << ". See 'conclave topic describe " << topic->name() << "'" << std::endl;
    return kDone;
  });
}

}  // namespace

void AddTopicDeleteCommand(Command& topic, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<DeleteTopicArguments>();
  Command* command = topic.AddCommand("delete", "Delete topics with all their records");
  command->AddOption("name", arguments->names, "Names of the topics")
      ->Required()
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kTopics);
  command->AddFlag("--purge", arguments->purge,
                   "Remove the records for good and free their disk space. This also works for a "
                   "topic that is deleted already");
  command
      ->AddOption("--id", arguments->id,
                  "Id of the topic. Give it to purge a deleted topic, because a newer topic may "
                  "have the same name. 'conclave topic list --deleted' shows it")
      ->Check(TopicIdText());
  command->Footer(
      "The name is free at once. Without --purge, 'conclave topic undelete' can bring the topic "
      "back for an hour\n"
      "(deleted.topic.retention.ms), unless a disk needs the room earlier.\n"
      "The topic setting deletion.protection=true prevents the deletion.");
  command->OnParsed([&globals, &run, arguments] {
    if (!arguments->id.empty() && arguments->names.size() > 1)
      throw WrongUsage("--id can be used only with one topic");
    run = [&globals, arguments] { return DeleteTopics(globals, *arguments); };
  });
}

void AddTopicUndeleteCommand(Command& topic, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<UndeleteArguments>();
  Command* command = topic.AddCommand(
      "undelete", "Bring back a deleted topic with its records, settings and committed offsets");
  command->AddOption("name", arguments->name, "Name that the topic had")
      ->Required()
      ->Check(Utf8Text());
  command
      ->AddOption("--as", arguments->new_name,
                  "Give the topic this name, for example because its old name is in use again")
      ->Check(Utf8Text())
      ->Check(NotEmpty())
      ->ValueName("NEW");
  command
      ->AddOption("--id", arguments->id, "Id of the topic, if several deleted topics had the name")
      ->Check(TopicIdText());
  command->AddFlag("--allow-loss", arguments->allow_loss,
                   "Undelete the topic even if acknowledged records may be missing");
  command->Footer(
      "'conclave topic list --deleted' shows the topics that can be undeleted.\n"
      "ACLs belong to names, so those of the new name apply to the topic.");
  command->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] { return Undelete(globals, *arguments); };
  });
}

}  // namespace conclave::tools
