#include "tools/cluster/log_file.h"

#include <gtest/gtest.h>

#include "common/base/fs/posix_file_system.h"

namespace conclave::tools {
namespace {

TEST(LogFileTest, TheLastMessageIsNotALineOfAStackTrace) {
  PosixFileSystem fs;
  const std::string path = JoinPath(testing::TempDir(), "crashed.log");
  EXPECT_EQ(LastLogMessage(fs, path), "");
  const std::string text = std::string(5000, 'x') + "\nthe cause\n*** stack trace\n    @ main\n";
  ASSERT_TRUE(WriteFileAtomically(fs, path, text).ok());
  EXPECT_EQ(LastLogMessage(fs, path), "the cause");
  EXPECT_LT(EndOfLog(fs, path).size(), text.size());
}

}  // namespace
}  // namespace conclave::tools
