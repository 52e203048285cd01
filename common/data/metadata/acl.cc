#include "common/data/metadata/acl.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/data/config/ip_address.h"

namespace conclave {
namespace {

constexpr size_t kMaxAclNameBytes = 255;

// Turns the name of an enum value without its prefix into the form of the command line.
std::string LowerName(const std::string& name, std::string_view prefix) {
  const std::string rest = name.size() < prefix.size() ? "unknown" : name.substr(prefix.size());
  return absl::StrReplaceAll(absl::AsciiStrToLower(rest), {{"_", "-"}});
}

absl::Status InvalidAcl(std::string why) { return MakeError(v1::INVALID_REQUEST, std::move(why)); }

absl::Status CheckPrincipal(std::string_view principal) {
  const std::string_view name = principal.substr(principal.find(':') + 1);
  if (principal.starts_with(kUserPrefix)) return CheckUserName(name);
  if (principal.starts_with(kRolePrefix) || principal.starts_with(kTokenGroupPrefix))
    return CheckRoleName(name);
  return InvalidAcl(
      "a principal has the form User:NAME, Role:NAME or Group:NAME; User:* stands for all users");
}

bool MatchesName(const v1::AclFilter& filter, const v1::Acl& acl) {
  if (filter.pattern() == v1::AclFilter::LITERAL && acl.prefixed()) return false;
  if (filter.pattern() == v1::AclFilter::PREFIXED && !acl.prefixed()) return false;
  if (!filter.has_name() || filter.name() == acl.name()) return true;
  if (filter.pattern() != v1::AclFilter::MATCH) return false;
  return acl.prefixed() ? filter.name().starts_with(acl.name()) : acl.name() == "*";
}

}  // namespace

std::string OperationName(v1::AclOperation operation) {
  return LowerName(v1::AclOperation_Name(operation), "ACL_OPERATION_");
}

std::string ResourceTypeName(v1::ResourceType type) {
  return LowerName(v1::ResourceType_Name(type), "RESOURCE_TYPE_");
}

std::string DescribeResource(v1::ResourceType type, std::string_view name) {
  if (type == v1::RESOURCE_TYPE_CLUSTER) return "the cluster";
  return absl::StrCat(ResourceTypeName(type), " \"", Printable(name.substr(0, kMaxAclNameBytes)),
                      "\"");
}

std::string ToText(const v1::Acl& acl) {
  std::string resource = DescribeResource(acl.resource_type(), acl.name());
  if (acl.resource_type() != v1::RESOURCE_TYPE_CLUSTER && (acl.prefixed() || acl.name() == "*")) {
    resource = "every " + ResourceTypeName(acl.resource_type());
    if (acl.prefixed())
      absl::StrAppend(&resource, " that starts with \"", Printable(acl.name()), "\"");
  }
  return absl::StrCat(acl.deny() ? "deny " : "allow ", Printable(acl.principal()),
                      acl.host() == "*" ? "" : " from " + Printable(acl.host()), ": ",
                      OperationName(acl.operation()), " on ", resource);
}

absl::Status CheckUserName(std::string_view name) {
  if (!name.empty() && name.size() <= kMaxAclNameBytes && Printable(name) == name)
    return absl::OkStatus();
  return InvalidAcl("the name of a user must have 1 to 255 bytes, without control characters");
}

absl::Status CheckRoleName(std::string_view name) {
  if (name != "*" && CheckUserName(name).ok()) return absl::OkStatus();
  return InvalidAcl(
      "the name of a role or a group must have 1 to 255 bytes without control characters, and must "
      "not be *; User:* stands for all users");
}

std::string_view UserNameIn(std::string_view principal) {
  return principal.starts_with(kUserPrefix) ? principal.substr(kUserPrefix.size()) : "";
}

absl::Status CheckAcl(const v1::Acl& acl) {
  if (!v1::ResourceType_IsValid(acl.resource_type()) ||
      acl.resource_type() == v1::RESOURCE_TYPE_UNSPECIFIED) {
    return InvalidAcl("an ACL must be for a topic, a group, a transactional id or the cluster");
  }
  if (!v1::AclOperation_IsValid(acl.operation()) ||
      acl.operation() == v1::ACL_OPERATION_UNSPECIFIED) {
    return InvalidAcl("the operation of the ACL is missing or unknown");
  }
  if (acl.name().empty() || acl.name().size() > kMaxAclNameBytes) {
    return InvalidAcl("the name of a resource must have 1 to 255 bytes; * stands for all names");
  }
  if (acl.resource_type() == v1::RESOURCE_TYPE_CLUSTER &&
      (acl.name() != kClusterResource || acl.prefixed())) {
    return InvalidAcl(absl::StrCat("the cluster has the literal name ", kClusterResource));
  }
  if (acl.host() != "*" && !CanonicalIpAddress(acl.host())) {
    return InvalidAcl("the host of an ACL must be one IP address, or * for all hosts");
  }
  return CheckPrincipal(acl.principal());
}

bool Matches(const v1::AclFilter& filter, const v1::Acl& acl) {
  return (filter.resource_type() == v1::RESOURCE_TYPE_UNSPECIFIED ||
          filter.resource_type() == acl.resource_type()) &&
         (filter.operation() == v1::ACL_OPERATION_UNSPECIFIED ||
          filter.operation() == acl.operation()) &&
         (!filter.has_principal() || filter.principal() == acl.principal()) &&
         (!filter.has_host() || filter.host() == acl.host()) &&
         (!filter.has_deny() || filter.deny() == acl.deny()) && MatchesName(filter, acl);
}

}  // namespace conclave
