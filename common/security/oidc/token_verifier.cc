#include "common/security/oidc/token_verifier.h"

#include <cjose/cjose.h>
#include <openssl/err.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::security {

struct TokenVerifier::Key {
  std::string id;
  // "RSA", or the name of the curve.
  std::string kind;
  // Empty if the key set does not name one.
  std::string algorithm;
  std::shared_ptr<cjose_jwk_t> key;
  // The public numbers of the key. They identify it even if its id changes.
  std::string numbers = {};
  std::shared_ptr<std::atomic<bool>> is_trusted = nullptr;
};

namespace {

using Json = nlohmann::json;

constexpr size_t kMaxTokenBytes = 16 << 10;
constexpr size_t kMinRsaBits = 2048;
// The clock of the provider may be this far ahead.
constexpr double kClockSkewSeconds = 60;
constexpr double kLatestExpirySeconds = 1e11;

// Returns the kind of key that an algorithm needs; "" if the algorithm is not accepted.
std::string KeyKindOf(const std::string& algorithm) {
  static const auto* const kKinds = new std::map<std::string, std::string>{
      {"RS256", "RSA"}, {"RS384", "RSA"},   {"RS512", "RSA"},   {"PS256", "RSA"},  {"PS384", "RSA"},
      {"PS512", "RSA"}, {"ES256", "P-256"}, {"ES384", "P-384"}, {"ES512", "P-521"}};
  const auto found = kKinds->find(algorithm);
  return found == kKinds->end() ? "" : found->second;
}

// Returns "" unless `object` has a text with this name.
std::string TextOf(const Json& object, const std::string& name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

std::optional<double> NumberOf(const Json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end() || !found->is_number()) return std::nullopt;
  return found->get<double>();
}

// Returns a value that is no object if the part is malformed.
Json DecodePart(const std::string& part) {
  std::string text;
  if (!absl::WebSafeBase64Unescape(part, &text)) return {};
  return Json::parse(text, nullptr, /*allow_exceptions=*/false);
}

absl::Status BadToken(const std::string& why) {
  return MakeError(v1::AUTHENTICATION_FAILED, "the token is not accepted: " + why);
}

bool HasAudience(const Json& claims, const std::string& audience) {
  const auto found = claims.find("aud");
  if (found == claims.end()) return false;
  if (!found->is_array()) return TextOf(claims, "aud") == audience;
  return std::any_of(found->begin(), found->end(),
                     [&](const Json& each) { return each.is_string() && each == audience; });
}

std::map<std::string, std::string> TextsOf(const Json& object) {
  std::map<std::string, std::string> texts;
  for (const auto& item : object.items()) {
    if (item.value().is_string()) texts[item.key()] = item.value().get<std::string>();
  }
  return texts;
}

// Finds a claim by its whole name, or else by a path with dots. Returns nullptr if it is absent.
const Json* FindClaim(const Json& claims, const std::string& name) {
  if (claims.contains(name)) return &claims[name];
  const size_t dot = name.find('.');
  if (dot == std::string::npos || !claims.contains(name.substr(0, dot))) return nullptr;
  return FindClaim(claims[name.substr(0, dot)], name.substr(dot + 1));
}

// Refuses a list that cannot be read completely, because an ACL may deny a missing group.
// A token without the list gets the group with the empty name, to which all denials for groups
// apply.
absl::StatusOr<std::vector<std::string>> GroupsOf(const Json& claims, const std::string& name) {
  std::vector<std::string> groups;
  const std::vector<std::string> unknown = {""};
  if (name.empty()) return unknown;
  if (FindClaim(claims, "_claim_names." + name) != nullptr) {
    return BadToken(
        "it only refers to the groups of the user. Let the provider put fewer groups into tokens");
  }
  const Json* claim = FindClaim(claims, name);
  if (claim == nullptr || claim->is_null()) return unknown;
  // The loop treats a single text as a list with one element.
  for (const Json& group : *claim) {
    if (claim->is_object() || !group.is_string())
      return BadToken(absl::StrCat("its claim ", name, " is not a list of texts"));
    groups.push_back(group.get<std::string>());
  }
  return groups;
}

}  // namespace

absl::Status TokenVerifier::SetKeys(std::string_view key_set) {
  const Json parsed = Json::parse(key_set, nullptr, /*allow_exceptions=*/false);
  const auto list = parsed.find("keys");
  if (list == parsed.end() || !list->is_array()) {
    return MakeError(v1::INVALID_CONFIG, "it is not a JSON object with the list \"keys\"");
  }
  auto keys = std::make_shared<Keys>();
  for (const Json& entry : *list) {
    const std::string type = TextOf(entry, "kty");
    if ((type != "RSA" && type != "EC") || TextOf(entry, "use") == "enc") continue;
    // The entry comes from the network, and printing deeply nested values would overflow the stack.
    const std::string text = Json(TextsOf(entry)).dump();
    cjose_err error;
    cjose_jwk_t* const key = cjose_jwk_import(text.data(), text.size(), &error);
    if (key == nullptr) continue;
    Key imported{TextOf(entry, "kid"), type == "RSA" ? type : TextOf(entry, "crv"),
                 TextOf(entry, "alg"), std::shared_ptr<cjose_jwk_t>(key, cjose_jwk_release)};
    for (const char* name : {"n", "e", "x", "y"}) imported.numbers += TextOf(entry, name) + ".";
    if (type == "EC" || cjose_jwk_get_keysize(key, &error) >= kMinRsaBits)
      keys->push_back(std::move(imported));
  }
  if (keys->empty()) {
    return MakeError(v1::RESOURCE_NOT_FOUND,
                     "it has no EC key and no RSA key of at least 2048 bits for signatures");
  }
  ReplaceKeys(std::move(keys));
  return absl::OkStatus();
}

