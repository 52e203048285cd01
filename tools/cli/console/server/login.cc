#include "tools/cli/console/server/login.h"

#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "tools/cli/console/api/cluster_connection.h"

namespace conclave::tools::console {

namespace {

// The cluster accepts no longer tokens.
constexpr size_t kMaxLoginBytes = 16 * 1024;

absl::Status CheckRefusesStrangers(const client::ClientConfig& anonymous) {
  const absl::Status answer = ClusterConnection(anonymous).MetadataOf({}).status();
  if (ErrorCodeOf(answer) == v1::AUTHENTICATION_FAILED) return absl::OkStatus();
  RETURN_IF_ERROR(answer);
  return MakeError(v1::POLICY_VIOLATION,
                   "the cluster serves clients without a login, so the console cannot be used "
                   "beyond loopback; remove security.insecure from the settings of the nodes");
}

}  // namespace

absl::StatusOr<std::shared_ptr<ClusterConnection>> LogIn(const client::ClientConfig& cluster,
                                                         const v1::console::LoginRequest& login,
                                                         bool needs_proof) {
  const bool has_password = !login.user().empty() && !login.password().empty();
  if (has_password == !login.token().empty() || login.ByteSizeLong() > kMaxLoginBytes) {
    return MakeError(v1::INVALID_REQUEST,
                     "enter either a user and a password, or a token of at most 16 KiB");
  }
  const client::ClientConfig anonymous = {
      .bootstrap = cluster.bootstrap, .tls = true, .ca_file = cluster.ca_file};
  client::ClientConfig config = anonymous;
  config.user = login.user();
  config.password = login.password();
  config.token = login.token();
  config.client_id = kClientId;
  const auto connection = std::make_shared<ClusterConnection>(config);
  RETURN_IF_ERROR(connection->status());
  RETURN_IF_ERROR(connection->MetadataOf({}).status());
  if (needs_proof) RETURN_IF_ERROR(CheckRefusesStrangers(anonymous));
  return connection;
}

}  // namespace conclave::tools::console
