#include "common/security/access/recent_keys.h"

#include <gtest/gtest.h>

namespace conclave::security {
namespace {

MonotonicTime At(int seconds) { return MonotonicTime() + Duration::Seconds(seconds); }

TEST(RecentKeysTest, ForgetsOnlyUnusedKeys) {
  RecentKeys keys(Duration::Seconds(10), /*max_keys_in_period=*/100);
  keys.Add("used", At(0));
  keys.Add("unused", At(0));
  for (const int second : {9, 18, 27, 36}) EXPECT_TRUE(keys.Use("used", At(second)));
  EXPECT_FALSE(keys.Use("unused", At(36)));
}

TEST(RecentKeysTest, AUsedKeySurvivesAFloodOfOtherKeys) {
  RecentKeys keys(Duration::Seconds(10), /*max_keys_in_period=*/3);
  keys.Add("used", At(0));
  for (int i = 0; i < 10; ++i) {
    keys.Add(std::to_string(i), At(1));
    EXPECT_TRUE(keys.Use("used", At(1)));
  }
  EXPECT_FALSE(keys.Use("0", At(1)));
}

}  // namespace
}  // namespace conclave::security
