#include "client/config/client_config.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/definitions.h"
#include "common/data/config/endpoint.h"
#include "common/data/config/settings_file.h"

namespace conclave::client {
namespace {

const SettingsSchema& ClientSettings() {
  static const auto* const secrets =
      new SettingsSchema("secret", {OptionalText("password", "none", "A password."),
                                    OptionalText("token", "none", "An OIDC token.")});
  static const SettingsSchema* const schema = [] {
    auto* client = new SettingsSchema(
        "client",
        {OptionalEndpointList("bootstrap", "none", "The addresses for a program that names none."),
         BooleanSetting("tls", false, "Whether the client uses TLS."),
         OptionalPath("ca.file", "those of the system", "The authorities of the servers."),
         OptionalPath("cert.file", "none", "The certificate with which the client logs in."),
         OptionalPath("key.file", "none", "The key of that certificate."),
         OptionalText("user", "none", "The user who logs in with a password."),
         OptionalPath("password.file", "none", "The file with the user's password."),
         OptionalPath("token.file", "none", "The file with an OIDC token."),
         OptionalText("client.id", "none", "The name of the client for quotas.")});
    client->AddRelatedSchema(*secrets,
                             "write it to a file of its own, and name that file in password.file "
                             "or token.file");
    return client;
  }();
  return *schema;
}

std::string Variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// Returns the first mistake in a configuration, or nullptr.
const char* FindMistake(const ClientConfig& config) {
  const int passwords = !config.password_file.empty() + !config.password.empty();
  const int tokens = !config.token_file.empty() + !config.token.empty();
  if (config.cert_file.empty() != config.key_file.empty()) {
    return "cert.file and key.file belong together; set both";
  }
  if (passwords > 1 || tokens > 1) return "a secret is set both as a file and as a text; set one";
  if (config.user.empty() != (passwords == 0)) {
    return "user and password.file belong together; set both";
  }
  if (passwords + tokens + !config.cert_file.empty() > 1) {
    return "a client has one login; set only one of cert.file, password.file and token.file";
  }
  if (config.user.find(':') != std::string::npos) {
    return "user must not contain ':'; write the name without \"User:\"";
  }
  if (!std::ranges::all_of(config.client_id, absl::ascii_isprint)) {
    return "client.id may contain only printable ASCII characters";
  }
  if (config.tls == false && config.UsesTls()) {
    return "tls is false, but ca.file and logins need TLS; remove one of them";
  }
  return nullptr;
}

}  // namespace

bool ClientConfig::UsesTls() const {
  return tls == true || !ca_file.empty() || !cert_file.empty() || !user.empty() ||
         !token_file.empty() || !token.empty();
}

absl::Status CheckClientConfig(const ClientConfig& config) {
  const char* mistake = FindMistake(config);
  return mistake == nullptr ? absl::OkStatus() : MakeError(v1::INVALID_CONFIG, mistake);
}

std::string ClientConfigPathFromEnvironment() { return Variable("CONCLAVE_CLIENT_CONFIG"); }

std::string UserClientConfigPath() {
  std::string directory = Variable("XDG_CONFIG_HOME");
  if (!directory.starts_with('/')) {
    if (Variable("HOME").empty()) return "";
    directory = Variable("HOME") + "/.config";
  }
  const std::string path = directory + "/conclave/client.toml";
  std::error_code ignored;
  return std::filesystem::exists(path, ignored) ? path : "";
}

absl::StatusOr<ClientConfig> LoadClientConfig(std::string path) {
  if (path.empty()) path = ClientConfigPathFromEnvironment();
  if (path.empty()) path = UserClientConfigPath();
  if (path.empty()) return ClientConfig();
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) {
    return MakeError(v1::INVALID_CONFIG, path, " is a directory; name a credentials file, such as ",
                     path, "/client.toml");
  }
  // The client reads the secret files again later, when the working directory may be another one.
  if (const auto absolute = std::filesystem::absolute(path, error); !error) path = absolute;
  ASSIGN_OR_RETURN(const Settings settings, LoadSettings(ClientSettings(), path, {}));
  const auto text = [&](const char* key) { return settings.Text(key).value_or(""); };
  ClientConfig config{.ca_file = text("ca.file"),
                      .cert_file = text("cert.file"),
                      .key_file = text("key.file"),
                      .user = text("user"),
                      .password_file = text("password.file"),
                      .token_file = text("token.file"),
                      .client_id = text("client.id")};
  if (settings.IsGiven("tls")) config.tls = settings.Boolean("tls");
  for (const Endpoint& endpoint : settings.EndpointList("bootstrap")) {
    config.bootstrap.push_back(ToString(endpoint));
  }
  if (const char* mistake = FindMistake(config)) {
    return MakeError(v1::INVALID_CONFIG, path, ": ", mistake);
  }
  return config;
}

}  // namespace conclave::client
