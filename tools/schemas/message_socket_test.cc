#include "tools/schemas/message_socket.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>

#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"

namespace conclave::tools::schemas {

namespace {

TEST(MessageSocketTest, KeepsMessagesApartAndReportsTheEnd) {
  int ends[2];
  ASSERT_EQ(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
  MessageSocket receiver{FileDescriptor(ends[0])};
  const MonotonicTime now = SystemClock().Now();
  EXPECT_EQ(ErrorCodeOf(receiver.Receive(now).status()), v1::REQUEST_TIMED_OUT);
  {
    MessageSocket sender{FileDescriptor(ends[1])};
    for (const char* text : {"one", "", "two"}) ASSERT_TRUE(sender.Send(text, now).ok());
  }
  for (const char* text : {"one", "", "two"}) EXPECT_EQ(*receiver.Receive(std::nullopt), text);
  EXPECT_EQ(ErrorCodeOf(receiver.Receive(std::nullopt).status()), v1::NETWORK_EXCEPTION);
}

}  // namespace
}  // namespace conclave::tools::schemas
