#include "common/network/bucket/s3/signature.h"

#include <glog/logging.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <cstddef>
#include <memory>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/time/time.h"

namespace conclave::bucket {
namespace {

constexpr size_t kSha256Bytes = 32;

unsigned char* WritableBytes(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

std::string HexSha256(const std::string& text) {
  std::string digest(kSha256Bytes, 0);
  CHECK_EQ(
      EVP_Digest(text.data(), text.size(), WritableBytes(digest), nullptr, EVP_sha256(), nullptr),
      1);
  return absl::BytesToHexString(digest);
}

std::string HmacSha256(const std::string& key, std::string text) {
  std::string digest(kSha256Bytes, 0);
  CHECK(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), WritableBytes(text),
             text.size(), WritableBytes(digest), nullptr) != nullptr);
  return digest;
}

}  // namespace

std::string UriEncode(std::string_view text, std::string_view kept) {
  std::string encoded;
  for (const char c : text) {
    const bool is_plain = absl::ascii_isalnum(c) || c == '-' || c == '.' || c == '_' || c == '~';
    if (is_plain || kept.find(c) != std::string_view::npos) {
      encoded += c;
    } else {
      encoded += absl::StrFormat("%%%02X", static_cast<unsigned char>(c));
    }
  }
  return encoded;
}

std::string EncodeQuery(const std::map<std::string, std::string>& parameters) {
  std::map<std::string, std::string> encoded;
  for (const auto& [name, value] : parameters) encoded[UriEncode(name)] = UriEncode(value);
  return absl::StrJoin(encoded, "&", absl::PairFormatter("="));
}

void SignRequest(S3Request& request, const Credentials& credentials, const std::string& region,
                 WallTime now) {
  const std::string time = absl::FormatTime(
      "%Y%m%dT%H%M%SZ", absl::FromUnixMillis(now.unix_millis()), absl::UTCTimeZone());
  request.headers["x-amz-date"] = time;
  if (!credentials.session_token.empty())
    request.headers["x-amz-security-token"] = credentials.session_token;

  std::string canonical =
      absl::StrCat(request.method, "\n", request.path, "\n", request.query, "\n");
  std::string names;
  for (const auto& [name, value] : request.headers) {
    absl::StrAppend(&canonical, name, ":", value, "\n");
    absl::StrAppend(&names, names.empty() ? "" : ";", name);
  }
  absl::StrAppend(&canonical, "\n", names, "\n", request.headers.at("x-amz-content-sha256"));

  const std::vector<std::string> scope = {time.substr(0, 8), region, "s3", "aws4_request"};
  std::string key = "AWS4" + credentials.secret_access_key;
  for (const std::string& part : scope) key = HmacSha256(key, part);
  const std::string signed_text = absl::StrCat(
      "AWS4-HMAC-SHA256\n", time, "\n", absl::StrJoin(scope, "/"), "\n", HexSha256(canonical));
  request.headers["authorization"] =
      absl::StrCat("AWS4-HMAC-SHA256 Credential=", credentials.access_key_id, "/",
                   absl::StrJoin(scope, "/"), ",SignedHeaders=", names,
                   ",Signature=", absl::BytesToHexString(HmacSha256(key, signed_text)));
}

std::optional<std::string> ContentMd5(const Buffer& body) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(),
                                                                        &EVP_MD_CTX_free);
  bool is_ok = context != nullptr && EVP_DigestInit_ex(context.get(), EVP_md5(), nullptr) == 1;
  for (const Slice& slice : body.slices())
    is_ok = is_ok && EVP_DigestUpdate(context.get(), slice.data(), slice.size()) == 1;
  std::string digest(16, 0);
  if (!is_ok || EVP_DigestFinal_ex(context.get(), WritableBytes(digest), nullptr) != 1)
    return std::nullopt;
  return absl::Base64Escape(digest);
}

}  // namespace conclave::bucket
