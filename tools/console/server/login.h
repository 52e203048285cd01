#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_LOGIN_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_LOGIN_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "client/config/client_config.h"
#include "conclave/console/console.pb.h"

namespace conclave::tools::console {

class ClusterConnection;

// Connects to the cluster with a user's login, and returns the connection if the cluster accepts
// it. `cluster` has the addresses and the CA certificate. Credentials in `cluster` are never used.
//
// With `needs_proof`, the login also fails if a broker accepts unauthenticated clients. Up to
// version 0.2.0, such a broker does not enforce the permissions of the console's users.
absl::StatusOr<std::shared_ptr<ClusterConnection>> LogIn(const client::ClientConfig& cluster,
                                                         const v1::console::LoginRequest& login,
                                                         const std::string& browser_address,
                                                         bool needs_proof);

// Returns the login in a header Authorization with the scheme Basic (RFC 7617) or Bearer (RFC
// 6750). Returns AUTHENTICATION_FAILED for any other header, and for an empty one.
absl::StatusOr<v1::console::LoginRequest> LoginInHeader(const std::string& authorization);

// Returns OK if a broker confirms that the user has the permission describe on the cluster.
absl::Status CheckMayDescribeCluster(ClusterConnection& cluster);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_LOGIN_H_
