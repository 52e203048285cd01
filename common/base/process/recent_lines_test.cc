#include "common/base/process/recent_lines.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave {
namespace {

TEST(RecentLinesTest, KeepsTheLastWholeLines) {
  RecentLines lines(9);
  for (const char* line : {"one\n", "two\n", "six\n"}) lines.Add(line);
  EXPECT_EQ(lines.Text(), "two\nsix\n");
}

}  // namespace
}  // namespace conclave
