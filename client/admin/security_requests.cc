#include "client/admin/security_requests.h"

#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/data/metadata/acl.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::client {

absl::Status CheckNewPassword(std::string_view password) {
  // SASL PLAIN separates its fields with zero bytes.
  if (!IsValidUtf8(password) || password.find('\0') != std::string_view::npos)
    return MakeError(v1::INVALID_REQUEST, "a password must be a text in UTF-8, without zero bytes");
  if (password.size() >= 8) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST,
                   "the password is too easy to guess; use at least 8 characters");
}

v1::UserChange PasswordChange(const std::string& user, std::string_view password) {
  v1::UserChange change;
  change.set_name(user);
  // Logins without SCRAM use the last mechanism. SHA-256 comes last, because it costs a node less
  // time.
  for (const auto mechanism : {v1::SCRAM_MECHANISM_SHA_512, v1::SCRAM_MECHANISM_SHA_256}) {
    *change.add_set() = security::HashPassword(mechanism, password);
  }
  return change;
}

std::vector<v1::Acl> AclsForEverything(const std::string& principal) {
  std::vector<v1::Acl> acls;
  for (const auto type : {v1::RESOURCE_TYPE_TOPIC, v1::RESOURCE_TYPE_GROUP,
                          v1::RESOURCE_TYPE_CLUSTER, v1::RESOURCE_TYPE_TRANSACTIONAL_ID}) {
    v1::Acl& acl = acls.emplace_back();
    acl.set_resource_type(type);
    acl.set_name(type == v1::RESOURCE_TYPE_CLUSTER ? std::string(kClusterResource) : "*");
    acl.set_principal(principal);
    acl.set_host("*");
    acl.set_operation(v1::ACL_OPERATION_ALL);
  }
  return acls;
}

}  // namespace conclave::client
