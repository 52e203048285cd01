#ifndef CONCLAVE_TOOLS_CLI_APPLY_SETTINGS_SECTION_H_
#define CONCLAVE_TOOLS_CLI_APPLY_SETTINGS_SECTION_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cli/apply/section.h"
#include "tools/cli/apply/setting_difference.h"

namespace conclave::tools {

// The table `[settings]`, which has the values that are set for the cluster. Values for single
// brokers are not a part of the file.
class SettingsSection : public Section {
 public:
  std::string key() const override { return "settings"; }
  absl::Status Read(const FileTable& file) override;
  absl::Status Load(AdminSession& session) override;
  absl::StatusOr<std::string> Export() const override;
  absl::Status AddToPlan(const ApplyOptions& options, AdminSession* session,
                         Plan& plan) const override;

 private:
  SettingValues wanted_;
  SettingValues current_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_SETTINGS_SECTION_H_
