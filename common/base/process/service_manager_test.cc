#include "common/base/process/service_manager.h"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstddef>
#include <cstdlib>
#include <string>

namespace conclave {
namespace {

TEST(ServiceManagerTest, SendsTheStateToAnAbstractSocket) {
  const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);
  sockaddr_un address = {};
  address.sun_family = AF_UNIX;
  socklen_t size = sizeof address.sun_family;
  // With this size, the kernel chooses an abstract address.
  ASSERT_EQ(bind(fd, reinterpret_cast<sockaddr*>(&address), size), 0);
  size = sizeof address;
  ASSERT_EQ(getsockname(fd, reinterpret_cast<sockaddr*>(&address), &size), 0);
  const std::string name(address.sun_path + 1, size - offsetof(sockaddr_un, sun_path) - 1);

  setenv("NOTIFY_SOCKET", ("@" + name).c_str(), 1);
  NotifyServiceManager("READY=1");
  unsetenv("NOTIFY_SOCKET");
  NotifyServiceManager("STOPPING=1");

  char received[64] = {};
  EXPECT_EQ(recv(fd, received, sizeof received - 1, 0), 7);
  EXPECT_STREQ(received, "READY=1");
  EXPECT_EQ(recv(fd, received, sizeof received, 0), -1);
  close(fd);
}

}  // namespace

}  // namespace conclave
