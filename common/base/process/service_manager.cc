#include "common/base/process/service_manager.h"

#include <glog/logging.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstddef>
#include <cstdlib>

namespace conclave {

void NotifyServiceManager(std::string_view state) {
  const char* const variable = std::getenv("NOTIFY_SOCKET");
  const std::string_view path = variable == nullptr ? "" : variable;
  if (path.empty()) return;
  sockaddr_un address = {};
  address.sun_family = AF_UNIX;
  const size_t length = path.copy(address.sun_path, sizeof address.sun_path);
  // "@" stands for the zero byte with which an abstract address begins.
  if (path.front() == '@') address.sun_path[0] = '\0';
  const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + length);
  if (fd < 0 || sendto(fd, state.data(), state.size(), MSG_NOSIGNAL,
                       reinterpret_cast<const sockaddr*>(&address), size) < 0) {
    PLOG(WARNING) << "cannot notify the service manager at " << path;
  }
  if (fd >= 0) close(fd);
}

}  // namespace conclave
