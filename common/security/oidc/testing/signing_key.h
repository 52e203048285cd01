#ifndef CONCLAVE_COMMON_SECURITY_OIDC_TESTING_SIGNING_KEY_H_
#define CONCLAVE_COMMON_SECURITY_OIDC_TESTING_SIGNING_KEY_H_

#include <cjose/cjose.h>
#include <glog/logging.h>

#include <cstdlib>
#include <memory>
#include <string>

namespace conclave::security {

// Tests sign their tokens with such a key.
using SigningKey = std::shared_ptr<cjose_jwk_t>;

inline SigningKey NewKey() {
  return {cjose_jwk_create_EC_random(CJOSE_JWK_EC_P_256, nullptr), cjose_jwk_release};
}

inline std::string KeySetOf(const SigningKey& key) {
  const std::unique_ptr<char, void (*)(void*)> json(cjose_jwk_to_json(key.get(), false, nullptr),
                                                    std::free);
  return std::string(R"({"keys":[)") + json.get() + "]}";
}

inline std::string Sign(const SigningKey& key, const std::string& claims,
                        const char* algorithm = "ES256") {
  const std::shared_ptr<cjose_header_t> header(cjose_header_new(nullptr), cjose_header_release);
  cjose_header_set(header.get(), "alg", algorithm, nullptr);
  const std::shared_ptr<cjose_jws_t> token(
      cjose_jws_sign(key.get(), header.get(), reinterpret_cast<const uint8_t*>(claims.data()),
                     claims.size(), nullptr),
      cjose_jws_release);
  const char* text = "";
  CHECK(cjose_jws_export(token.get(), &text, nullptr));
  return text;
}

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_OIDC_TESTING_SIGNING_KEY_H_
