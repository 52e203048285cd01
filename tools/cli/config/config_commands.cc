#include <algorithm>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/config/group_config.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/units.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/config/commands.h"
#include "tools/cli/config/deletion_text.h"
#include "tools/cli/config/setting_report.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/topic/topic_settings.h"
#include "tools/inspect/described_settings.h"

namespace conclave::tools {
namespace {

using client::AdminClient;

struct ConfigArguments {
  // -1: the cluster, or the group.
  int32_t broker = -1;
  std::string group;
  // The keys to show or to unset, and the settings to set as key=value.
  std::vector<std::string> keys;
  std::vector<std::string> values;
  bool only_changed = false;
  bool with_defaults = false;
  bool allow_deletion = false;
  bool validate_only = false;
};

absl::StatusOr<SettingReport> Describe(AdminSession& session, const ConfigArguments& arguments) {
  if (!arguments.group.empty()) {
    v1::DescribeGroupConfigsRequest request;
    request.set_group(arguments.group);
    ASSIGN_OR_RETURN(const auto response,
                     session.Call(&AdminClient::DescribeGroupConfigs, request));
    return SettingReport(response);
  }
  ASSIGN_OR_RETURN(const auto response, session.Call(&AdminClient::DescribeSettings, {}));
  SettingReport report(response);
  if (arguments.broker >= 0 && !report.KeepBroker(arguments.broker)) {
    return MakeError(v1::BROKER_ID_NOT_REGISTERED, "broker ", arguments.broker,
                     " is not registered; 'conclave broker list' shows the ids");
  }
  if (!response.silent_nodes().empty()) {
    std::cerr << "conclave: the settings in the files of these nodes are missing, because they "
                 "have not answered: "
              << Printable(absl::StrJoin(response.silent_nodes(), ", ")) << std::endl;
  }
  return report;
}

void Print(const Globals& globals, const SettingReport& report) {
  globals.json() ? PrintJson(report.ToJson())
                 : PrintTable(SettingReport::Headings(), report.Rows());
}

int List(AdminSession& session, const Globals& globals, const ConfigArguments& arguments) {
  auto report = Describe(session, arguments);
  if (!report.ok()) return Report(report.status());
  const bool is_short = !globals.json() && !arguments.with_defaults;
  if (is_short || arguments.only_changed) report->KeepChanged();
  Print(globals, *report);
  if (is_short)
    std::cerr << "The other settings have their defaults; 'conclave config list --all' shows them."
              << std::endl;
  return kDone;
}

int Get(AdminSession& session, const Globals& globals, const ConfigArguments& arguments) {
  if (arguments.keys.empty()) return List(session, globals, arguments);
  auto report = Describe(session, arguments);
  if (!report.ok()) return Report(report.status());
  report->KeepKeys(arguments.keys);
  const SettingsSchema& schema = arguments.group.empty() ? ClusterSettings() : GroupSettings();
  for (const std::string& key : arguments.keys) {
    if (std::ranges::count(report->settings(), key, &v1::SettingDescription::key) > 0) continue;
    const SettingDefinition* definition = schema.Find(key);
    if (definition == nullptr) return Report(schema.UnknownKey(key));
    return Report(
        MakeError(v1::INVALID_CONFIG, key, " has no value here. ", definition->documentation));
  }
  Print(globals, *report);
  if (!globals.json()) std::cout << report->Explanations() << std::flush;
  return kDone;
}

v1::AlterConfigsRequest RequestOf(const Globals& globals, const ConfigArguments& arguments) {
  v1::AlterConfigsRequest request;
  request.set_resource(arguments.group.empty() ? v1::CONFIG_RESOURCE_BROKER
                                               : v1::CONFIG_RESOURCE_GROUP);
  request.set_name(arguments.broker >= 0 ? absl::StrCat(arguments.broker) : arguments.group);
  request.set_validate_only(arguments.validate_only);
  request.set_allow_deletion(arguments.allow_deletion);
  request.set_timeout_ms(globals.timeout_seconds * 1000);
  for (const std::string& key : arguments.keys) request.add_unset(key);
  AddSettings(arguments.values, *request.mutable_set());
  return request;
}

void PrintDeletions(const v1::AlterConfigsResponse& response) {
  for (const std::string& line : DeletionLines(response)) std::cerr << line << std::endl;
}

// The error of the controller names no topics, so this asks for them.
int ReportRefusal(AdminSession& session, v1::AlterConfigsRequest request,
                  const absl::Status& error) {
  if (CauseOf(error) != v1::Error::DELETION_NOT_ALLOWED ||
      request.resource() == v1::CONFIG_RESOURCE_GROUP)
    return Report(error);
  request.set_validate_only(true);
  request.set_allow_deletion(true);
  const auto listed = session.Call(&AdminClient::AlterBrokerConfigs, std::move(request));
  if (listed.ok()) PrintDeletions(*listed);
  return Report(error);
}

// The cluster accepts any topic for dead letters, because the topic may be created later.
void WarnAboutDeadLetterTopic(AdminSession& session, const v1::AlterConfigsRequest& change) {
  const auto setting = change.set().find(kDeadLetterTopic);
  if (setting == change.set().end() || setting->second.empty()) return;
  v1::DescribeTopicsRequest request;
  request.add_names(setting->second);
  const auto described = session.Call(&AdminClient::DescribeTopics, std::move(request));
  // The warning is only a hint, and the user may lack the permissions for it.
  if (!described.ok() || described->topics().empty()) return;
  const v1::TopicDescription& topic = described->topics(0);
  const bool is_missing = topic.error().code() == v1::UNKNOWN_TOPIC_OR_PARTITION;
  if (!is_missing && SettingOf(topic, kDeadLettersEnable) != "false") return;
  const std::string name = Printable(setting->second);
  std::cerr << "conclave: warning: topic " << name
            << (is_missing ? " does not exist" : " does not accept dead letters")
            << ", so failed records will wait. Run: conclave topic "
            << (is_missing ? "create " : "alter ") << name
            << (is_missing ? " --config " : " --set ") << kDeadLettersEnable << "=true"
            << std::endl;
}

void WarnAboutRetryDelay(AdminSession& session, const v1::AlterConfigsRequest& change) {
  if (!change.set().contains("share.retry.backoff.ms") &&
      !change.set().contains("share.retry.backoff.max.ms"))
    return;
  const auto settings = session.SettingsOfGroup(change.name());
  if (!settings.ok()) return;
  const ShareGroupConfig config = ResolveShareGroupConfig(*settings);
  if (config.retry_delay <= config.max_retry_delay) return;
  std::cerr << "conclave: warning: share.retry.backoff.max.ms limits the delay to "
            << DurationWithUnit(config.max_retry_delay.milliseconds()) << "; raise it, too"
            << std::endl;
}

// After a typing error in the name, the intended group would discard its failed records.
void WarnAboutShareGroup(AdminSession& session, const v1::AlterConfigsRequest& change) {
  const auto is_for_share_groups = [](const auto& setting) {
    return !setting.first.starts_with("consumer.");
  };
  if (change.resource() != v1::CONFIG_RESOURCE_GROUP ||
      std::none_of(change.set().begin(), change.set().end(), is_for_share_groups))
    return;
  const auto group = session.DescribeGroup(change.name());
  if (group.ok() ? group->type() == "share" : ErrorCodeOf(group.status()) != v1::GROUP_ID_NOT_FOUND)
    return;
  std::cerr
      << "conclave: group " << Printable(change.name())
      << (group.ok()
              ? " is a consumer group, so the settings of share groups have no effect on it"
              : " does not exist yet; the settings apply to workers that use exactly this name")
      << std::endl;
}

int Alter(AdminSession& session, const Globals& globals, const ConfigArguments& arguments) {
  const v1::AlterConfigsRequest request = RequestOf(globals, arguments);
  const auto altered = session.Call(
      arguments.group.empty() ? &AdminClient::AlterBrokerConfigs : &AdminClient::AlterGroupConfigs,
      request);
  if (!altered.ok()) return ReportRefusal(session, request, altered.status());
  PrintDeletions(*altered);
  WarnAboutDeadLetterTopic(session, request);
  WarnAboutShareGroup(session, request);
  WarnAboutRetryDelay(session, request);
  for (const std::string& warning : SettingWarnings(arguments.values, ""))
    std::cerr << "conclave: " << warning << std::endl;
  std::vector<std::string> keys = arguments.keys;
  for (const auto& [key, value] : request.set()) {
    keys.push_back(key);
    const SettingDefinition* definition = ClusterSettings().Find(key);
    if (definition != nullptr && !definition->has_effect)
      std::cerr << "conclave: " << key << ": " << definition->documentation << std::endl;
  }
  if (arguments.validate_only)
    std::cerr << "conclave: the change is valid, and was not made. The present values are:"
              << std::endl;
  auto report = Describe(session, arguments);
  if (!report.ok()) {
    std::cerr << "conclave: the request has succeeded, but the values cannot be shown: "
              << Printable(std::string(report.status().message())) << std::endl;
    return kDone;
  }
  report->KeepKeys(keys);
  Print(globals, *report);
  return kDone;
}

}  // namespace

void AddConfigCommands(Command& app, const Globals& globals, Run& run) {
  Command* group = app.AddGroup(
      "config", "Show and change the settings of the cluster, and its defaults for topics");
  const auto arguments = std::make_shared<ConfigArguments>();
  const auto add = [&](const char* name, const char* help,
                       int (*action)(AdminSession&, const Globals&, const ConfigArguments&)) {
    Command* command = group->AddCommand(name, help);
    Option* broker = command
                         ->AddOption("--broker", arguments->broker,
                                     "Id of one broker, instead of the whole cluster")
                         ->Check(Range(0, INT32_MAX));
    command->AddOption("--group", arguments->group, "Name of a group, instead of the cluster")
        ->Check(GroupName())
        ->Suggest(Suggestion::kGroups)
        ->Excludes(broker);
    command->OnParsed([&globals, &run, arguments, action] {
      run = [&globals, arguments, action] {
        return WithSession(
            globals, [&](AdminSession& session) { return action(session, globals, *arguments); });
      };
    });
    return command;
  };
  Command* list =
      add("list", "List the settings that somebody has set, with the origin of each value", List);
  Option* all = list->AddFlag("--all", arguments->with_defaults,
                              "Also list the settings that have their defaults");
  list->AddFlag("--changed", arguments->only_changed, "Leave the defaults out of JSON output, too")
      ->Excludes(all);
  add("describe", "Show some settings, and explain them", Get)
      ->AddOption("key", arguments->keys,
                  "Names of the settings (default: those that somebody has set)")
      ->Check(Utf8Text());

  Command* set = add("set", "Change settings while the cluster runs", Alter);
  set->AddOption("setting", arguments->values,
                 "Settings as key=value. Durations and sizes may have a unit, such as 30d or 1GiB")
      ->Required()
      ->Check(KeyValue())
      ->Check(PlausibleSetting());
  set->Footer(
      "A value for one broker has priority over the value for the cluster, and that has priority\n"
      "over the file of a node. A default for topics also changes the existing topics that have\n"
      "no value of their own, except the internal ones.");
  Command* unset = add(
      "unset", "Remove settings, so that the file of a node or the default applies again", Alter);
  unset->AddOption("key", arguments->keys, "Names of the settings")->Required()->Check(Utf8Text());
  for (Command* command : {set, unset}) {
    command->AddFlag("--allow-deletion", arguments->allow_deletion,
                     "Allow a change that can delete records, such as a shorter retention");
    command->AddFlag("--dry-run,--validate-only", arguments->validate_only,
                     "Check the request without changing anything");
  }
}

}  // namespace conclave::tools
