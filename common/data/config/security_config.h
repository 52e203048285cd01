#ifndef CONCLAVE_COMMON_DATA_CONFIG_SECURITY_CONFIG_H_
#define CONCLAVE_COMMON_DATA_CONFIG_SECURITY_CONFIG_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/time.h"
#include "common/data/config/setting.h"

namespace conclave {

// How a node accepts the tokens of an OpenID Connect provider.
struct OidcConfig {
  std::string issuer;
  std::string audience;
  // A JSON Web Key Set (RFC 7517) with the provider's public keys. If it is empty, the node fetches
  // the keys through the URL in `issuer`.
  std::string keys_file;
  std::string user_claim = "sub";
  // The token claim that lists the user's groups. If it is empty, the groups are unknown, so the
  // deny ACLs of all groups apply to the user.
  std::string groups_claim = {};
  // The CA file, the refresh interval and the maximum key age apply only to keys fetched from the
  // issuer.
  std::string ca_file = {};
  Duration refresh_interval = Duration::Seconds(300);
  Duration max_key_age = Duration::Seconds(24 * 3600);
};

// The security settings, which brokers and controllers share. Empty texts stand for settings that
// are not given.
struct SecurityConfig {
  enum class Mode {
    // The node has no certificates and checks no permissions.
    kOpen,
    // The node has certificates, but also serves clients without TLS. It checks logins and
    // permissions, but only writes to the audit log what it would deny.
    kLogOnly,
    // Every connection needs TLS, and every request needs a login and its permission.
    kEnforced,
  };

  Mode mode() const {
    if (tls_dir.empty()) return Mode::kOpen;
    return insecure ? Mode::kLogOnly : Mode::kEnforced;
  }

  bool insecure = false;
  // The directory with ca.crt, tls.crt and tls.key.
  std::string tls_dir;
  // Additional certificate authorities. The certificates that they sign can only identify ordinary
  // users.
  std::string client_ca_file;
  // The directories of listeners that have a certificate of their own, by the listener's name.
  std::map<std::string, std::string> listener_tls_dirs;
  // The Kafka listeners of a broker that accept SASL logins without TLS.
  std::set<std::string> sasl_plaintext_listeners;
  std::optional<OidcConfig> oidc;
  std::string audit_file;
  int connections_per_second = 200;
};

// Returns `definitions`, followed by the security settings.
std::vector<SettingDefinition> WithSecuritySettings(std::vector<SettingDefinition> definitions);

inline std::string DefaultAuditFile(const std::string& data_dir) {
  return data_dir + "/audit/audit.jsonl";
}

// Returns INVALID_CONFIG if the settings contradict each other.
absl::StatusOr<SecurityConfig> MakeSecurityConfig(const Settings& settings);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_SECURITY_CONFIG_H_
