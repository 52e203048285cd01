#include "common/network/tls/certificate.h"

#include <arpa/inet.h>
#include <glog/logging.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/sha.h>
#include <openssl/x509v3.h>

#include <ctime>

#include "absl/strings/escaping.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/tls/openssl_support.h"
#include "common/network/tls/pem_file.h"

namespace conclave {
namespace {

std::string BytesOf(const ASN1_STRING* text) {
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
          static_cast<size_t>(ASN1_STRING_length(text))};
}

std::string CommonNameOf(const X509_NAME* subject) {
  const int index = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (index < 0 || X509_NAME_get_index_by_NID(subject, NID_commonName, index) >= 0) return "";
  unsigned char* bytes = nullptr;
  const int size =
      ASN1_STRING_to_UTF8(&bytes, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, index)));
  if (size < 0) return "";
  const std::string name(reinterpret_cast<char*>(bytes), static_cast<size_t>(size));
  OPENSSL_free(bytes);
  return Printable(name) == name ? name : "";
}

void AddAlternativeName(const GENERAL_NAME& name, CertificateNames& names) {
  if (name.type == GEN_URI) names.AddUri(BytesOf(name.d.uniformResourceIdentifier));
  if (name.type == GEN_DNS) names.hosts.push_back(Printable(BytesOf(name.d.dNSName)));
  if (name.type != GEN_IPADD) return;
  const std::string address = BytesOf(name.d.iPAddress);
  if (address.size() != 4 && address.size() != 16) return;
  char text[INET6_ADDRSTRLEN];
  names.hosts.emplace_back(
      inet_ntop(address.size() == 4 ? AF_INET : AF_INET6, address.data(), text, sizeof text));
}

std::string TextOfName(const X509_NAME* name) {
  const OpenSslPtr<BIO, BIO_free> output(BIO_new(BIO_s_mem()));
  X509_NAME_print_ex(output.get(), name, 0, XN_FLAG_RFC2253);
  return ContentsOf(output.get());
}

WallTime WallTimeOf(const ASN1_TIME* time) {
  std::tm parts = {};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return {};
  return WallTime::FromUnixMillis(int64_t{timegm(&parts)} * 1000);
}

}  // namespace

absl::StatusOr<std::vector<Certificate>> Certificate::ParseAll(std::string_view pem,
                                                               const std::string& path) {
  const OpenSslPtr<BIO, BIO_free> input(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  std::vector<Certificate> certificates;
  ERR_clear_error();
  while (X509* const next = PEM_read_bio_X509(input.get(), nullptr, nullptr, nullptr)) {
    certificates.emplace_back(next);
  }
  const bool is_complete =
      pem.empty() || ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  ERR_clear_error();
  if (is_complete && !certificates.empty()) return certificates;
  return MakeError(v1::INVALID_CONFIG,
                   path + (is_complete ? " does not contain a certificate in PEM format"
                                       : " contains a damaged or incomplete certificate"));
}

absl::StatusOr<std::vector<Certificate>> Certificate::ReadAll(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string pem, ReadPemFile(path));
  return ParseAll(pem, path);
}

Certificate::Certificate(X509* certificate) : certificate_(certificate, X509_free) {}

CertificateNames Certificate::names() const {
  CertificateNames names{.common_name = CommonNameOf(X509_get_subject_name(native()))};
  const OpenSslPtr<GENERAL_NAMES, GENERAL_NAMES_free> alternatives(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(native(), NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; i < sk_GENERAL_NAME_num(alternatives.get()); ++i) {
    AddAlternativeName(*sk_GENERAL_NAME_value(alternatives.get(), i), names);
  }
  ERR_clear_error();
  return names;
}

std::string Certificate::subject() const { return TextOfName(X509_get_subject_name(native())); }
std::string Certificate::issuer() const { return TextOfName(X509_get_issuer_name(native())); }
WallTime Certificate::not_before() const { return WallTimeOf(X509_get0_notBefore(native())); }
WallTime Certificate::not_after() const { return WallTimeOf(X509_get0_notAfter(native())); }
bool Certificate::is_authority() const { return X509_check_ca(native()) != 0; }

absl::Status Certificate::CheckDates(const std::string& path) const {
  const WallTime now = CertificateClockNow();
  if (now >= not_after()) {
    return MakeError(
        v1::INVALID_CONFIG, "the certificate in ", path, " expired at ",
        CertificateTimeText(not_after()),
        is_authority() ? "; replace the authority" : "; renew it with 'conclave cert renew'");
  }
  if (now >= not_before()) return absl::OkStatus();
  return MakeError(v1::INVALID_CONFIG, "the certificate in ", path, " is not valid before ",
                   CertificateTimeText(not_before()), "; check the clock of this machine");
}

std::string Certificate::Id() const {
  // The encoding changes the object, which other threads may be reading.
  const OpenSslPtr<X509, X509_free> copy(X509_dup(native()));
  unsigned char* bytes = nullptr;
  const int size = copy == nullptr ? 0 : i2d_re_X509_tbs(copy.get(), &bytes);
  if (size <= 0) {
    ERR_clear_error();
    return "";
  }
  std::string hash(SHA256_DIGEST_LENGTH, '\0');
  SHA256(bytes, static_cast<size_t>(size), reinterpret_cast<unsigned char*>(hash.data()));
  OPENSSL_free(bytes);
  // No fingerprint has this length, so an operator cannot revoke one by mistake.
  return absl::BytesToHexString(hash).substr(0, 48);
}

bool Certificate::Covers(const std::string& host) const {
  const int by_address = X509_check_ip_asc(native(), host.c_str(), 0);
  // OpenSSL returns -2 if the host is not an IP address.
  if (by_address != -2) return by_address == 1;
  return X509_check_host(native(), host.data(), host.size(),
                         X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS,
                         nullptr) == 1;
}

bool Certificate::BelongsTo(const PrivateKey& key) const {
  const bool matches = X509_check_private_key(native(), key.native()) == 1;
  ERR_clear_error();
  return matches;
}

bool Certificate::IsSignedBy(const Certificate& authority) const {
  const bool is_signed = X509_verify(native(), X509_get0_pubkey(authority.native())) == 1;
  ERR_clear_error();
  return is_signed;
}

std::string Certificate::ToPem() const {
  const OpenSslPtr<BIO, BIO_free> output(BIO_new(BIO_s_mem()));
  CHECK(PEM_write_bio_X509(output.get(), native()));
  return ContentsOf(output.get());
}

bool Certificate::operator==(const Certificate& other) const {
  return X509_cmp(native(), other.native()) == 0;
}

std::string ToPem(const std::vector<Certificate>& certificates) {
  std::string pem;
  for (const Certificate& certificate : certificates) pem += certificate.ToPem();
  return pem;
}

WallTime CertificateClockNow() {
  return WallTime::FromUnixMillis(int64_t{std::time(nullptr)} * 1000);
}

std::string CertificateTimeText(WallTime time) {
  const std::time_t seconds = time.unix_millis() / 1000;
  std::tm parts = {};
  char text[64];
  return {text, std::strftime(text, sizeof text, "%F %T UTC", gmtime_r(&seconds, &parts))};
}

}  // namespace conclave
