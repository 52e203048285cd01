#ifndef CONCLAVE_TOOLS_CLI_APPLY_ACL_TABLE_H_
#define CONCLAVE_TOOLS_CLI_APPLY_ACL_TABLE_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "conclave/v1/security_types.pb.h"
#include "tools/cli/apply/file_table.h"

// A table `[[acl]]` has one of two forms. The usual form has the options of 'conclave acl create'
// as keys, and refuses ACLs that are probably mistakes. Kafka's tools can create such ACLs, so the
// exact form, which has the key `resource-type`, can describe every ACL.
namespace conclave::tools {

// Returns the ACLs that a table describes.
absl::StatusOr<std::vector<v1::Acl>> AclsFromTable(const FileTable& table);

// Returns the ACLs as sorted TOML tables, each preceded by an empty line. ACLs that differ only in
// their operation share a table.
std::string AclsToToml(const std::vector<v1::Acl>& acls);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_ACL_TABLE_H_
