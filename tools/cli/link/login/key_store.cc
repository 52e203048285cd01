#include "tools/cli/link/login/key_store.h"

#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/provider.h>

#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/tls/certificate.h"
#include "common/network/tls/openssl_support.h"
#include "tools/cli/link/login/jks_reader.h"

namespace conclave::tools {
namespace {

using OwnedBio = OpenSslPtr<BIO, BIO_free>;
using OwnedKey = OpenSslPtr<EVP_PKEY, EVP_PKEY_free>;

OwnedBio BioOf(const std::string& bytes) {
  return OwnedBio(BIO_new_mem_buf(bytes.data(), static_cast<int>(bytes.size())));
}

std::string UnencryptedPem(const OwnedKey& key) {
  const OwnedBio out(BIO_new(BIO_s_mem()));
  PEM_write_bio_PrivateKey(out.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr);
  return ContentsOf(out.get());
}

absl::StatusOr<KeyStore> DecodePem(const std::string& text, std::string password) {
  KeyStore store;
  if (text.find("CERTIFICATE-----") != text.npos) {
    ASSIGN_OR_RETURN(const auto certificates, Certificate::ParseAll(text, "it"));
    store.chain = store.certificates = ToPem(certificates);
  }
  if (text.find("PRIVATE KEY-----") == text.npos) return store;
  const OwnedKey key(PEM_read_bio_PrivateKey(BioOf(text).get(), nullptr, nullptr, password.data()));
  if (key == nullptr) {
    return MakeError(v1::INVALID_CONFIG, "its key is damaged, or ssl.key.password is wrong (" +
                                             TakeOpenSslError() + ")");
  }
  store.key = UnencryptedPem(key);
  return store;
}

absl::StatusOr<KeyStore> DecodePkcs12(const std::string& bytes, const std::string& password) {
  const OpenSslPtr<PKCS12, PKCS12_free> file(d2i_PKCS12_bio(BioOf(bytes).get(), nullptr));
  if (file == nullptr) {
    return MakeError(v1::INVALID_CONFIG,
                     "its format is not PEM, PKCS12 or JKS (" + TakeOpenSslError() + ")");
  }
  // Older versions of Java encrypt certificates with RC2.
  const OpenSslPtr<OSSL_PROVIDER, OSSL_PROVIDER_unload> legacy(
      OSSL_PROVIDER_try_load(nullptr, "legacy", /*retain_fallbacks=*/1));
  EVP_PKEY* key = nullptr;
  X509* own = nullptr;
  STACK_OF(X509)* others = nullptr;
  if (PKCS12_parse(file.get(), password.c_str(), &key, &own, &others) != 1) {
    return MakeError(v1::INVALID_CONFIG,
                     "its password is wrong or missing (" + TakeOpenSslError() + ")");
  }
  std::vector<Certificate> all;
  if (own != nullptr) all.emplace_back(own);
  while (X509* const other = sk_X509_shift(others)) all.emplace_back(other);
  sk_X509_free(others);
  // A store may have further certificates, and may have an authority twice.
  std::vector<Certificate> chain;
  for (const Certificate& next : all) {
    if (chain.empty() || (chain.back() != next && chain.back().IsSignedBy(next))) {
      chain.push_back(next);
    }
  }
  return KeyStore{key != nullptr ? UnencryptedPem(OwnedKey(key)) : "", ToPem(chain), ToPem(all)};
}

}  // namespace

absl::StatusOr<KeyStore> DecodeKeyStore(const std::string& bytes,
                                        const KeyStorePasswords& passwords) {
  if (bytes.starts_with(JksReader::kMagic)) return JksReader(bytes).Read(passwords);
  if (bytes.find("-----BEGIN ") != bytes.npos) return DecodePem(bytes, passwords.key);
  return DecodePkcs12(bytes, passwords.store);
}

std::string PemBlock(const std::string& label, const std::string& der) {
  constexpr size_t kBytesPerLine = 48;
  std::string pem = absl::StrCat("-----BEGIN ", label, "-----\n");
  for (size_t i = 0; i < der.size(); i += kBytesPerLine) {
    absl::StrAppend(&pem, absl::Base64Escape(der.substr(i, kBytesPerLine)), "\n");
  }
  return absl::StrCat(pem, "-----END ", label, "-----\n");
}

std::string RestorePemLines(const std::string& text) {
  const std::string begin = "BEGIN ";
  const std::vector<std::string> parts = absl::StrSplit(text, "-----");
  std::string pem;
  for (size_t i = 0; i + 1 < parts.size(); ++i) {
    if (!parts[i].starts_with(begin)) continue;
    std::string der;
    if (!absl::Base64Unescape(parts[i + 1], &der)) return text;
    pem += PemBlock(parts[i].substr(begin.size()), der);
  }
  return pem;
}

}  // namespace conclave::tools
