#include "tools/cluster/liveness_probe.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "common/base/process/file_descriptor.h"

namespace conclave::tools {

bool AnswersLivez(const Endpoint& address, Duration timeout) {
  sockaddr_in peer{};
  peer.sin_family = AF_INET;
  peer.sin_port = htons(address.port);
  if (inet_pton(AF_INET, address.host.c_str(), &peer.sin_addr) != 1) return false;
  const FileDescriptor connection(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int fd = connection.get();
  const timeval limit{timeout.milliseconds() / 1000, timeout.milliseconds() % 1000 * 1000};
  for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO}) {
    if (setsockopt(fd, SOL_SOCKET, option, &limit, sizeof limit) != 0) return false;
  }
  if (connect(fd, reinterpret_cast<const sockaddr*>(&peer), sizeof peer) != 0) return false;
  const std::string request = absl::StrCat("GET /livez HTTP/1.1\r\nHost: ", ToString(address),
                                           "\r\nConnection: close\r\n\r\n");
  if (send(fd, request.data(), request.size(), MSG_NOSIGNAL) != std::ssize(request)) return false;
  constexpr std::string_view kSuccess = "HTTP/1.1 200";
  std::string answer(kSuccess.size(), '\0');
  return recv(fd, answer.data(), answer.size(), MSG_WAITALL) > 0 && answer == kSuccess;
}

}  // namespace conclave::tools
