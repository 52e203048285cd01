#include "tools/cli/link/login/login_file.h"

#include <cerrno>
#include <cstring>
#include <fstream>
#include <initializer_list>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/link/login/client_properties.h"
#include "tools/cli/link/login/key_store.h"

namespace conclave::tools {
namespace {

using Names = std::initializer_list<const char*>;

absl::Status InvalidFile(const std::string& problem) {
  return MakeError(v1::INVALID_CONFIG, problem);
}

// It also reads pipes, so that a secret need not be stored on a disk.
absl::StatusOr<std::string> ReadSmallFile(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string bytes(4 << 20, '\0');
  if (file.read(bytes.data(), std::ssize(bytes))) return InvalidFile(path + " is too large");
  if (!file.eof())
    return InvalidFile(absl::StrCat("cannot read ", path, ": ", std::strerror(errno)));
  return bytes.substr(0, static_cast<size_t>(file.gcount()));
}

// Returns the first of these settings that has a value, or an empty text.
std::string FirstOf(const ClientProperties& properties, Names names) {
  for (const char* name : names) {
    const auto found = properties.find(name);
    if (found != properties.end() && !found->second.empty()) return found->second;
  }
  return "";
}

// Returns the first of these stores that has a value, or an empty one. A setting has either a path
// or the PEM text itself.
absl::StatusOr<KeyStore> LoadStore(const ClientProperties& properties, Names names,
                                   const KeyStorePasswords& passwords) {
  for (const std::string name : names) {
    const std::string value = FirstOf(properties, {name.c_str()});
    // With "probe", librdkafka uses the authorities of the operating system.
    if (value.empty() || value == "probe") continue;
    ASSIGN_OR_RETURN(const std::string bytes,
                     name.ends_with(".location") ? ReadSmallFile(value) : RestorePemLines(value));
    auto store = DecodeKeyStore(bytes, passwords);
    if (store.ok() && store->key.empty() && store->certificates.empty()) {
      store = InvalidFile("it has neither a certificate nor a key");
    }
    if (store.ok()) return store;
    return InvalidFile(absl::StrCat("cannot use ", name, ": ", store.status().message()));
  }
  return KeyStore();
}

absl::Status AddTrust(const ClientProperties& properties, v1::LinkLogin& login) {
  ASSIGN_OR_RETURN(const KeyStore trusted,
                   LoadStore(properties,
                             {"ssl.truststore.location", "ssl.truststore.certificates",
                              "ssl.ca.location", "ssl.ca.pem"},
                             {FirstOf(properties, {"ssl.truststore.password"}),
                              FirstOf(properties, {"ssl.key.password"})}));
  if (trusted.certificates.empty() && !trusted.key.empty()) {
    return InvalidFile("the trust store has a key, but no certificate");
  }
  login.set_authorities(trusted.certificates);
  const auto check = properties.find("ssl.endpoint.identification.algorithm");
  login.set_skips_host_check(check != properties.end() &&
                             (check->second.empty() || check->second == "none"));
  return absl::OkStatus();
}

absl::Status AddOwnCertificate(const ClientProperties& properties, v1::LinkLogin& login) {
  const KeyStorePasswords passwords = {
      FirstOf(properties, {"ssl.keystore.password"}),
      FirstOf(properties, {"ssl.key.password", "ssl.keystore.password"})};
  const Names keys = {"ssl.keystore.location", "ssl.keystore.key", "ssl.key.location",
                      "ssl.key.pem"};
  const Names chains = {"ssl.keystore.certificate.chain", "ssl.certificate.location",
                        "ssl.certificate.pem"};
  ASSIGN_OR_RETURN(const KeyStore own, LoadStore(properties, keys, passwords));
  ASSIGN_OR_RETURN(const KeyStore separate, LoadStore(properties, chains, passwords));
  login.set_private_key(own.key);
  login.set_certificate(separate.chain.empty() ? own.chain : separate.chain);
  if (own.key.empty() && !(own.certificates.empty() && separate.chain.empty())) {
    return InvalidFile("the client's key is missing, or ssl.key.password is wrong");
  }
  return absl::OkStatus();
}

absl::Status AddSasl(const ClientProperties& properties, v1::LinkLogin& login) {
  const std::string mechanism = FirstOf(properties, {"sasl.mechanism", "sasl.mechanisms"});
  if (mechanism != "PLAIN" && mechanism != "SCRAM-SHA-256" && mechanism != "SCRAM-SHA-512") {
    return InvalidFile(
        "sasl.mechanism must be PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512; a link can also log in with "
        "a certificate");
  }
  ASSIGN_OR_RETURN(auto options, ParseJaasOptions(FirstOf(properties, {"sasl.jaas.config"})));
  if (options["tokenauth"] == "true") {
    return InvalidFile("a link cannot use a delegation token; give it a user of its own");
  }
  options.emplace("username", FirstOf(properties, {"sasl.username"}));
  options.emplace("password", FirstOf(properties, {"sasl.password"}));
  for (const char* name : {"username", "password"}) {
    if (!options[name].empty() && IsValidUtf8(options[name])) continue;
    return InvalidFile(absl::StrCat("SASL needs a ", name,
                                    " in UTF-8; set it in sasl.jaas.config or as sasl.", name));
  }
  login.set_sasl_mechanism(mechanism);
  login.set_user(options["username"]);
  login.set_password(options["password"]);
  return absl::OkStatus();
}

absl::StatusOr<v1::LinkLogin> LoginOf(const ClientProperties& properties) {
  const std::string protocol = absl::AsciiStrToUpper(FirstOf(properties, {"security.protocol"}));
  v1::LinkLogin login;
  login.set_uses_tls(protocol == "SSL" || protocol == "SASL_SSL");
  const bool uses_sasl = protocol == "SASL_PLAINTEXT" || protocol == "SASL_SSL";
  if (!login.uses_tls() && !uses_sasl && !protocol.empty() && protocol != "PLAINTEXT") {
    return InvalidFile("security.protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
  }
  if (uses_sasl) RETURN_IF_ERROR(AddSasl(properties, login));
  if (!login.uses_tls()) return login;
  RETURN_IF_ERROR(AddTrust(properties, login));
  RETURN_IF_ERROR(AddOwnCertificate(properties, login));
  return login;
}

}  // namespace

absl::StatusOr<v1::LinkLogin> ReadLoginFile(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string text, ReadSmallFile(path));
  auto login = LoginOf(ParseClientProperties(text));
  if (login.ok()) return login;
  return InvalidFile(absl::StrCat(path, ": ", login.status().message()));
}

}  // namespace conclave::tools
