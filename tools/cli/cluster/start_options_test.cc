#include "tools/cli/cluster/start_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include "common/base/fs/posix_file_system.h"
#include "common/testing/loopback_host.h"

namespace conclave::tools {
namespace {

TEST(StartOptionsTest, OnlyGivenOptionsMustMatchTheExistingCluster) {
  std::string base = JoinPath(testing::TempDir(), "options.XXXXXX");
  ASSERT_NE(mkdtemp(base.data()), nullptr);
  setenv("XDG_STATE_HOME", base.c_str(), 1);
  PosixFileSystem fs;
  Random random(1);
  const auto cluster =
      LocalCluster::Create(fs, JoinPath(base, "c"), NewLoopbackHost(), 1, 2, random);
  ASSERT_TRUE(cluster.ok()) << cluster.status();
  const auto refusal = [&](const StartOptions& options) {
    return std::string(CheckOptionsMatch(*cluster, options).message());
  };
  EXPECT_EQ(refusal({}), "");
  EXPECT_EQ(refusal({.brokers = 2, .brokers_given = true}), "");
  EXPECT_THAT(refusal({.brokers_given = true}), testing::HasSubstr("--brokers 2"));
  EXPECT_THAT(refusal({.controllers_given = true}), testing::HasSubstr("--controllers 1"));
  EXPECT_THAT(refusal({.data_dirs = 2, .data_dirs_given = true}),
              testing::HasSubstr("--data-dirs"));
  EXPECT_THAT(refusal({.racks = 2}), testing::HasSubstr("--racks"));
  EXPECT_THAT(refusal({.host_given = true}), testing::HasSubstr("--host"));
  EXPECT_THAT(refusal({.secure = true}), testing::HasSubstr("without --secure"));
}

}  // namespace
}  // namespace conclave::tools
