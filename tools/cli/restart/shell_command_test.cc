#include "tools/cli/restart/shell_command.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

constexpr Duration kAmpleTime = Duration::Seconds(30);

TEST(ShellCommandTest, VariablesAreDataAndReplaceInheritedOnes) {
  EXPECT_TRUE(
      RunShellCommand(R"(test "$PATH" = '; exit 3')", {{"PATH", "; exit 3"}}, kAmpleTime).ok());
}

TEST(ShellCommandTest, ReportsHowTheCommandHasFailed) {
  EXPECT_EQ(RunShellCommand("exit 7", {}, kAmpleTime).message(),
            "your command has failed with the exit code 7");
  EXPECT_EQ(RunShellCommand("kill -9 $$", {}, kAmpleTime).message(),
            "your command was ended by signal 9");
  EXPECT_EQ(ErrorCodeOf(RunShellCommand("kill -STOP $$", {}, Duration::Milliseconds(1))),
            v1::REQUEST_TIMED_OUT);
}

}  // namespace
}  // namespace conclave::tools
