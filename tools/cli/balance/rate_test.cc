#include "tools/cli/balance/rate.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

std::string Converted(std::string text) { return ConvertRate(text).empty() ? text : "refused"; }

TEST(RateTest, AcceptsSizesAndNone) {
  EXPECT_EQ(Converted("50MiB"), "52428800");
  EXPECT_EQ(Converted("2MB/s"), "2000000");
  EXPECT_EQ(Converted("none"), "0");
  EXPECT_EQ(RateText(50 << 20), "50.0 MiB/s");
}

TEST(RateTest, RefusesWhatCouldBeASlip) {
  for (const char* text : {"", "/s", "0", "0MiB", "50", "50B", "50M", "-1MiB", "1.5MiB", "1Gbit",
                           "99999999999TiB", "fast"}) {
    EXPECT_EQ(Converted(text), "refused") << text;
  }
}

}  // namespace
}  // namespace conclave::tools
