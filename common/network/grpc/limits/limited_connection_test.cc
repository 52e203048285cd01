#include "common/network/grpc/limits/limited_connection.h"

#include <sys/socket.h>

#include "common/base/budget/connection_memory_limiter.h"
#include "common/base/process/file_descriptor.h"
#include "gmock/gmock.h"

namespace conclave {
namespace {

TEST(LimitedConnectionTest, IsClosedAtTheLimitForMemoryAndReturnsItsSlot) {
  int ends[2];
  ASSERT_EQ(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends), 0);
  const FileDescriptor server(ends[0]), client(ends[1]);
  GrpcLimits limits;
  limits.memory.SetLimit(100);
  auto connection =
      LimitedConnection::Admit(limits, "ipv4:10.0.0.1:7", SocketReference(server.get()));
  EXPECT_EQ(limits.slots.used(), 1u);
  char byte;
  EXPECT_EQ(recv(client.get(), &byte, 1, 0), -1);
  ConnectionMemoryLimiter::Charge(limits.memory, connection->peer()).Set(101);
  EXPECT_EQ(recv(client.get(), &byte, 1, 0), 0);
  connection.reset();
  EXPECT_EQ(limits.slots.used(), 0u);
}

}  // namespace
}  // namespace conclave
