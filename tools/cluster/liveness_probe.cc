#include "tools/cluster/liveness_probe.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "common/base/process/file_descriptor.h"

namespace conclave::tools {

std::string FirstBytesOfAnswer(const Endpoint& address, std::string_view request, size_t bytes,
                               Duration timeout) {
  addrinfo wanted{};
  wanted.ai_family = AF_INET;
  addrinfo* found = nullptr;
  if (getaddrinfo(address.host.c_str(), nullptr, &wanted, &found) != 0) return "";
  sockaddr_in peer = *reinterpret_cast<const sockaddr_in*>(found->ai_addr);
  freeaddrinfo(found);
  peer.sin_port = htons(address.port);
  const FileDescriptor connection(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int fd = connection.get();
  const timeval limit{timeout.milliseconds() / 1000, timeout.milliseconds() % 1000 * 1000};
  for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO}) {
    if (setsockopt(fd, SOL_SOCKET, option, &limit, sizeof limit) != 0) return "";
  }
  if (connect(fd, reinterpret_cast<const sockaddr*>(&peer), sizeof peer) != 0) return "";

  if (send(fd, request.data(), request.size(), MSG_NOSIGNAL) != std::ssize(request)) return "";
  std::string answer(bytes, '\0');
  return recv(fd, answer.data(), bytes, MSG_WAITALL) == std::ssize(answer) ? answer : "";
}

bool AnswersLivez(const Endpoint& address, Duration timeout) {
  const std::string request = absl::StrCat("GET /livez HTTP/1.1\r\nHost: ", ToString(address),
                                           "\r\nConnection: close\r\n\r\n");
  constexpr std::string_view kSuccess = "HTTP/1.1 200";
  return FirstBytesOfAnswer(address, request, kSuccess.size(), timeout) == kSuccess;
}

}  // namespace conclave::tools
