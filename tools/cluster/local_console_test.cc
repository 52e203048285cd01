#include "tools/cluster/local_console.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <filesystem>

#include "client/config/client_config.h"
#include "common/base/error/error.h"
#include "common/base/fs/posix_file_system.h"
#include "common/network/sockets/listening_sockets.h"
#include "common/testing/loopback_host.h"

namespace conclave::tools {
namespace {

using testing::HasSubstr;

// Scripts take the place of the program. tests/integration/local_console_test.py runs the real one.
class LocalConsoleTest : public testing::Test {
 protected:
  LocalConsoleTest() {
    std::string base = JoinPath(testing::TempDir(), "console.XXXXXX");
    base_ = mkdtemp(base.data());
    console_ = LocalConsole(Path("a"), {.listener = listener_});
    EXPECT_TRUE(console_.WriteFiles(fs_, "b1:1,b2:2", "").ok());
  }
  ~LocalConsoleTest() override { EXPECT_TRUE(console_.Stop().ok()); }

  std::string Path(const std::string& name) const { return JoinPath(base_, name); }

  absl::Status Launch(const std::string& script) {
    EXPECT_TRUE(WriteFileAtomically(fs_, Path("program"), "#!/bin/sh\n" + script + "\n").ok());
    EXPECT_EQ(chmod(Path("program").c_str(), 0700), 0);
    return console_.Launch(Path("program"));
  }

  PosixFileSystem fs_;
  std::string base_;
  const Endpoint listener_{NewLoopbackHost(), LocalConsole::kUsualPort};
  LocalConsole console_;
};

TEST_F(LocalConsoleTest, UsesTlsOnlyWithAnAuthority) {
  auto config = client::LoadClientConfig(Path("a/console/client.toml"));
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->bootstrap, (std::vector<std::string>{"b1:1", "b2:2"}));
  EXPECT_FALSE(config->UsesTls());
  ASSERT_TRUE(WriteFileAtomically(fs_, Path("authority"), "PEM").ok());
  ASSERT_TRUE(console_.WriteFiles(fs_, "b1:1", Path("authority")).ok());
  config = client::LoadClientConfig(Path("a/console/client.toml"));
  EXPECT_EQ(ReadWholeFile(fs_, config->ca_file, 100).value(), "PEM");
}

TEST_F(LocalConsoleTest, ReportsWhyTheProcessEnded) {
  ASSERT_TRUE(Launch("echo \"refused: $*\"").ok());
  const absl::Status status = console_.WaitUntilServing(fs_, Duration::Seconds(60));
  EXPECT_EQ(ErrorCodeOf(status), v1::NOT_READY);
  EXPECT_THAT(std::string(status.message()),
              HasSubstr("refused: --client-config console/client.toml console --listen " +
                        ToString(listener_)));
}

TEST_F(LocalConsoleTest, DoesNotStartOnAPortThatIsInUse) {
  const auto taken = Listen(listener_);
  ASSERT_TRUE(taken.ok()) << taken.status();
  EXPECT_THAT(std::string(Launch("exec sleep 1000").message()), HasSubstr("Free the port"));
  EXPECT_FALSE(console_.IsRunning());
}

TEST_F(LocalConsoleTest, StopsAPausedProcessThatNeverAnswered) {
  ASSERT_TRUE(Launch("exec sleep 1000").ok());
  ASSERT_TRUE(SendSignal(console_.stored().process, SIGSTOP).ok());
  EXPECT_EQ(ErrorCodeOf(console_.WaitUntilServing(fs_, Duration())), v1::REQUEST_TIMED_OUT);
  EXPECT_TRUE(console_.Stop().ok());
  EXPECT_FALSE(console_.IsRunning());
}

TEST_F(LocalConsoleTest, TheProcessFollowsAMovedDirectoryButNotACopy) {
  ASSERT_TRUE(Launch("exec sleep 1000").ok());
  std::filesystem::copy(Path("a"), Path("copy"), std::filesystem::copy_options::recursive);
  EXPECT_FALSE(LocalConsole(Path("copy"), console_.stored()).IsRunning());
  std::filesystem::rename(Path("a"), Path("moved"));
  EXPECT_TRUE(LocalConsole(Path("moved"), console_.stored()).IsRunning());
}

}  // namespace
}  // namespace conclave::tools
