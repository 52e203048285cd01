#include "common/network/tls/tls_session.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <string>

#include "common/base/process/file_descriptor.h"
#include "common/network/sockets/connection_counters.h"
#include "common/network/tls/testing/status_matchers.h"
#include "common/network/tls/testing/test_certificates.h"

namespace conclave {
namespace {

// The tests of common/network/tcp and common/network/http use whole sessions.
TEST(TlsSessionTest, WaitsForBytesAndReportsABrokenHandshake) {
  const TestCertificates test;
  int ends[2];
  ASSERT_EQ(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends), 0);
  const FileDescriptor server(ends[0]);
  const FileDescriptor client(ends[1]);
  TlsSession session(server.get(), test.Broker("b"));
  char bytes[16];
  EXPECT_EQ(session.Read(bytes).value(), 0u);
  const uint64_t failures = ProcessConnectionCounters().failed_handshakes;
  const std::string garbage = "\x16\x03\x01\xff\xff" + std::string(100, 'x');
  ASSERT_EQ(write(client.get(), garbage.data(), garbage.size()), std::ssize(garbage));
  EXPECT_THAT(session.Read(bytes).status(), FailsWith("TLS has failed"));
  EXPECT_FALSE(session.proof().is_encrypted);
  EXPECT_EQ(ProcessConnectionCounters().failed_handshakes, failures + 1);
}

}  // namespace

}  // namespace conclave
