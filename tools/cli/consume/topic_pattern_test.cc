#include "tools/cli/consume/topic_pattern.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

TEST(TopicPatternTest, MatchesTheWholeName) {
  const auto pattern = TopicPattern::Parse("orders-\\d+|logs");
  ASSERT_TRUE(pattern.ok()) << pattern.status();
  EXPECT_TRUE(pattern->Matches("orders-12"));
  EXPECT_TRUE(pattern->Matches("logs"));
  EXPECT_FALSE(pattern->Matches("orders-"));
  EXPECT_FALSE(pattern->Matches("my-orders-12"));
  EXPECT_FALSE(pattern->Matches("logs2"));
}

TEST(TopicPatternTest, InternalTopicsNeverMatch) {
  EXPECT_FALSE(TopicPattern::Parse(".*")->Matches("__consumer_offsets"));
  EXPECT_TRUE(TopicPattern::Parse(".*")->Matches("__mine"));
}

// A matcher that backtracks would need about 2^200 steps.
TEST(TopicPatternTest, NestedRepetitionsDoNotTakeExponentialTime) {
  EXPECT_FALSE(TopicPattern::Parse("(a+)+b")->Matches(std::string(200, 'a')));
}

TEST(TopicPatternTest, MalformedExpressionsAreRefused) {
  const absl::Status status = TopicPattern::Parse("orders-(").status();
  EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_REQUEST);
  EXPECT_NE(status.message().find("orders-("), std::string::npos) << status;
}

}  // namespace
}  // namespace conclave::tools
