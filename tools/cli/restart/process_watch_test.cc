#include "tools/cli/restart/process_watch.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

// tests/integration/rolling_restart_test.py watches real processes.
TEST(ProcessWatchTest, AnAddressWithoutANodeDoesNotAnswer) {
  // No server can listen on port 0.
  ProcessWatch watch({}, "127.0.0.1:0", "controller 1");
  EXPECT_FALSE(watch.WaitForAnswer(Duration::Seconds(30)).ok());
  EXPECT_TRUE(watch.HasEnded());
}

}  // namespace
}  // namespace conclave::tools
