#include "common/network/grpc/limits/connection_watcher.h"

#include <poll.h>
#include <sys/socket.h>

#include "common/base/process/file_descriptor.h"
#include "common/network/sockets/listening_sockets.h"
#include "gmock/gmock.h"

namespace conclave {
namespace {

TEST(ConnectionWatcherTest, ClosesAConnectionWhoseBytesAreNotDelivered) {
  const auto listening = Listen({"127.0.0.1", 0});
  ASSERT_TRUE(listening.ok()) << listening.status();
  pollfd listener = {listening->sockets[0].get(), POLLIN, 0};
  sockaddr address;
  socklen_t size = sizeof address;
  ASSERT_EQ(getsockname(listener.fd, &address, &size), 0);
  const FileDescriptor client(socket(AF_INET, SOCK_STREAM, 0));
  ASSERT_EQ(connect(client.get(), &address, size), 0);
  ASSERT_EQ(poll(&listener, 1, 30'000), 1);
  const FileDescriptor server(accept(listener.fd, nullptr, nullptr));

  GrpcLimits limits;
  limits.memory.SetLimit(1 << 20);
  {
    ConnectionWatcher watcher(limits);
    ASSERT_TRUE(watcher.Admit(server.get()));
    char bytes[8192] = {};
    while (send(client.get(), bytes, sizeof bytes, MSG_NOSIGNAL) > 0 &&
           recv(server.get(), bytes, sizeof bytes, MSG_WAITALL) > 0) {
    }
    EXPECT_EQ(limits.memory.closed_connections(), 1u);
  }
  EXPECT_EQ(limits.memory.used_bytes(), 0u);
}

}  // namespace
}  // namespace conclave
