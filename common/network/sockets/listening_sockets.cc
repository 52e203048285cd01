#include "common/network/sockets/listening_sockets.h"

#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave {
namespace {

// For port 0: the number of attempts to find a port that is free on all addresses. The kernel
// chooses a port that is free on the first address, but may be in use on another.
constexpr int kAttemptsToPickAPort = 20;

absl::Status CannotListen(const Endpoint& endpoint, const std::string& why) {
  return MakeError(v1::INVALID_CONFIG, "cannot listen on ", ToString(endpoint), ": ", why);
}

void SetPort(sockaddr_storage& address, uint16_t port) {
  const auto network = htons(port);
  if (address.ss_family == AF_INET6) {
    reinterpret_cast<sockaddr_in6&>(address).sin6_port = network;
  } else {
    reinterpret_cast<sockaddr_in&>(address).sin_port = network;
  }
}

uint16_t PortOf(int fd) {
  sockaddr_storage address{};
  socklen_t length = sizeof address;
  if (getsockname(fd, reinterpret_cast<sockaddr*>(&address), &length) != 0) return 0;
  return ntohs(address.ss_family == AF_INET6 ? reinterpret_cast<sockaddr_in6&>(address).sin6_port
                                             : reinterpret_cast<sockaddr_in&>(address).sin_port);
}

// A socket, or the error of the system call. If the machine does not support this kind of address,
// there is neither.
struct Opened {
  FileDescriptor fd{-1};
  int error = 0;
};

Opened Open(const addrinfo& found, uint16_t port) {
  Opened opened{
      FileDescriptor(socket(found.ai_family, found.ai_socktype | SOCK_CLOEXEC | SOCK_NONBLOCK,
                            found.ai_protocol)),
      0};
  const int fd = opened.fd.get();
  if (fd < 0) {
    // The kernel may not support this kind of address, for example if it has no IPv6. The other
    // addresses decide.
    return {FileDescriptor(-1), errno == EAFNOSUPPORT ? 0 : errno};
  }
  const int on = 1;
  const int off = 0;
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (found.ai_family == AF_INET6) setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
  sockaddr_storage address{};
  std::memcpy(&address, found.ai_addr, found.ai_addrlen);
  SetPort(address, port);
  if (bind(fd, reinterpret_cast<const sockaddr*>(&address), found.ai_addrlen) == 0 &&
      listen(fd, SOMAXCONN) == 0) {
    return opened;
  }
  // Skip an IPv6 address that this machine does not have, such as ::1 in some containers.
  const bool lacking = errno == EADDRNOTAVAIL && found.ai_family == AF_INET6;
  return {FileDescriptor(-1), lacking ? 0 : errno};
}

// Returns nullopt if the port is in use on one of the addresses.
absl::StatusOr<std::optional<ListeningSockets>> ListenOnAll(const Endpoint& endpoint,
                                                            const addrinfo* addresses) {
  ListeningSockets listening;
  listening.port = endpoint.port;
  for (const addrinfo* a = addresses; a != nullptr; a = a->ai_next) {
    Opened opened = Open(*a, listening.port);
    if (opened.error == EADDRINUSE) return std::nullopt;
    if (opened.error != 0) return CannotListen(endpoint, std::strerror(opened.error));
    if (opened.fd.get() < 0) continue;
    if (listening.port == 0) listening.port = PortOf(opened.fd.get());
    listening.sockets.push_back(std::move(opened.fd));
  }
  if (listening.sockets.empty()) {
    return CannotListen(endpoint, "this machine does not have the address");
  }
  return listening;
}

}  // namespace

absl::StatusOr<ListeningSockets> Listen(const Endpoint& endpoint) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_PASSIVE;
  addrinfo* found = nullptr;
  const int error = getaddrinfo(endpoint.host.c_str(), nullptr, &hints, &found);
  if (error != 0) return CannotListen(endpoint, gai_strerror(error));
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> addresses(found, freeaddrinfo);
  for (int attempt = 0; attempt < (endpoint.port == 0 ? kAttemptsToPickAPort : 1); ++attempt) {
    ASSIGN_OR_RETURN(auto listening, ListenOnAll(endpoint, addresses.get()));
    if (listening) return *std::move(listening);
  }
  return CannotListen(endpoint,
                      "the port is in use by another process; stop that process (ss -ltnp shows "
                      "it) or choose another port");
}

bool IsBeyondLoopback(const Endpoint& endpoint) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(endpoint.host.c_str(), nullptr, &hints, &found) != 0) return false;
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> addresses(found, freeaddrinfo);
  for (const addrinfo* a = found; a != nullptr; a = a->ai_next) {
    const bool is_loopback =
        a->ai_family == AF_INET6
            ? IN6_IS_ADDR_LOOPBACK(&reinterpret_cast<sockaddr_in6*>(a->ai_addr)->sin6_addr)
            : ntohl(reinterpret_cast<sockaddr_in*>(a->ai_addr)->sin_addr.s_addr) >> 24 == 127;
    if (!is_loopback) return true;
  }
  return false;
}

std::string PeerOf(int connection) {
  sockaddr_storage address = {};
  socklen_t size = sizeof address;
  char host[NI_MAXHOST];
  char port[NI_MAXSERV];
  auto* any = reinterpret_cast<sockaddr*>(&address);
  if (getpeername(connection, any, &size) != 0 ||
      getnameinfo(any, size, host, sizeof host, port, sizeof port,
                  NI_NUMERICHOST | NI_NUMERICSERV) != 0) {
    return "unknown";
  }
  const std::string text = address.ss_family == AF_INET6 ? absl::StrCat("[", host, "]:", port)
                                                         : absl::StrCat(host, ":", port);
  const auto canonical = ParseEndpoint(text);
  return canonical.ok() ? ToString(*canonical) : text;
}

}  // namespace conclave
