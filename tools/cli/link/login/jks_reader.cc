#include "tools/cli/link/login/jks_reader.h"

#include <openssl/pkcs12.h>
#include <openssl/sha.h>
#include <openssl/x509.h>

#include <optional>

#include "common/base/error/error.h"
#include "common/network/tls/openssl_support.h"

namespace conclave::tools {
namespace {

constexpr uint32_t kJksVersion = 2;
constexpr uint32_t kKeyEntry = 1;
constexpr uint32_t kCertificateEntry = 2;
constexpr size_t kDigestBytes = SHA_DIGEST_LENGTH;

// Returns the SHA-1 of the password in UTF-16, followed by `bytes`.
std::string DigestWithPassword(const std::string& password, const std::string& bytes) {
  int size = 0;
  unsigned char* const wide = OPENSSL_utf82uni(password.c_str(), -1, nullptr, &size);
  // OpenSSL appends two zero bytes.
  const std::string input = (wide != nullptr ? std::string(wide, wide + size - 2) : "") + bytes;
  OPENSSL_free(wide);
  unsigned char digest[kDigestBytes];
  SHA1(reinterpret_cast<const unsigned char*>(input.data()), input.size(), digest);
  return std::string(digest, digest + kDigestBytes);
}

// `der` is an EncryptedPrivateKeyInfo whose data is a salt, the encrypted key, and a checksum.
std::optional<std::string> DecryptJksKey(const std::string& der, const std::string& password) {
  const auto* start = reinterpret_cast<const unsigned char*>(der.data());
  const OpenSslPtr<X509_SIG, X509_SIG_free> info(d2i_X509_SIG(nullptr, &start, std::ssize(der)));
  if (info == nullptr) return std::nullopt;
  const ASN1_OCTET_STRING* octets = nullptr;
  X509_SIG_get0(info.get(), nullptr, &octets);
  const unsigned char* const first = ASN1_STRING_get0_data(octets);
  const std::string data(first, first + ASN1_STRING_length(octets));
  if (data.size() < 2 * kDigestBytes) return std::nullopt;

  std::string pad = data.substr(0, kDigestBytes);
  std::string key = data.substr(kDigestBytes, data.size() - 2 * kDigestBytes);
  for (size_t i = 0; i < key.size(); ++i) {
    if (i % kDigestBytes == 0) pad = DigestWithPassword(password, pad);
    key[i] ^= pad[i % kDigestBytes];
  }
  if (!data.ends_with(DigestWithPassword(password, key))) return std::nullopt;
  return key;
}

}  // namespace

absl::StatusOr<KeyStore> JksReader::Read(const KeyStorePasswords& passwords) {
  if (Bytes(kMagic.size()) != kMagic || Number(4) != kJksVersion) is_damaged_ = true;
  for (uint32_t left = Number(4); left > 0 && !is_damaged_; --left) ReadEntry();
  if (is_damaged_ || rest_.size() != kDigestBytes) {
    return MakeError(v1::INVALID_CONFIG, "it is a damaged JKS file");
  }
  const std::string contents(bytes_.substr(0, bytes_.size() - kDigestBytes));
  if (!passwords.store.empty() &&
      rest_ != DigestWithPassword(passwords.store, "Mighty Aphrodite" + contents)) {
    return MakeError(v1::INVALID_CONFIG, "its password is wrong");
  }
  // A trust store may have a key with another password, so that is no error here.
  const std::optional<std::string> key = DecryptJksKey(encrypted_key_, passwords.key);
  if (key) store_.key = PemBlock("PRIVATE KEY", *key);
  return store_;
}

void JksReader::ReadEntry() {
  const uint32_t kind = Number(4);
  // The alias and the time of creation do not matter.
  Bytes(Number(2) + sizeof(int64_t));
  if (kind == kCertificateEntry) {
    store_.certificates += CertificatePem();
    return;
  }
  if (kind != kKeyEntry) is_damaged_ = true;
  const std::string key = Bytes(Number(4));
  std::string chain;
  for (uint32_t left = Number(4); left > 0 && !is_damaged_; --left) chain += CertificatePem();
  store_.certificates += chain;
  if (!encrypted_key_.empty()) return;
  encrypted_key_ = key;
  store_.chain = chain;
}

std::string JksReader::CertificatePem() {
  if (Bytes(Number(2)) != "X.509") is_damaged_ = true;
  return PemBlock("CERTIFICATE", Bytes(Number(4)));
}

std::string JksReader::Bytes(size_t size) {
  const std::string bytes(rest_.substr(0, size));
  rest_.remove_prefix(bytes.size());
  if (bytes.size() < size) is_damaged_ = true;
  return bytes;
}

uint32_t JksReader::Number(size_t size) {
  uint32_t number = 0;
  for (const char byte : Bytes(size)) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

}  // namespace conclave::tools
