#include "tools/console/server/login.h"

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "client/config/credentials.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/rpc/metadata_methods.h"
#include "common/security/access/console_client_id.h"
#include "tools/console/api/cluster_connection.h"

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
                                                         const std::string& browser_address,
                                                         bool needs_proof) {
  const bool has_token = !login.token().empty();
  if (login.user().empty() != has_token || login.password().empty() != has_token ||
      login.ByteSizeLong() > kMaxLoginBytes) {
    return MakeError(v1::INVALID_REQUEST,
                     "enter either a user and a password, or a token of at most 16 KiB");
  }
  const client::ClientConfig anonymous = {.bootstrap = cluster.bootstrap,
                                          .tls = true,
                                          .ca_file = cluster.ca_file,
                                          .client_id = security::kConsoleClientId};
  client::ClientConfig config = anonymous;
  config.user = login.user();
  config.password = login.password();
  config.token = login.token();
  // A client would also write this error to the log, which strangers must not fill.
  RETURN_IF_ERROR(client::LoadCredentials(config).status());
  const auto connection = std::make_shared<ClusterConnection>(config);
  RETURN_IF_ERROR(connection->status());
  connection->SetBrowserAddress(browser_address);
  ASSIGN_OR_RETURN(const auto metadata, connection->MetadataOf({}));
  if (needs_proof) RETURN_IF_ERROR(CheckRefusesStrangers(anonymous, *metadata));
  return connection;
}

absl::StatusOr<v1::console::LoginRequest> LoginInHeader(const std::string& authorization) {
  const std::string value = authorization.substr(authorization.find(' ') + 1);
  v1::console::LoginRequest login;
  if (absl::StartsWithIgnoreCase(authorization, "Bearer ")) {
    login.set_token(value);
    return login;
  }
  std::string pair;
  if (!absl::StartsWithIgnoreCase(authorization, "Basic ") || !absl::Base64Unescape(value, &pair) ||
      pair.find(':') == std::string::npos) {
    return MakeError(v1::AUTHENTICATION_FAILED,
                     "this page needs the password or the token of a user with the permission "
                     "describe on the cluster; see docs/console.md");
  }
  login.set_user(pair.substr(0, pair.find(':')));
  login.set_password(pair.substr(pair.find(':') + 1));
  return login;
}

absl::Status CheckMayDescribeCluster(ClusterConnection& cluster) {
  ASSIGN_OR_RETURN(const auto metadata, cluster.MetadataOf({}));
  ASSIGN_OR_RETURN(const auto answers, cluster.DescribeBrokers(*metadata, {}));
  absl::Status result = MakeError(v1::NOT_READY, "no broker is active; try again later");
  for (const auto& [broker, answer] : answers) {
    if (!result.ok()) result = answer.status();
  }
  return result;
}

}  // namespace conclave::tools::console
