#ifndef CONCLAVE_CLIENT_ADMIN_SECURITY_REQUESTS_H_
#define CONCLAVE_CLIENT_ADMIN_SECURITY_REQUESTS_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "conclave/v1/security.pb.h"

namespace conclave::client {

// Returns the change for AdminClient::AlterUsers() that gives a user this password, for
// SCRAM-SHA-256, SCRAM-SHA-512 and gRPC. It contains only hashes, which take a few milliseconds to
// compute.
v1::UserChange PasswordChange(const std::string& user, std::string_view password);
// Returns INVALID_REQUEST if the password is too short, is not UTF-8, or contains a zero byte. A
// node cannot check that, because it gets only hashes.
absl::Status CheckNewPassword(std::string_view password);

// Returns the ACLs that allow a principal, such as "User:admin", everything from all hosts.
std::vector<v1::Acl> AclsForEverything(const std::string& principal);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_ADMIN_SECURITY_REQUESTS_H_
