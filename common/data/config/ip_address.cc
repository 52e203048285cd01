#include "common/data/config/ip_address.h"

#include <arpa/inet.h>
#include <netinet/in.h>

#include "absl/strings/str_replace.h"

namespace conclave {

std::optional<std::string> CanonicalIpAddress(std::string_view text) {
  if (text.find('\0') != std::string_view::npos) return std::nullopt;
  const std::string address(text.substr(0, text.find('%')));
  in6_addr bytes = {};
  char canonical[INET6_ADDRSTRLEN];
  if (inet_pton(AF_INET, address.c_str(), &bytes) == 1) return address;
  if (inet_pton(AF_INET6, address.c_str(), &bytes) != 1) return std::nullopt;
  if (IN6_IS_ADDR_V4MAPPED(&bytes))
    return inet_ntop(AF_INET, &bytes.s6_addr[12], canonical, sizeof canonical);
  return inet_ntop(AF_INET6, &bytes, canonical, sizeof canonical);
}

std::string HostOfPeer(std::string_view peer) {
  if (peer.starts_with("ipv4:") || peer.starts_with("ipv6:")) peer.remove_prefix(5);
  std::string host(peer.substr(0, peer.rfind(':')));
  if (host.find(':') == std::string::npos) return host;
  host = absl::StrReplaceAll(host, {{"[", ""}, {"]", ""}, {"%5B", ""}, {"%5D", ""}});
  return CanonicalIpAddress(host).value_or(host);
}

}  // namespace conclave
