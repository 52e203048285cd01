#include "common/data/config/endpoint.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave {
namespace {

constexpr size_t kMaxHostLength = 253;
constexpr char kUsualForm[] = "write host:port, as in localhost:7400";

absl::Status Refused(std::string_view text, const std::string& why, const std::string& advice) {
  const std::string shown = absl::CHexEscape(std::string(text.substr(0, 80)));
  return MakeError(v1::INVALID_CONFIG, "'", shown, "' is not a valid endpoint: ", why, "; ",
                   advice);
}

bool IsHostCharacter(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '.' || c == '-' || c == '_';
}

std::string AddressText(int family, const void* address) {
  char text[INET6_ADDRSTRLEN];
  return inet_ntop(family, address, text, sizeof text);
}

// Returns the canonical text of an IPv6 address. For an IPv4-mapped address, that is the IPv4
// address. Returns nullopt if `host` is not an IPv6 address.
std::optional<std::string> CanonicalIpv6(std::string_view host) {
  in6_addr address;
  if (host.find('\0') != std::string_view::npos) return std::nullopt;
  if (inet_pton(AF_INET6, std::string(host).c_str(), &address) != 1) return std::nullopt;
  if (IN6_IS_ADDR_V4MAPPED(&address)) return AddressText(AF_INET, &address.s6_addr[12]);
  return AddressText(AF_INET6, &address);
}

// Returns the canonical text of a host that is not in brackets. inet_aton() reads the short and
// octal forms of IPv4 ("0", "127.1") exactly as getaddrinfo() does when a socket is opened.
std::string CanonicalHost(std::string_view host) {
  const std::string text(host);
  in_addr address;
  if (inet_aton(text.c_str(), &address) != 0) return AddressText(AF_INET, &address);
  return absl::AsciiStrToLower(text);
}

// The error for an IPv6 address without brackets. It suggests the text that the user probably
// meant.
absl::Status BracketsMissing(const std::string& text, const std::string& host,
                             const std::string& port) {
  const std::string advice = CanonicalIpv6(host) && !port.empty()
                                 ? absl::StrCat("write [", host, "]:", port)
                                 : absl::StrCat("write [", text, "]:PORT");
  return Refused(text, "an IPv6 address needs brackets", advice);
}

absl::StatusOr<std::string> ParseHost(std::string_view text, std::string_view host,
                                      std::string_view port) {
  if (host.empty()) return Refused(text, "the host is missing", kUsualForm);
  if (host.front() == '[' && host.back() == ']') {
    auto address = CanonicalIpv6(host.substr(1, host.size() - 2));
    if (address) return *std::move(address);
    return Refused(text, "there is no IPv6 address in the brackets",
                   "write [address]:port, as in [::1]:7400");
  }
  if (CanonicalIpv6(host) || CanonicalIpv6(text)) {
    return BracketsMissing(std::string(text), std::string(host), std::string(port));
  }
  if (!std::all_of(host.begin(), host.end(), IsHostCharacter)) {
    return Refused(text, "the host has a character that is not allowed in a host name", kUsualForm);
  }
  if (host.size() > kMaxHostLength) {
    return Refused(text, "the host is longer than 253 characters", kUsualForm);
  }
  return CanonicalHost(host);
}

std::string_view Trimmed(std::string_view text) {
  while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
  return text;
}

}  // namespace

std::string ToString(const Endpoint& endpoint) {
  const bool is_v6 = endpoint.host.find(':') != std::string::npos;
  return is_v6 ? absl::StrCat("[", endpoint.host, "]:", endpoint.port)
               : absl::StrCat(endpoint.host, ":", endpoint.port);
}

absl::StatusOr<Endpoint> ParseEndpoint(std::string_view text) {
  if (text.find("://") != std::string_view::npos) {
    return Refused(text, "it starts with a scheme", "write only host:port");
  }
  const size_t colon = text.rfind(':');
  if (colon == std::string_view::npos || text.back() == ']') {
    return Refused(text, "the port is missing", kUsualForm);
  }
  const std::string_view port = text.substr(colon + 1);
  ASSIGN_OR_RETURN(auto host, ParseHost(text, text.substr(0, colon), port));
  Endpoint endpoint{std::move(host), 0};
  const auto [end, error] = std::from_chars(port.data(), port.data() + port.size(), endpoint.port);
  if (error != std::errc() || end != port.data() + port.size()) {
    return Refused(text, "the port is not a number from 0 to 65535", kUsualForm);
  }
  return endpoint;
}

absl::StatusOr<std::vector<Endpoint>> ParseEndpointList(std::string_view text) {
  std::vector<Endpoint> endpoints;
  while (true) {
    const size_t comma = text.find(',');
    ASSIGN_OR_RETURN(auto endpoint, ParseEndpoint(Trimmed(text.substr(0, comma))));
    endpoints.push_back(std::move(endpoint));
    if (comma == std::string_view::npos) return endpoints;
    text.remove_prefix(comma + 1);
  }
}

bool IsWildcard(const Endpoint& endpoint) {
  return endpoint.host == "0.0.0.0" || endpoint.host == "::";
}

}  // namespace conclave
