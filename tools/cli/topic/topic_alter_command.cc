#include <algorithm>
#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/data/config/retention_changes.h"
#include "common/data/config/topic_config.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/topic_error.h"
#include "tools/cli/topic/add_partitions.h"
#include "tools/cli/topic/commands.h"
#include "tools/cli/topic/topic_settings.h"
#include "tools/inspect/described_settings.h"

namespace conclave::tools {
namespace {

struct AlterArguments {
  std::vector<std::string> names;
  std::vector<std::string> set;
  std::vector<std::string> unset;
  // The new total number of partitions; 0 if it stays unchanged.
  int32_t partitions = 0;
  bool validate_only = false;
  bool allow_deletion = false;

  // Returns true if the command line sets or resets this setting.
  bool Changes(const std::string& key) const {
    const auto sets = [&key](const std::string& given) {
      return given.substr(0, given.find('=')) == key;
    };
    return std::any_of(set.begin(), set.end(), sets) ||
           std::find(unset.begin(), unset.end(), key) != unset.end();
  }
};

v1::AlterConfigsRequest RequestFor(const std::string& topic, const Globals& globals,
                                   const AlterArguments& arguments) {
  v1::AlterConfigsRequest request;
  request.set_resource(v1::CONFIG_RESOURCE_TOPIC);
  request.set_name(topic);
  request.set_validate_only(arguments.validate_only);
  request.set_allow_deletion(arguments.allow_deletion);
  request.set_timeout_ms(globals.timeout_seconds * 1000);
  for (const std::string& key : arguments.unset) request.add_unset(key);
  AddSettings(arguments.set, *request.mutable_set());
  return request;
}

// Prints only the settings that the command line names, because a topic has many.
void PrintChangedSettings(const std::vector<v1::TopicDescription>& topics,
                          const AlterArguments& arguments) {
  std::vector<std::vector<std::string>> rows;
  for (const v1::TopicDescription& topic : topics) {
    for (const v1::ConfigEntry& entry : topic.configs()) {
      if (!arguments.Changes(entry.key())) continue;
      rows.push_back(
          {topic.name(), entry.key(), TopicSettingText(entry), OriginName(entry.origin())});
    }
  }
  PrintTable({"TOPIC", "SETTING", arguments.validate_only ? "VALUE BEFORE" : "VALUE", "ORIGIN"},
             rows);
}

void PrintAltered(const Globals& globals, const std::vector<v1::TopicDescription>& topics,
                  const AlterArguments& arguments) {
  const bool one = arguments.names.size() == 1;
  if (!globals.json()) return PrintChangedSettings(topics, arguments);
  Json all = Json::Array();
  for (const v1::TopicDescription& topic : topics) {
    const Json json = {{"name", topic.name()}, {"config", SettingsToJson(topic)}};
    if (one) return PrintJson(json);
    all.Add(json);
  }
  PrintJson({{"topics", all}});
}

int Alter(const Globals& globals, const AlterArguments& arguments) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    int exit_code = kDone;
    v1::DescribeTopicsRequest describe;
    for (const std::string& name : arguments.names) {
      const auto altered =
          session.Call(&client::AdminClient::AlterConfigs, RequestFor(name, globals, arguments));
      if (altered.ok()) {
        describe.add_names(name);
      } else {
        exit_code = ReportTopicError(globals, name, altered.status());
      }
    }
    if (describe.names().empty()) return exit_code;
    if (arguments.allow_deletion && arguments.Changes(kRemoteDeleteOnDisable))
      std::cerr << "conclave: warning: " << kLinksFollowDeletions << ".\n";
    const auto response = session.Call(&client::AdminClient::DescribeTopics, std::move(describe));
    if (!response.ok()) return Report(response.status());
    std::vector<v1::TopicDescription> topics;
    for (const v1::TopicDescription& topic : response->topics()) {
      if (topic.error().code() == v1::NONE) {
        topics.push_back(topic);
        // With --dry-run, the description still has the old policy.
        if (!arguments.validate_only || !arguments.Changes("cleanup.policy")) {
          PrintSettingWarnings(topic.name(), arguments.set, SettingOf(topic, "cleanup.policy"));
        }
      } else {
        exit_code = Report(StatusFromError(topic.error()));
      }
    }
    if (!topics.empty()) PrintAltered(globals, topics, arguments);
    return exit_code;
  });
}

void CheckAlterArguments(const AlterArguments& arguments) {
  if (arguments.set.empty() && arguments.unset.empty() && arguments.partitions == 0) {
    throw WrongUsage("say what to change: use --set KEY=VALUE, --unset KEY or --partitions NUMBER");
  }
  if (arguments.partitions > 0 && arguments.names.size() > 1) {
    throw WrongUsage("--partitions changes one topic at a time; name only one topic");
  }
}

}  // namespace

void AddTopicAlterCommand(Command& topic, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<AlterArguments>();
  Command* alter = topic.AddCommand(
      "alter", "Change the settings of topics and show them, or add partitions to a topic");
  alter->AddOption("name", arguments->names, "Names of the topics")
      ->Required()
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kTopics);
  Option* set = alter
                    ->AddOption("--set,--config", arguments->set,
                                "Setting to change, as key=value (repeatable). Durations and sizes "
                                "may have a unit, such as retention.ms=7d or segment.bytes=1GiB")
                    ->OneValuePerUse()
                    ->Check(KeyValue())
                    ->Check(PlausibleSetting());
  Option* unset = alter
                      ->AddOption("--unset", arguments->unset,
                                  "Name of a setting to reset to its default (repeatable)")
                      ->ValueName("KEY")
                      ->OneValuePerUse();
  alter
      ->AddOption("--partitions", arguments->partitions,
                  "New total number of partitions, not less than the current number. Records with "
                  "the same key may then go to another partition than before")
      ->Check(Range(1, INT32_MAX))
      ->Excludes(set)
      ->Excludes(unset);
  alter
      ->AddFlag("--allow-deletion", arguments->allow_deletion,
                "Allow a change that can delete records, such as a shorter retention or another "
                "cleanup.policy")
      ->Excludes(alter->OptionNamed("--partitions"));
  alter->AddFlag("--dry-run,--validate-only", arguments->validate_only,
                 "Check the request without changing anything");
  alter->OnParsed([&globals, &run, arguments] {
    CheckAlterArguments(*arguments);
    run = [&globals, arguments] {
      if (arguments->partitions == 0) return Alter(globals, *arguments);
      return AddPartitions(globals, arguments->names.front(), arguments->partitions,
                           arguments->validate_only);
    };
  });
}

}  // namespace conclave::tools
