#include "common/data/config/security_config.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/definitions.h"

namespace conclave {
namespace {

absl::StatusOr<std::map<std::string, std::string>> ParseListenerDirs(const std::string& text) {
  std::map<std::string, std::string> directories;
  for (const auto entry : absl::StrSplit(text, ',', absl::SkipWhitespace())) {
    const std::pair<std::string, std::string> parts =
        absl::StrSplit(absl::StripAsciiWhitespace(entry), absl::MaxSplits('=', 1));
    if (!parts.second.starts_with('/') || !directories.insert(parts).second) {
      return MakeError(v1::INVALID_CONFIG, "tls.listener.dirs: '", entry,
                       "' is not valid. Write NAME=DIRECTORY with an absolute path, "
                       "once for each listener");
    }
  }
  return directories;
}

absl::StatusOr<std::optional<OidcConfig>> OidcConfigOf(const Settings& settings) {
  const OidcConfig oidc{.issuer = settings.Text("oidc.issuer").value_or(""),
                        .audience = settings.Text("oidc.audience").value_or(""),
                        .keys_file = settings.Text("oidc.keys.file").value_or(""),
                        .user_claim = settings.Text("oidc.user.claim").value_or("sub"),
                        .groups_claim = settings.Text("oidc.groups.claim").value_or(""),
                        .ca_file = settings.Text("oidc.ca.file").value_or(""),
                        .refresh_interval = settings.Milliseconds("oidc.keys.refresh.ms"),
                        .max_key_age = settings.Milliseconds("oidc.keys.max.age.ms")};
  if (oidc.max_key_age.milliseconds() < 2 * oidc.refresh_interval.milliseconds()) {
    return MakeError(v1::INVALID_CONFIG,
                     "oidc.keys.max.age.ms must be at least twice oidc.keys.refresh.ms, or the "
                     "keys could expire before the node fetches them again");
  }
  if (!oidc.issuer.empty() && !oidc.audience.empty()) return oidc;
  for (const char* key : {"oidc.issuer", "oidc.audience", "oidc.keys.file", "oidc.user.claim",
                          "oidc.groups.claim", "oidc.ca.file"}) {
    if (!settings.IsGiven(key)) continue;
    return MakeError(
        v1::INVALID_CONFIG,
        "logins with OIDC tokens need both oidc.issuer and oidc.audience; set the missing ones");
  }
  return std::nullopt;
}

}  // namespace

std::vector<SettingDefinition> WithSecuritySettings(std::vector<SettingDefinition> definitions) {
  definitions.insert(
      definitions.end(),
      {OptionalPath(
           "tls.dir", "none",
           "Directory with the node's certificate tls.crt, its key tls.key, and the "
           "cluster's authorities ca.crt. With it, all listeners need TLS and a login. The "
           "node notices new files without a restart."),
       OptionalPath("tls.client.ca.file", "none",
                    "Further authorities for the certificates of clients, in PEM format. They "
                    "cannot certify nodes or administrators."),
       OptionalText(
           "tls.listener.dirs", "none",
           "Listeners that show another certificate than the one in tls.dir, separated by "
           "commas. Each is NAME=DIRECTORY, with tls.crt and tls.key in the directory. The "
           "name of the HTTP listener is http."),
       BooleanSetting("security.insecure", false,
                      "Whether the node serves everybody without TLS and without a login, also "
                      "beyond loopback. Together with tls.dir, it also accepts TLS and logins, and "
                      "writes to the audit log what it would deny."),
       IntegerSetting("security.connections.per.second", 200, 1, 1000000,
                      "How many new connections each listener accepts from one address in a "
                      "second, if it accepts only TLS."),
       OptionalText("oidc.issuer", "none",
                    "The URL of the OIDC provider, exactly as in the claim iss of its tokens. "
                    "Without oidc.keys.file, the node fetches the provider's keys from there."),
       OptionalText("oidc.audience", "none", "A value that the claim aud of a token must contain."),
       OptionalPath("oidc.keys.file", "none",
                    "File with the public keys of the OIDC provider, as a JSON Web Key Set. The "
                    "node notices a new file without a restart."),
       OptionalText("oidc.user.claim", "sub", "The claim of a token that has the user's name."),
       OptionalText("oidc.groups.claim", "none",
                    "The claim of a token that has the user's groups, such as groups or "
                    "realm_access.roles. ACLs name them as Group:NAME."),
       OptionalPath("oidc.ca.file", "those of the operating system",
                    "Authorities for the HTTPS certificate of the OIDC provider, in PEM format."),
       MillisecondsSetting("oidc.keys.refresh.ms", 300'000, 2000, 86'400'000,
                           "How often the node fetches the keys of the OIDC provider. A key that "
                           "the provider has removed works for at most this time."),
       MillisecondsSetting("oidc.keys.max.age.ms", 86'400'000, 4000, 2'592'000'000,
                           "How long fetched keys stay valid while the OIDC provider does not "
                           "answer, also after a restart of the node."),
       OptionalPath("audit.file", "audit/audit.jsonl in data.dir if tls.dir is set, otherwise none",
                    "File to which the node writes denials, logins and administrative changes.")});
  return definitions;
}

absl::StatusOr<SecurityConfig> MakeSecurityConfig(const Settings& settings) {
  SecurityConfig config;
  config.insecure = settings.Boolean("security.insecure");
  config.tls_dir = settings.Text("tls.dir").value_or("");
  config.client_ca_file = settings.Text("tls.client.ca.file").value_or("");
  config.connections_per_second =
      static_cast<int>(settings.Integer("security.connections.per.second"));
  config.audit_file = settings.Text("audit.file")
                          .value_or(config.tls_dir.empty()
                                        ? ""
                                        : DefaultAuditFile(settings.Text("data.dir").value_or("")));
  ASSIGN_OR_RETURN(config.listener_tls_dirs,
                   ParseListenerDirs(settings.Text("tls.listener.dirs").value_or("")));
  ASSIGN_OR_RETURN(config.oidc, OidcConfigOf(settings));
  for (const char* key : {"tls.client.ca.file", "tls.listener.dirs", "oidc.issuer"}) {
    if (!config.tls_dir.empty() || !settings.IsGiven(key)) continue;
    return MakeError(v1::INVALID_CONFIG, key, " has no effect without tls.dir; set both");
  }
  return config;
}

}  // namespace conclave
