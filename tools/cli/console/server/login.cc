#include "tools/cli/console/server/login.h"

#include "client/config/credentials.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/rpc/metadata_methods.h"
#include "tools/cli/console/api/cluster_connection.h"

namespace conclave::tools::console {

namespace {

// The cluster accepts no longer tokens.
constexpr size_t kMaxLoginBytes = 16 * 1024;

absl::Status CheckRefusesStrangers(const client::ClientConfig& anonymous,
                                   const v1::GetMetadataResponse& metadata) {
  const auto answers = ClusterConnection(anonymous).CallBrokers(
      metadata, metadata_methods::kGetMetadata, ForAllBrokers(metadata, v1::GetMetadataRequest()));
  absl::Status result = MakeError(v1::NOT_READY, "no broker is active; try again later");
  for (const auto& [broker, answer] : answers) {
    if (answer.ok()) {
      return MakeError(v1::POLICY_VIOLATION,
                       "a broker serves clients without a login, so the console cannot be used "
                       "beyond loopback; remove security.insecure from the settings of all nodes");
    }
    // A broker that does not answer must not keep everybody out.
    if (!result.ok())
      result = ErrorCodeOf(answer.status()) == v1::AUTHENTICATION_FAILED ? absl::OkStatus()
                                                                         : answer.status();
  }
  return result;
}

}  // namespace

absl::StatusOr<std::shared_ptr<ClusterConnection>> LogIn(const client::ClientConfig& cluster,
                                                         const v1::console::LoginRequest& login,
                                                         bool needs_proof) {
  const bool has_token = !login.token().empty();
  if (login.user().empty() != has_token || login.password().empty() != has_token ||
      login.ByteSizeLong() > kMaxLoginBytes) {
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
  // A client would also write this error to the log, which strangers must not fill.
  RETURN_IF_ERROR(client::LoadCredentials(config).status());
  const auto connection = std::make_shared<ClusterConnection>(config);
  RETURN_IF_ERROR(connection->status());
  ASSIGN_OR_RETURN(const auto metadata, connection->MetadataOf({}));
  if (needs_proof) RETURN_IF_ERROR(CheckRefusesStrangers(anonymous, *metadata));
  return connection;
}

}  // namespace conclave::tools::console
