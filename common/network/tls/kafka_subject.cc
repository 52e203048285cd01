#include "common/network/tls/kafka_subject.h"

#include <openssl/x509.h>

#include <algorithm>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "common/base/bytes/utf8.h"

namespace conclave {
namespace {

// Copies and frees the result of an OpenSSL function. A negative size means that it has failed.
std::string TakeOpenSslBytes(unsigned char* bytes, int size) {
  const std::string text =
      size <= 0 ? "" : std::string(reinterpret_cast<char*>(bytes), static_cast<size_t>(size));
  OPENSSL_free(bytes);
  return text;
}

std::string EscapedAttributeValue(const std::string& value) {
  constexpr std::string_view kSpecial = ",=+<>#;\"\\";
  const size_t first = value.find_first_not_of(' ');
  const size_t last = value.find_last_not_of(' ');
  std::string text;
  for (size_t i = 0; i < value.size(); ++i) {
    if (i < first || i > last || kSpecial.find(value[i]) != std::string_view::npos) text += '\\';
    text += value[i];
  }
  return text;
}

std::string TextOfAttribute(const X509_NAME_ENTRY* entry) {
  constexpr int kNamedTypes[] = {
      NID_commonName,       NID_localityName,           NID_stateOrProvinceName,
      NID_organizationName, NID_organizationalUnitName, NID_countryName,
      NID_streetAddress,    NID_domainComponent,        NID_userId};
  const ASN1_OBJECT* type = X509_NAME_ENTRY_get_object(entry);
  const ASN1_STRING* value = X509_NAME_ENTRY_get_data(entry);
  if (const int id = OBJ_obj2nid(type); std::ranges::count(kNamedTypes, id) > 0) {
    unsigned char* utf8 = nullptr;
    const int size = ASN1_STRING_to_UTF8(&utf8, value);
    const std::string text = TakeOpenSslBytes(utf8, size);
    if (size >= 0 && IsValidUtf8(text))
      return absl::AsciiStrToUpper(OBJ_nid2sn(id)) + "=" + EscapedAttributeValue(text);
  }
  char number[256] = {};
  OBJ_obj2txt(number, sizeof number, type, /*no_name=*/1);
  unsigned char* der = nullptr;
  const int size = i2d_ASN1_PRINTABLE(value, &der);
  return std::string(number) + "=#" + absl::BytesToHexString(TakeOpenSslBytes(der, size));
}

}  // namespace

// The relative names appear in reverse order, but the attributes within each keep theirs.
std::string KafkaSubjectOf(const Certificate& certificate) {
  const X509_NAME* name = X509_get_subject_name(certificate.native());
  std::string subject;
  std::string relative;
  for (int i = X509_NAME_entry_count(name) - 1; i >= 0; --i) {
    const X509_NAME_ENTRY* entry = X509_NAME_get_entry(name, i);
    relative = TextOfAttribute(entry) + (relative.empty() ? "" : "+") + relative;
    if (i > 0 &&
        X509_NAME_ENTRY_set(X509_NAME_get_entry(name, i - 1)) == X509_NAME_ENTRY_set(entry))
      continue;
    subject += (subject.empty() ? "" : ",") + relative;
    relative.clear();
  }
  return subject;
}

}  // namespace conclave
