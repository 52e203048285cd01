#ifndef CONCLAVE_TOOLS_CLI_APPLY_QUOTA_SECTION_H_
#define CONCLAVE_TOOLS_CLI_APPLY_QUOTA_SECTION_H_

#include <map>
#include <string>
#include <vector>

#include "conclave/v1/security_types.pb.h"
#include "tools/cli/apply/section.h"

namespace conclave::tools {

// All quotas of the cluster. The keys of a table `[[quota]]` are the options of 'conclave quota
// set'.
class QuotaSection : public Section {
 public:
  std::string key() const override { return "quota"; }
  absl::Status Read(const FileTable& file) override;
  absl::Status Load(AdminSession& session) override;
  absl::StatusOr<std::string> Export() const override;
  absl::Status AddToPlan(const ApplyOptions& options, AdminSession* session,
                         Plan& plan) const override;

  // Sets the cluster's current quotas, which Load() has fetched.
  void SetCurrent(const std::vector<v1::Quota>& quotas);

 private:
  // The quotas in the file (`wanted_`) and in the cluster (`current_`). The keys are texts such as
  // `for user "alice"`, which identify the entity.
  std::map<std::string, v1::Quota> wanted_;
  std::map<std::string, v1::Quota> current_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_QUOTA_SECTION_H_
