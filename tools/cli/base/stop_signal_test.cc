#include "tools/cli/base/stop_signal.h"

#include <gtest/gtest.h>
#include <poll.h>
#include <unistd.h>

#include <csignal>

namespace conclave::tools {
namespace {

TEST(StopSignalTest, NotesTheFirstSignalAndEndsWaiting) {
  int fds[2];
  ASSERT_EQ(pipe(fds), 0);
  {
    const StopSignal stop;
    EXPECT_EQ(stop.received(), 0);
    ASSERT_EQ(write(fds[1], "x", 1), 1);
    EXPECT_TRUE(stop.WaitForInput(fds[0]));
    raise(SIGTERM);
    EXPECT_EQ(stop.received(), SIGTERM);
    EXPECT_FALSE(stop.WaitForInput(fds[0]));
  }
  // A new object has not received a signal.
  const StopSignal stop;
  EXPECT_EQ(stop.received(), 0);
  EXPECT_TRUE(stop.WaitForInput(fds[0]));
  close(fds[0]);
  close(fds[1]);
}

// Signals with the same cause follow each other at once and count as one.
TEST(StopSignalDeathTest, ALaterSignalEndsTheProcess) {
  EXPECT_EXIT(
      {
        const StopSignal stop;
        raise(SIGINT);
        for (;;) {
          raise(SIGTERM);
          // Only the interval between two attempts.
          poll(nullptr, 0, 10);
        }
      },
      testing::ExitedWithCode(128 + SIGTERM), "");
}

TEST(StopSignalTest, SignalsWithTheSameCauseCountAsOne) {
  const StopSignal stop;
  raise(SIGTERM);
  raise(SIGTERM);
  EXPECT_EQ(stop.received(), SIGTERM);
}

TEST(StopSignalDeathTest, AnInterruptedCommandEndsByItsSignal) {
  EXPECT_EXIT(EndBySignalIfInterrupted(ExitCodeForSignal(SIGTERM)),
              testing::KilledBySignal(SIGTERM), "");
  EXPECT_EQ(EndBySignalIfInterrupted(0), 0);
  EXPECT_EQ(EndBySignalIfInterrupted(3), 3);
}

TEST(StopSignalTest, NamesSignals) {
  EXPECT_EQ(SignalName(SIGTERM), "SIGTERM");
  EXPECT_EQ(SignalName(SIGINT), "SIGINT");
}

}  // namespace
}  // namespace conclave::tools
