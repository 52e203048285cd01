#include "common/data/config/security_config.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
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
      return MakeError(v1::INVALID_CONFIG,
                       absl::StrCat("tls.listener.dirs: '", entry,
                                    "' is not valid. Write NAME=DIRECTORY with an absolute path, "
                                    "once for each listener"));
    }
  }
  return directories;
}

absl::StatusOr<std::optional<OidcConfig>> OidcConfigOf(const Settings& settings) {
  const OidcConfig oidc{.issuer = settings.Text("oidc.issuer").value_or(""),
                        .audience = settings.Text("oidc.audience").value_or(""),
                        .keys_file = settings.Text("oidc.keys.file").value_or(""),
                        .user_claim = settings.Text("oidc.user.claim").value_or("sub")};
  const int missing = oidc.issuer.empty() + oidc.audience.empty() + oidc.keys_file.empty();
  if (missing == 0) return oidc;
  if (missing == 3 && !settings.IsGiven("oidc.user.claim")) return std::nullopt;
  return MakeError(v1::INVALID_CONFIG,
                   "logins with OIDC tokens need all of oidc.issuer, oidc.audience and "
                   "oidc.keys.file; set the missing ones");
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
       OptionalText("oidc.issuer", "none", "The value that the claim iss of a token must have."),
       OptionalText("oidc.audience", "none", "A value that the claim aud of a token must contain."),
       OptionalPath("oidc.keys.file", "none",
                    "File with the public keys of the OIDC provider, as a JSON Web Key Set. The "
                    "node notices a new file without a restart."),
       OptionalText("oidc.user.claim", "sub", "The claim of a token that has the user's name."),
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
    return MakeError(v1::INVALID_CONFIG,
                     absl::StrCat(key, " has no effect without tls.dir; set both"));
  }
  return config;
}

}  // namespace conclave
