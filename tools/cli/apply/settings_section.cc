#include "tools/cli/apply/settings_section.h"

#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/topic_defaults.h"
#include "tools/cli/config/deletion_text.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/topic/topic_settings.h"

namespace conclave::tools {

absl::Status SettingsSection::Read(const FileTable& file) {
  ASSIGN_OR_RETURN(const auto given, file.FlatTable(key()));
  for (const auto& [name, value] : given) {
    const auto checked = ClusterSettings().Check(name, value);
    const std::string mistake = checked.ok() ? PlausibleSetting().check(name + "=" + value)
                                             : std::string(checked.status().message());
    if (!mistake.empty()) return file.Error(mistake, key());
    wanted_[name] = *checked;
  }
  return absl::OkStatus();
}

absl::Status SettingsSection::Load(AdminSession& session) {
  ASSIGN_OR_RETURN(const auto response, session.Call(&client::AdminClient::DescribeSettings, {}));
  for (const v1::SettingDescription& setting : response.settings()) {
    if (setting.has_cluster_value()) current_[setting.key()] = setting.cluster_value();
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> SettingsSection::Export() const {
  return "\n[settings]\n" + SettingsToToml(ClusterSettings(), current_);
}

absl::Status SettingsSection::AddToPlan(const ApplyOptions& options, AdminSession* session,
                                        Plan& plan) const {
  const auto difference = SettingDifference::Between(ClusterSettings(), current_, wanted_);
  if (difference.lines.empty()) return absl::OkStatus();
  v1::AlterConfigsRequest request;
  request.set_resource(v1::CONFIG_RESOURCE_BROKER);
  request.mutable_set()->insert(difference.set.begin(), difference.set.end());
  request.mutable_unset()->Assign(difference.unset.begin(), difference.unset.end());
  request.set_timeout_ms(options.timeout_ms);
  plan.new_settings() = difference.set;
  for (const std::string& changed : difference.Keys()) {
    if (const std::string risk = RiskOf(TopicKeyOf(changed)); !risk.empty())
      plan.risks_of_defaults().insert(risk);
  }
  PlannedChange change{PlannedChange::Action::kChange, key(), "of the cluster", difference.lines};
  if (!options.allow_deletion && IsProtectedFromDeletion(TopicDefaultsOf(current_)) &&
      !IsProtectedFromDeletion(TopicDefaultsOf(wanted_)))
    change.error = NeedsAllowDeletion("ends the default protection of topics against deletion");
  request.set_validate_only(true);
  request.set_allow_deletion(true);
  // Plan::Validate() repeats the request, and reports its error.
  if (const auto listed = session->Call(&client::AdminClient::AlterBrokerConfigs, request);
      listed.ok()) {
    for (const std::string& line : DeletionLines(*listed)) change.details.push_back(line);
  }
  request.set_allow_deletion(options.allow_deletion);
  plan.AddRequest({change}, [session, request](bool validate_only) mutable -> Plan::Results {
    request.set_validate_only(validate_only);
    return std::vector<absl::Status>{
        session->Call(&client::AdminClient::AlterBrokerConfigs, request).status()};
  });
  return absl::OkStatus();
}

}  // namespace conclave::tools
