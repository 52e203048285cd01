#include "tools/cli/apply/group_section.h"

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/group_config.h"
#include "common/data/feature/release.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

// The release with this feature level was the first one to send `groups_with_settings`.
constexpr FeatureLevel kListsGroupsLevel = 6;

absl::Status CheckListsGroups(const v1::DescribeBrokerResponse& broker) {
  if (broker.version().release().highest_level() >= kListsGroupsLevel) return absl::OkStatus();
  return MakeError(v1::UNSUPPORTED_VERSION, "broker ", broker.broker_id(),
                   " is too old to list the groups that have settings. Upgrade a broker first, or "
                   "leave out the section 'group'");
}

}  // namespace

absl::Status GroupSection::Read(const FileTable& file) {
  ASSIGN_OR_RETURN(const auto tables, file.Tables(key()));
  for (const FileTable& table : tables) {
    RETURN_IF_ERROR(table.CheckKeys({"name", "config"}));
    ASSIGN_OR_RETURN(const auto name, table.Text("name"));
    if (!name) return table.Error("a group needs a name");
    if (!current_.try_emplace(*name).second)
      return table.Error("the file has this group twice", "name");
    ASSIGN_OR_RETURN(wanted_[*name], table.FlatTable("config"));
    for (auto& [setting, value] : wanted_[*name]) {
      const auto checked = GroupSettings().Check(setting, value);
      if (!checked.ok()) return table.Error(std::string(checked.status().message()), "config");
      value = *checked;
    }
  }
  return absl::OkStatus();
}

absl::Status GroupSection::Load(AdminSession& session) {
  v1::DescribeBrokerRequest request;
  request.set_with_settings(true);
  ASSIGN_OR_RETURN(const auto brokers,
                   session.Call(&client::AdminClient::DescribeBrokers, request));
  absl::Status listed = MakeError(v1::NOT_READY, "no broker is active, so the groups are unknown");
  for (const auto& [id, answer] : brokers) {
    if (!listed.ok()) listed = answer.ok() ? CheckListsGroups(*answer) : answer.status();
    if (!answer.ok()) continue;
    for (const std::string& name : answer->groups_with_settings()) current_[name];
  }
  RETURN_IF_ERROR(listed);
  for (auto& [name, settings] : current_) {
    ASSIGN_OR_RETURN(settings, session.SettingsOfGroup(name));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> GroupSection::Export() const {
  std::string text;
  for (const auto& [name, settings] : current_) {
    if (!settings.empty())
      absl::StrAppend(&text, "\n[[group]]\nname = ", TomlString(name), "\n[group.config]\n",
                      SettingsToToml(GroupSettings(), settings));
  }
  return text;
}

absl::Status GroupSection::AddToPlan(const ApplyOptions& options, AdminSession* session,
                                     Plan& plan) const {
  using enum PlannedChange::Action;
  for (const auto& [name, current] : current_) {
    const SettingValues wanted = wanted_.contains(name) ? wanted_.at(name) : SettingValues();
    const auto difference = SettingDifference::Between(GroupSettings(), current, wanted);
    if (difference.lines.empty()) continue;
    v1::AlterConfigsRequest request;
    request.set_name(name);
    request.mutable_set()->insert(difference.set.begin(), difference.set.end());
    request.mutable_unset()->Assign(difference.unset.begin(), difference.unset.end());
    // The controller refuses a change after which a queue would discard jobs.
    request.set_allow_deletion(options.allow_deletion);
    request.set_timeout_ms(options.timeout_ms);
    const PlannedChange change{current.empty()  ? kAdd
                               : wanted.empty() ? kRemove
                                                : kChange,
                               key(), name, difference.lines};
    plan.AddRequest({change}, [session, request](bool validate_only) mutable -> Plan::Results {
      request.set_validate_only(validate_only);
      return std::vector<absl::Status>{
          session->Call(&client::AdminClient::AlterGroupConfigs, request).status()};
    });
  }
  return absl::OkStatus();
}

}  // namespace conclave::tools
