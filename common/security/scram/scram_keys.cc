#include "common/security/scram/scram_keys.h"

#include <glog/logging.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

namespace conclave::security {
namespace {

constexpr int32_t kIterations = 8192;
constexpr size_t kSaltBytes = 24;

const EVP_MD* DigestOf(v1::ScramMechanism mechanism) {
  return mechanism == v1::SCRAM_MECHANISM_SHA_512 ? EVP_sha512() : EVP_sha256();
}

std::string EmptyDigest(v1::ScramMechanism mechanism) {
  return std::string(static_cast<size_t>(EVP_MD_size(DigestOf(mechanism))), '\0');
}

const unsigned char* Input(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.empty() ? "" : bytes.data());
}
unsigned char* Output(std::string& bytes) { return reinterpret_cast<unsigned char*>(bytes.data()); }

}  // namespace

v1::NewPassword HashWithSalt(v1::ScramMechanism mechanism, std::string_view password,
                             const std::string& salt, int32_t iterations) {
  std::string salted = EmptyDigest(mechanism);
  CHECK(PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), Input(salt),
                          static_cast<int>(salt.size()), iterations, DigestOf(mechanism),
                          static_cast<int>(salted.size()), Output(salted)));
  v1::NewPassword hashed;
  hashed.set_mechanism(mechanism);
  hashed.set_iterations(iterations);
  hashed.set_salt(salt);
  hashed.set_salted_password(salted);
  return hashed;
}

const char* MechanismName(v1::ScramMechanism mechanism) {
  return mechanism == v1::SCRAM_MECHANISM_SHA_512 ? "SCRAM-SHA-512" : "SCRAM-SHA-256";
}

v1::NewPassword HashPassword(v1::ScramMechanism mechanism, std::string_view password) {
  return HashWithSalt(mechanism, password, SecretRandomBytes(kSaltBytes), kIterations);
}

v1::ScramCredential CredentialOf(const v1::NewPassword& password) {
  const v1::ScramMechanism mechanism = password.mechanism();
  v1::ScramCredential credential;
  credential.set_mechanism(mechanism);
  credential.set_iterations(password.iterations());
  credential.set_salt(password.salt());
  credential.set_stored_key(
      ScramHash(mechanism, ScramHmac(mechanism, password.salted_password(), "Client Key")));
  credential.set_server_key(ScramHmac(mechanism, password.salted_password(), "Server Key"));
  return credential;
}

bool IsPasswordOf(const v1::ScramCredential& credential, std::string_view password) {
  const v1::NewPassword hashed =
      HashWithSalt(credential.mechanism(), password, credential.salt(), credential.iterations());
  return AreSecretsEqual(CredentialOf(hashed).stored_key(), credential.stored_key());
}

std::string ScramHash(v1::ScramMechanism mechanism, std::string_view bytes) {
  std::string hash = EmptyDigest(mechanism);
  CHECK(
      EVP_Digest(Input(bytes), bytes.size(), Output(hash), nullptr, DigestOf(mechanism), nullptr));
  return hash;
}

std::string ScramHmac(v1::ScramMechanism mechanism, std::string_view key, std::string_view bytes) {
  std::string mac = EmptyDigest(mechanism);
  CHECK(HMAC(DigestOf(mechanism), Input(key), static_cast<int>(key.size()), Input(bytes),
             bytes.size(), Output(mac), nullptr) != nullptr);
  return mac;
}

bool AreSecretsEqual(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(Input(a), Input(b), a.size()) == 0;
}

std::string SecretRandomBytes(size_t count) {
  std::string bytes(count, '\0');
  CHECK_EQ(RAND_bytes(Output(bytes), static_cast<int>(count)), 1) << "OpenSSL has no randomness";
  return bytes;
}

}  // namespace conclave::security
