#include "common/network/tls/signing.h"

#include <glog/logging.h>
#include <openssl/bn.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/tls/openssl_support.h"

namespace conclave {
namespace {

constexpr int64_t kBackdatingSeconds = 3600;

bool IsHostName(const std::string& host) {
  const std::vector<std::string> labels =
      absl::StrSplit(host.starts_with("*.") ? host.substr(2) : host, '.');
  const auto is_label = [](const std::string& label) {
    return !label.empty() && std::ranges::all_of(label, [](char c) {
      return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_';
    });
  };
  return std::ranges::all_of(labels, is_label);
}

// Returns the alternative names in the syntax of OpenSSL's configuration files.
absl::StatusOr<std::string> AlternativeNamesOf(const CertificateNames& names) {
  std::string text = names.Uri().empty() ? "" : "URI:" + names.Uri();
  for (const std::string& host : names.hosts) {
    const OpenSslPtr<ASN1_OCTET_STRING, ASN1_OCTET_STRING_free> address(
        a2i_IPADDRESS(host.c_str()));
    if (host == "0.0.0.0" || host == "::" || (address == nullptr && !IsHostName(host))) {
      return MakeError(v1::INVALID_REQUEST, "'", Printable(host),
                       "' is not a host name or an IP address at which others can "
                       "reach a server. Give the host to which they connect, without a port");
    }
    absl::StrAppend(&text, text.empty() ? "" : ",", address == nullptr ? "DNS:" : "IP:", host);
  }
  return text;
}

absl::Status SetCommonName(X509* certificate, const std::string& name) {
  if (Printable(name) == name &&
      X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate), NID_commonName, MBSTRING_UTF8,
                                 reinterpret_cast<const unsigned char*>(name.data()),
                                 static_cast<int>(name.size()), -1, 0) == 1) {
    return absl::OkStatus();
  }
  ERR_clear_error();
  return MakeError(v1::INVALID_REQUEST, "'", Printable(name),
                   "' cannot be the name in a certificate. A name has 1 to 64 "
                   "printable characters");
}

const char* ExtendedKeyUsageOf(const CertificateNames& names) {
  if (names.node) return "serverAuth,clientAuth";
  return names.server_of ? "serverAuth" : "clientAuth";
}

void AddExtensions(X509* certificate, X509* issuer, const CertificateNames& names,
                   const std::string& alternatives) {
  X509V3_CTX context = {};
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const auto add = [&](int type, const char* value) {
    const OpenSslPtr<X509_EXTENSION, X509_EXTENSION_free> extension(
        X509V3_EXT_conf_nid(nullptr, &context, type, value));
    CHECK(extension != nullptr && X509_add_ext(certificate, extension.get(), -1) == 1)
        << TakeOpenSslError();
  };
  add(NID_basic_constraints,
      names.authority_of ? "critical,CA:TRUE,pathlen:0" : "critical,CA:FALSE");
  add(NID_key_usage,
      names.authority_of ? "critical,keyCertSign,cRLSign" : "critical,digitalSignature");
  if (!names.authority_of) add(NID_ext_key_usage, ExtendedKeyUsageOf(names));
  add(NID_subject_key_identifier, "hash");
  if (issuer != certificate) add(NID_authority_key_identifier, "keyid");
  if (!alternatives.empty()) add(NID_subject_alt_name, alternatives.c_str());
}

}  // namespace

absl::StatusOr<Certificate> SignCertificate(const CertificateNames& names, const PrivateKey& key,
                                            WallTime not_after, const Certificate* issuer,
                                            const PrivateKey& issuer_key) {
  const Certificate draft(X509_new());
  X509* const x509 = draft.native();
  X509* const signer = issuer == nullptr ? x509 : issuer->native();
  RETURN_IF_ERROR(SetCommonName(x509, names.common_name));
  ASSIGN_OR_RETURN(const std::string alternatives, AlternativeNamesOf(names));
  const OpenSslPtr<BIGNUM, BN_free> serial(BN_new());
  CHECK(BN_rand(serial.get(), 127, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) &&
        BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(x509)) &&
        X509_set_version(x509, X509_VERSION_3) && X509_set_pubkey(x509, key.native()) &&
        X509_set_issuer_name(x509, X509_get_subject_name(signer)) &&
        X509_gmtime_adj(X509_getm_notBefore(x509), -kBackdatingSeconds) &&
        ASN1_TIME_set(X509_getm_notAfter(x509), not_after.unix_millis() / 1000))
      << TakeOpenSslError();
  AddExtensions(x509, signer, names, alternatives);
  if (X509_sign(x509, issuer_key.native(), EVP_sha256()) <= 0) {
    return MakeError(v1::INVALID_REQUEST,
                     "the key of the authority cannot sign: " + TakeOpenSslError());
  }
  return draft;
}

}  // namespace conclave
