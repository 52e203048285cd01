#include "tools/console/server/request_threads.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>

namespace conclave::tools::console {

namespace {

TEST(RequestThreadsTest, LimitsEachClientAndAllTogether) {
  RequestThreads threads(3, 2);
  std::promise<void> release;
  std::atomic<int> ended = 0;
  const auto task = [&, released = release.get_future().share()] {
    released.wait();
    ++ended;
  };
  EXPECT_TRUE(threads.Start("a", task));
  EXPECT_TRUE(threads.Start("a", task));
  EXPECT_FALSE(threads.Start("a", task));
  EXPECT_TRUE(threads.Start("b", task));
  EXPECT_FALSE(threads.Start("c", task));
  release.set_value();
  while (!threads.Start("a", task)) std::this_thread::yield();
  threads.Stop();
  EXPECT_EQ(ended, 4);
  EXPECT_FALSE(threads.Start("a", task));
}

}  // namespace

}  // namespace conclave::tools::console
