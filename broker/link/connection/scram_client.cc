#include "broker/link/connection/scram_client.h"

#include <cstdint>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::link {
namespace {

// These are Kafka's limits. With fewer iterations, a false server could guess the password from the
// proof more easily. With more, it could keep a thread of the broker busy.
constexpr int32_t kMinIterations = 4096;
constexpr int32_t kMaxIterations = 16384;
constexpr size_t kMaxChallengeBytes = 4096;

struct ScramChallenge {
  std::string nonce;
  std::string salt;
  int32_t iterations = 0;
};

absl::StatusOr<ScramChallenge> ParseChallenge(const std::string& text, const std::string& nonce) {
  std::vector<std::string> parts;
  if (text.size() <= kMaxChallengeBytes) parts = absl::StrSplit(text, ',');
  ScramChallenge challenge;
  if (parts.size() < 3 || !parts[0].starts_with("r=" + nonce) || !parts[1].starts_with("s=") ||
      !parts[2].starts_with("i=") || !absl::Base64Unescape(parts[1].substr(2), &challenge.salt) ||
      !absl::SimpleAtoi(parts[2].substr(2), &challenge.iterations)) {
    return MakeError(v1::AUTHENTICATION_FAILED, "its SCRAM challenge is malformed");
  }
  if (challenge.iterations < kMinIterations || challenge.iterations > kMaxIterations) {
    return MakeError(v1::AUTHENTICATION_FAILED, "it asks for ", challenge.iterations,
                     " iterations of SCRAM; set the password again with ", kMinIterations, " to ",
                     kMaxIterations, " iterations");
  }
  challenge.nonce = parts[0].substr(2);
  return challenge;
}

}  // namespace

ScramClient::ScramClient(v1::ScramMechanism mechanism, const std::string& user, std::string nonce)
    : mechanism_(mechanism),
      nonce_(std::move(nonce)),
      bare_first_message_(absl::StrCat(
          "n=", absl::StrReplaceAll(user, {{"=", "=3D"}, {",", "=2C"}}), ",r=", nonce_)) {}

absl::StatusOr<std::string> ScramClient::Prove(const std::string& challenge,
                                               const std::string& password) {
  ASSIGN_OR_RETURN(const ScramChallenge parsed, ParseChallenge(challenge, nonce_));
  const v1::NewPassword hashed =
      security::HashWithSalt(mechanism_, password, parsed.salt, parsed.iterations);
  const v1::ScramCredential keys = security::CredentialOf(hashed);
  // "biws" is the header "n,," in Base64.
  const std::string message = "c=biws,r=" + parsed.nonce;
  const std::string transcript = absl::StrCat(bare_first_message_, ",", challenge, ",", message);
  std::string proof = security::ScramHmac(mechanism_, hashed.salted_password(), "Client Key");
  const std::string signature = security::ScramHmac(mechanism_, keys.stored_key(), transcript);
  for (size_t i = 0; i < proof.size(); ++i) proof[i] ^= signature[i];
  server_signature_ = security::ScramHmac(mechanism_, keys.server_key(), transcript);
  return absl::StrCat(message, ",p=", absl::Base64Escape(proof));
}

bool ScramClient::Verify(const std::string& message) const {
  return has_proved() && security::AreSecretsEqual(message.substr(0, message.find(',')),
                                                   "v=" + absl::Base64Escape(server_signature_));
}

}  // namespace conclave::link
