#ifndef CONCLAVE_TOOLS_CLI_APPLY_GROUP_SECTION_H_
#define CONCLAVE_TOOLS_CLI_APPLY_GROUP_SECTION_H_

#include <map>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cli/apply/section.h"
#include "tools/cli/apply/setting_difference.h"

namespace conclave::tools {

// The tables `[[group]]`, which have the settings of consumer groups and of queues.
class GroupSection : public Section {
 public:
  std::string key() const override { return "group"; }
  absl::Status Read(const FileTable& file) override;
  absl::Status Load(AdminSession& session) override;
  absl::StatusOr<std::string> Export() const override;
  absl::Status AddToPlan(const ApplyOptions& options, AdminSession* session,
                         Plan& plan) const override;

 private:
  std::map<std::string, SettingValues> wanted_;
  // Has an entry for each group of `wanted_`, too.
  std::map<std::string, SettingValues> current_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_GROUP_SECTION_H_
