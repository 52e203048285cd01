#ifndef CONCLAVE_TOOLS_CLI_APPLY_ROLE_SECTION_H_
#define CONCLAVE_TOOLS_CLI_APPLY_ROLE_SECTION_H_

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "conclave/v1/security.pb.h"
#include "tools/cli/apply/section.h"

namespace conclave::tools {

// The roles of all users. The users themselves must exist already.
class RoleSection : public Section {
 public:
  std::string key() const override { return "role"; }
  absl::Status Read(const FileTable& file) override;
  absl::Status Load(AdminSession& session) override;
  absl::StatusOr<std::string> Export() const override;
  absl::Status AddToPlan(const ApplyOptions& options, AdminSession* session,
                         Plan& plan) const override;

  // Sets the cluster's current role members and administrator ACLs, which Load() has fetched.
  void SetCurrent(const v1::DescribeUsersResponse& users, const v1::DescribeAclsResponse& acls);

 private:
  // Each pair has a role and one of its users.
  using Members = std::set<std::pair<std::string, std::string>>;

  PlannedChange Describe(const v1::RoleChange& change, const ApplyOptions& options) const;

  Members wanted_;
  Members current_;
  std::vector<v1::Acl> administrator_acls_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_ROLE_SECTION_H_
