#include "broker/group/name_pattern.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/error/error.h"

namespace conclave::group {
namespace {

TEST(NamePatternTest, AcceptsOrdinaryPatterns) {
  std::string list = "orders-1";
  for (int i = 0; i < 200; ++i) list += "|" + std::to_string(i) + "\\.shop\\.payments";
  for (const char* text : {"orders-.*", "(?i)ORDERS-\\d+", "\\pL+-[0-9]{1,249}", list.c_str()}) {
    const auto pattern = NamePattern::Parse(text);
    ASSERT_EQ(pattern.status(), absl::OkStatus());
    EXPECT_TRUE(pattern->Matches("orders-1")) << text;
    EXPECT_FALSE(pattern->Matches("old-orders-1")) << text;
  }
}

TEST(NamePatternTest, RefusesInvalidAndCostlyPatterns) {
  std::string classes;
  std::string ranges;
  for (int i = 0; i < 20; ++i) {
    classes += "\\PL";
    ranges += "a-\\x{10FFFF}";
  }
  for (const std::string& text :
       {"(?i)[" + classes + "]", "(?i)[" + ranges + "]", std::string("(.?){1000}"),
        std::string(6000, 'a'), std::string("("), std::string("\xff")})
    EXPECT_EQ(ErrorCodeOf(NamePattern::Parse(text).status()), v1::INVALID_REGULAR_EXPRESSION)
        << text;
}

TEST(NamePatternTest, AStoredPatternMayExceedTheLimits) {
  EXPECT_TRUE(NamePattern(std::string(32'000, 'a') + "|orders").Matches("orders"));
}

}  // namespace
}  // namespace conclave::group
