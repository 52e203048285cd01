#include "common/base/process/open_descriptors.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <vector>

namespace conclave {
namespace {

TEST(OpenDescriptorsTest, FindsADescriptorBehindAGapUntilItIsClosed) {
  const std::vector<int> before = OpenDescriptors().value();
  EXPECT_THAT(before, testing::Contains(STDERR_FILENO));
  const int high = fcntl(STDERR_FILENO, F_DUPFD, before.back() + 500);
  ASSERT_NE(high, -1);
  std::vector<int> expected = before;
  expected.push_back(high);
  EXPECT_EQ(OpenDescriptors(), expected);
  close(high);
  EXPECT_EQ(OpenDescriptors(), before);
}

}  // namespace
}  // namespace conclave
