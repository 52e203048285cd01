#include "tools/cli/security/password_input.h"

#include <gtest/gtest.h>
#include <unistd.h>

namespace conclave::tools {
namespace {

absl::StatusOr<std::string> ReadFromPipe(const std::string& input) {
  int ends[2];
  EXPECT_EQ(pipe(ends), 0);
  EXPECT_EQ(write(ends[1], input.data(), input.size()), static_cast<ssize_t>(input.size()));
  close(ends[1]);
  auto password = AskForPassword(ends[0]);
  close(ends[0]);
  return password;
}

TEST(PasswordInputTest, ReadsTheFirstLineOfAPipe) {
  EXPECT_EQ(*ReadFromPipe(" a b\r\nc\n"), " a b");
  EXPECT_EQ(*ReadFromPipe("a"), "a");
  EXPECT_FALSE(ReadFromPipe("").ok());
  EXPECT_FALSE(ReadFromPipe(std::string(2000, 'a')).ok());
}

}  // namespace

}  // namespace conclave::tools