void TokenVerifier::RemoveKeys() { ReplaceKeys(std::make_shared<Keys>()); }

void TokenVerifier::ReplaceKeys(std::shared_ptr<Keys> keys) {
  const MutexLock lock(mutex_);
  std::map<std::string, std::shared_ptr<std::atomic<bool>>> flags;
  for (const Key& old : keys_ == nullptr ? Keys() : *keys_) {
    *old.is_trusted = std::ranges::count(*keys, old.numbers, &Key::numbers) > 0;
    flags[old.numbers] = old.is_trusted;
  }
  for (Key& key : *keys)
    key.is_trusted =
        flags.try_emplace(key.numbers, std::make_shared<std::atomic<bool>>(true)).first->second;
  keys_ = std::move(keys);
}

absl::StatusOr<TokenVerifier::Key> TokenVerifier::CheckSignature(const std::string& token,
                                                                 const std::string& header,
                                                                 bool has_right_issuer) const {
  const Json fields = DecodePart(header);
  const std::string algorithm = TextOf(fields, "alg");
  const std::string kind = KeyKindOf(algorithm);
  if (kind.empty() || fields.contains("crit")) {
    return BadToken("it must be signed with RS256, PS256, ES256 or a longer variant of them");
  }
  MutexLock lock(mutex_);
  const std::shared_ptr<const Keys> keys = keys_;
  lock.Unlock();
  const std::string id = TextOf(fields, "kid");
  for (size_t i = 0; keys != nullptr && i < keys->size(); ++i) {
    const Key& key = (*keys)[i];
    if (key.kind != kind || (!id.empty() && !key.id.empty() && key.id != id)) continue;
    if (!key.algorithm.empty() && key.algorithm != algorithm) continue;
    cjose_err error;
    const std::unique_ptr<cjose_jws_t, void (*)(cjose_jws_t*)> signed_token(
        cjose_jws_import(token.data(), token.size(), &error), cjose_jws_release);
    if (signed_token != nullptr && cjose_jws_verify(signed_token.get(), key.key.get(), &error))
      return key;
    // OpenSSL would report this error to the next TLS connection of the thread.
    ERR_clear_error();
  }
  if (on_unknown_key_ && has_right_issuer) RETURN_IF_ERROR(on_unknown_key_(token));
  // The right key may have arrived during the check.
  lock.Lock();
  const bool have_keys_changed = keys_ != keys;
  lock.Unlock();
  if (have_keys_changed) return CheckSignature(token, header, has_right_issuer);
  if (keys == nullptr)
    return BadToken(
        "this node has none of the keys of the OIDC provider; see 'conclave cluster health'");
  return BadToken("none of the keys of the OIDC provider has signed it");
}

absl::StatusOr<VerifiedToken> TokenVerifier::Verify(const std::string& token, WallTime now) const {
  if (token.size() > kMaxTokenBytes) return BadToken("it has more than 16 KiB");
  const std::vector<std::string> parts = absl::StrSplit(token, '.');
  if (parts.size() != 3) return BadToken("it is not a signed JSON Web Token");
  const Json claims = DecodePart(parts[1]);
  const bool has_right_issuer = TextOf(claims, "iss") == config_.issuer;
  ASSIGN_OR_RETURN(const Key key, CheckSignature(token, parts[0], has_right_issuer));
  if (!has_right_issuer) return BadToken("its issuer is not " + config_.issuer);
  if (!HasAudience(claims, config_.audience))
    return BadToken("its audience is not " + config_.audience);
  const double seconds = static_cast<double>(now.unix_millis()) / 1000;
  const std::optional<double> expiry = NumberOf(claims, "exp");
  if (!expiry) return BadToken("it has no time of expiry");
  if (*expiry <= seconds) return BadToken("it has expired; get a new one");
  if (claims.contains("nbf") && !NumberOf(claims, "nbf"))
    return BadToken("its claim nbf is not a number");
  if (NumberOf(claims, "nbf").value_or(0) > seconds + kClockSkewSeconds) {
    return BadToken("it is not valid yet; compare the clocks of the provider and the node");
  }
  const std::string user = TextOf(claims, config_.user_claim);
  if (user.empty()) return BadToken(absl::StrCat("it has no claim ", config_.user_claim));
  ASSIGN_OR_RETURN(auto groups, GroupsOf(claims, config_.groups_claim));
  return VerifiedToken{user,
                       WallTime::FromUnixMillis(
                           static_cast<int64_t>(std::min(*expiry, kLatestExpirySeconds) * 1000)),
                       key.is_trusted, std::move(groups), TextsOf(claims)};
}

std::map<std::string, std::string> ParseTextMembers(std::string_view json) {
  const Json parsed = Json::parse(json, nullptr, /*allow_exceptions=*/false);
  if (!parsed.is_object()) return {};
  return TextsOf(parsed);
}

}  // namespace conclave::security
