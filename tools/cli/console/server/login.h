#ifndef CONCLAVE_TOOLS_CLI_CONSOLE_SERVER_LOGIN_H_
#define CONCLAVE_TOOLS_CLI_CONSOLE_SERVER_LOGIN_H_

#include <memory>

#include "absl/status/statusor.h"
#include "client/config/client_config.h"
#include "conclave/console/console.pb.h"

namespace conclave::tools::console {

class ClusterConnection;

// Connects to the cluster with a user's login, and returns the connection if the cluster accepts
// it. `cluster` has the addresses and the authority. A login in it is never used.
//
// With `needs_proof`, the login also fails if the cluster serves clients without a login, because
// its answer then proves nothing.
absl::StatusOr<std::shared_ptr<ClusterConnection>> LogIn(const client::ClientConfig& cluster,
                                                         const v1::console::LoginRequest& login,
                                                         bool needs_proof);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CLI_CONSOLE_SERVER_LOGIN_H_
