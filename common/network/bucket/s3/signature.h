#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_S3_SIGNATURE_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_S3_SIGNATURE_H_

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/buffer/buffer.h"
#include "common/base/types/time.h"
#include "common/network/bucket/s3/credentials.h"

namespace conclave::bucket {

// Escapes all characters except letters, digits, "-._~" and those in `kept` (RFC 3986).
std::string UriEncode(std::string_view text, std::string_view kept = "");
// Returns the parameters of a query or a form as "name=value&...", escaped and sorted.
std::string EncodeQuery(const std::map<std::string, std::string>& parameters);

// The parts of a request that its signature covers.
struct S3Request {
  std::string method;
  // The path and the query are already escaped.
  std::string path;
  std::string query = {};
  // The names are in lower case. `host` and `x-amz-content-sha256` must be among them.
  std::map<std::string, std::string> headers = {};
};

// Adds the headers x-amz-date and authorization, and the session token if there is one. It follows
// "Authenticating Requests: Using the Authorization Header" in the API reference of Amazon S3
// (Signature Version 4). Thread-safe.
void SignRequest(S3Request& request, const Credentials& credentials, const std::string& region,
                 WallTime now);

// Returns the value of the header Content-MD5 (RFC 1864), with which the store checks a body.
// Returns nullopt if OpenSSL does not offer MD5. Needs about 2 ms for each megabyte.
std::optional<std::string> ContentMd5(const Buffer& body);

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_S3_SIGNATURE_H_
