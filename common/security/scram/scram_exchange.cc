#include "common/security/scram/scram_exchange.h"

#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "common/base/error/error.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::security {

absl::StatusOr<std::string> ScramExchange::ReadFirst(std::string_view message) {
  const std::vector<std::string> parts = absl::StrSplit(std::string(message), ',');
  if (parts.size() < 4 || (parts[0] != "n" && parts[0] != "y") || !parts[2].starts_with("n=") ||
      !parts[3].starts_with("r=") || parts[3].size() == 2) {
    return MakeError(v1::AUTHENTICATION_FAILED,
                     "the first message of SCRAM is malformed, or asks for channel binding");
  }
  const std::string user = parts[2].substr(2);
  if (!parts[1].empty() && parts[1] != "a=" + user) {
    return MakeError(v1::AUTHENTICATION_FAILED, "a user cannot log in as another user");
  }
  header_ = absl::StrCat(parts[0], ",", parts[1], ",");
  transcript_ = message.substr(header_.size());
  client_nonce_ = parts[3].substr(2);
  nonce_ = client_nonce_ + nonce_;
  return absl::StrReplaceAll(user, {{"=2C", ","}, {"=3D", "="}});
}

std::string ScramExchange::Challenge(v1::ScramCredential credential) {
  credential_ = std::move(credential);
  std::string challenge = absl::StrCat("r=", nonce_, ",s=", absl::Base64Escape(credential_.salt()),
                                       ",i=", credential_.iterations());
  absl::StrAppend(&transcript_, ",", challenge);
  return challenge;
}

std::optional<std::string> ScramExchange::Verify(std::string_view message) const {
  const std::vector<std::string> parts = absl::StrSplit(std::string(message), ',');
  std::string key;
  if (parts.size() < 3 || parts[0] != "c=" + absl::Base64Escape(header_) ||
      !parts.back().starts_with("p=") || !absl::Base64Unescape(parts.back().substr(2), &key)) {
    return std::nullopt;
  }
  // librdkafka before 2.6.1 repeats its own part of the nonce.
  if (parts[1] != "r=" + nonce_ && parts[1] != "r=" + client_nonce_ + nonce_) return std::nullopt;
  const v1::ScramMechanism mechanism = credential_.mechanism();
  const std::string covered =
      transcript_ + "," + std::string(message.substr(0, message.rfind(',')));
  const std::string signature = ScramHmac(mechanism, credential_.stored_key(), covered);
  if (key.size() != signature.size()) return std::nullopt;
  for (size_t i = 0; i < key.size(); ++i) key[i] ^= signature[i];
  if (!AreSecretsEqual(ScramHash(mechanism, key), credential_.stored_key())) return std::nullopt;
  return "v=" + absl::Base64Escape(ScramHmac(mechanism, credential_.server_key(), covered));
}

}  // namespace conclave::security
