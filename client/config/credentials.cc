#include "client/config/credentials.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "client/config/secret_file.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/tls/tls_files.h"

namespace conclave::client {
namespace {

using SecretSource = std::function<std::string()>;

absl::StatusOr<SecretSource> OpenSecret(const std::string& path, const std::string& text) {
  if (path.empty()) return SecretSource([text] { return text; });
  ASSIGN_OR_RETURN(auto secret, ReadSecret(path));
  WarnIfOthersCanRead(path);
  return SecretSource(
      [file = std::make_shared<SecretFile>(path, std::move(secret))] { return file->Get(); });
}

// gRPC does not accept other characters in a header.
bool FitsIntoHeader(const std::string& token) {
  return std::ranges::all_of(token, absl::ascii_isgraph);
}

absl::StatusOr<SecretSource> AuthorizationOf(const ClientConfig& config) {
  if (!config.user.empty()) {
    ASSIGN_OR_RETURN(const auto password, OpenSecret(config.password_file, config.password));
    return SecretSource([user = config.user, password] {
      return "Basic " + absl::Base64Escape(absl::StrCat(user, ":", password()));
    });
  }
  if (config.token_file.empty() && config.token.empty()) return SecretSource();
  ASSIGN_OR_RETURN(const auto token, OpenSecret(config.token_file, config.token));
  if (!FitsIntoHeader(token())) {
    return MakeError(v1::INVALID_CONFIG,
                     "the token contains spaces or characters that are not printable ASCII; give "
                     "only the token itself, without \"Bearer\"");
  }
  return SecretSource([token] {
    // Without a token, the call has no header, and the server reports the missing login.
    const std::string text = token();
    return FitsIntoHeader(text) ? "Bearer " + text : "";
  });
}

}  // namespace

absl::StatusOr<ClientSecurity> LoadCredentials(const ClientConfig& config) {
  RETURN_IF_ERROR(CheckClientConfig(config));
  ClientSecurity security{.client_id = config.client_id, .forwarded_for = config.forwarded_for};
  if (!config.UsesTls()) return security;
  TlsPaths paths;
  paths.ca_file = config.ca_file;
  paths.cert_file = config.cert_file;
  paths.key_file = config.key_file;
  ASSIGN_OR_RETURN(security.tls, TlsFiles::Load(std::move(paths)));
  WarnIfOthersCanRead(config.key_file);
  ASSIGN_OR_RETURN(security.authorization, AuthorizationOf(config));
  return security;
}

}  // namespace conclave::client
