
#include <iostream>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/group_config.h"
#include "common/data/config/topic_config.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/group/offset_list.h"
#include "tools/cli/queue/commands.h"
#include "tools/cli/queue/queue_settings.h"
#include "tools/cli/queue/queue_state.h"
#include "tools/cli/session/admin_session.h"
#include "tools/redrive/dead_letter_log.h"

namespace conclave::tools {
namespace {

// Maps each topic of the queue to whether the command deletes it.
using TopicChoice = std::map<std::string, bool>;

// Returns true if a link fills the topic. It may then have the last copy of the source's records.
absl::StatusOr<bool> IsFilledByLink(AdminSession& session, const std::string& topic) {
  v1::DescribeTopicsRequest request;
  request.add_names(topic);
  ASSIGN_OR_RETURN(const auto response,
                   session.Call(&client::AdminClient::DescribeTopics, request));
  return response.topics(0).has_source_cluster_id();
}

// A worker can add any topic to its group, so only the names from 'queue create' are deleted.
absl::StatusOr<TopicChoice> ChooseTopics(AdminSession& session, const QueueState& queue,
                                         bool allow_deletion) {
  const std::string& name = queue.group.group();
  TopicChoice topics;
  for (const auto& each : queue.progress.partitions())
    topics[each.topic()] = allow_deletion && each.topic() == name;
  if (const std::string dead = queue.DeadLetterTopic(); !dead.empty())
    topics[dead] = allow_deletion && dead == DefaultDeadLetterTopic(name);
  if (!allow_deletion) return topics;
  for (auto& [topic, deletes] : topics) {
    if (!deletes) continue;
    ASSIGN_OR_RETURN(const bool is_copy, IsFilledByLink(session, topic));
    deletes = !is_copy;
  }
  v1::ListGroupsRequest request;
  request.set_with_offsets(true);
  ASSIGN_OR_RETURN(const auto listed, session.ListGroups(request));
  if (!listed.failures.empty()) return listed.failures.begin()->second;
  for (const v1::GroupListing& other : listed.response.groups()) {
    if (other.group() == name || other.group() == ProgressGroupOf(name)) continue;
    std::set<std::string> used;
    for (const v1::CommittedOffset& offset : other.offsets()) used.insert(offset.topic());
    if (other.members() > 0) {
      ASSIGN_OR_RETURN(const auto described, session.DescribeGroup(other.group()));
      for (const v1::MemberDescription& member : described.members()) {
        used.insert(member.topics().begin(), member.topics().end());
        for (const auto& assigned : member.assignment()) used.insert(assigned.topic());
      }
    }
    if (other.type() == kShareGroupType) {
      ASSIGN_OR_RETURN(auto settings, session.SettingsOfGroup(other.group()));
      used.insert(settings[kDeadLetterTopic]);
    }
    for (auto& [topic, deletes] : topics) deletes &= !used.contains(topic);
  }
  return topics;
}

// The command checks the topics first, so that a refusal changes nothing.
absl::Status CheckNotProtected(AdminSession& session, const std::string& topic) {
  v1::DescribeTopicsRequest request;
  request.add_names(topic);
  ASSIGN_OR_RETURN(const auto response,
                   session.Call(&client::AdminClient::DescribeTopics, request));
  RETURN_IF_ERROR(StatusFromError(response.topics(0).configs_error()));
  for (const v1::ConfigEntry& entry : response.topics(0).configs()) {
    if (entry.key() != kDeletionProtection || entry.value() != "true") continue;
    return MakeError(v1::POLICY_VIOLATION, "topic ", topic,
                     " is protected against deletion, so nothing was deleted. First run 'conclave "
                     "topic alter ",
                     topic, " --set ", kDeletionProtection, "=false'");
  }
  return absl::OkStatus();
}

absl::StatusOr<TopicChoice> DeleteQueueGroup(AdminSession& session, const QueueState& queue,
                                             bool allow_deletion) {
  const std::string& name = queue.group.group();
  RETURN_IF_ERROR(queue.settings.status());
  if (!allow_deletion && (queue.progress.lag() != 0 || queue.progress.is_partial())) {
    return MakeError(v1::NON_EMPTY_GROUP, "queue ", Printable(name),
                     " may have unfinished jobs. Let workers finish them, or use --allow-deletion, "
                     "which also deletes the topics of the queue");
  }
  ASSIGN_OR_RETURN(TopicChoice topics, ChooseTopics(session, queue, allow_deletion));
  for (const auto& [topic, deletes] : topics) {
    if (deletes) RETURN_IF_ERROR(CheckNotProtected(session, topic));
  }
  v1::AlterConfigsRequest unset;
  unset.set_name(name);
  unset.set_allow_deletion(true);
  for (const auto& [key, value] : *queue.settings) unset.add_unset(key);
  const auto unset_all = [&](bool validate_only) {
    unset.set_validate_only(validate_only);
    return unset.unset().empty()
               ? absl::OkStatus()
               : session.Call(&client::AdminClient::AlterGroupConfigs, unset).status();
  };
  RETURN_IF_ERROR(unset_all(/*validate_only=*/true));
  RETURN_IF_ERROR(session.DeleteGroup(name).status());
  RETURN_IF_ERROR(unset_all(/*validate_only=*/false));
  return topics;
}

absl::Status DeleteQueueTopic(const Globals& globals, AdminSession& session,
                              const std::string& topic) {
  v1::DeleteTopicsRequest request;
  request.set_timeout_ms(globals.timeout_seconds * 1000);
  request.add_names(topic);
  ASSIGN_OR_RETURN(const auto response, session.Call(&client::AdminClient::DeleteTopics, request));
  return StatusFromError(response.topics(0).error());
}

// Returns the 'conclave offsets set' commands that restore the start offsets of a deleted queue.
std::vector<std::string> CommandsToRestore(const v1::GroupDescription& group,
                                           const TopicChoice& topics) {
  std::vector<std::string> commands;
  for (const auto& [topic, deletes] : topics) {
    const OffsetList before = OffsetsOfTopic(group, topic);
    OffsetList deleted = before;
    for (auto& [partition, offset] : deleted) offset = {Offset(-1)};
    for (std::string& command :
         UndoCommands(group.group(), topic, before, deleted, /*creates_share_group=*/true))
      commands.push_back(std::move(command));
  }
  return commands;
}

int DeleteQueue(const Globals& globals, AdminSession& session, const std::string& name,
                bool allow_deletion) {
  const auto queue = QueueState::Load(session, name);
  if (!queue.ok()) return Report(queue.status());
  const auto topics = DeleteQueueGroup(session, *queue, allow_deletion);
  if (!topics.ok()) return Report(topics.status());
  if (!globals.json()) std::cout << "deleted queue " << Printable(name) << std::endl;
  int exit_code = kDone;
  Json results = Json::Array();
  for (const auto& [topic, deletes] : *topics) {
    const absl::Status status =
        deletes ? DeleteQueueTopic(globals, session, topic) : absl::OkStatus();
    if (!status.ok()) exit_code = Report(status);
    const bool is_deleted = deletes && status.ok();
    results.Add({{"name", topic}, {"deleted", is_deleted}});
    if (!globals.json())
      std::cout << (is_deleted ? "deleted topic " : "kept topic ") << topic
                << (is_deleted ? "" : "; 'conclave topic delete' deletes it") << std::endl;
  }
  const std::vector<std::string> commands = CommandsToRestore(queue->group, *topics);
  if (globals.json()) {
    Json undo = Json::Array();
    for (const std::string& command : commands) undo.Add(command);
    PrintJson({{"queue", name}, {"topics", results}, {"undo", undo}});
  } else if (!commands.empty()) {
    std::cerr << "A new queue on the same topic would run all jobs again. To take the deletion "
                 "back, undelete the topics, and run this before 'conclave queue create':\n  "
              << absl::StrJoin(commands, "\n  ") << std::endl;
  }
  return exit_code;
}

}  // namespace

void AddQueueDeleteCommand(Command& queue, const Globals& globals, Run& run) {
  auto name = std::make_shared<std::string>();
  auto allows = std::make_shared<bool>(false);
  Command* command = queue.AddCommand(
      "delete", "Delete the share group and the settings of a queue without workers");
  command->AddOption("name", *name, "Name of the queue")
      ->Required()
      ->Check(GroupName())
      ->Suggest(Suggestion::kGroups);
  command->AddFlag("--allow-deletion", *allows,
                   "Also delete the topics NAME and NAME-dead with all jobs and dead letters, "
                   "unless a link fills them, or another group that you may describe uses them");
  command->OnParsed([&globals, &run, name, allows] {
    run = [&globals, name, allows] {
      return WithSession(globals, [&](AdminSession& session) {
        return DeleteQueue(globals, session, *name, *allows);
      });
    };
  });
}

}  // namespace conclave::tools
