#ifndef CONCLAVE_COMMON_NETWORK_HTTP_CLIENT_URL_H_
#define CONCLAVE_COMMON_NETWORK_HTTP_CLIENT_URL_H_

#include <map>
#include <string>

namespace conclave {

// Returns true for an https:// URL without a user and a fragment.
bool IsHttpsUrl(const std::string& url);
// Returns true for an http:// URL without a user and a fragment, whose host is localhost or a
// loopback address.
bool IsLoopbackHttpUrl(const std::string& url);

// Encodes all bytes except the unreserved characters of RFC 3986. The text must have at most 1 MiB.
std::string PercentEncode(const std::string& text);
// Returns the fields as the query of a URL, or the body of a form. It leaves out empty values.
std::string EncodeForm(const std::map<std::string, std::string>& fields);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_HTTP_CLIENT_URL_H_
