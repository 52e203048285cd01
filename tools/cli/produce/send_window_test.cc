#include "tools/cli/produce/send_window.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(SendWindowTest, FollowsTheLatencyWithinItsBounds) {
  constexpr size_t kMiB = SendWindow::kLeastBytes;
  SendWindow window(Duration::Seconds(8), 4 * kMiB);
  window.Acknowledged(kMiB, Duration::Milliseconds(10));
  EXPECT_EQ(window.bytes(), 2 * kMiB);
  window.Acknowledged(9 * kMiB, Duration::Milliseconds(10));
  EXPECT_EQ(window.bytes(), 4 * kMiB);
  window.Acknowledged(kMiB, Duration::Seconds(1));
  EXPECT_EQ(window.bytes(), 3 * kMiB);
  window.Acknowledged(9 * kMiB, Duration::Seconds(1));
  EXPECT_EQ(window.bytes(), kMiB);
  window.TimedOut();
  EXPECT_EQ(window.bytes(), 4 * kMiB);
}

}  // namespace

}  // namespace conclave::tools
