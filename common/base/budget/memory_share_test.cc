#include "common/base/budget/memory_share.h"

#include <gtest/gtest.h>

namespace conclave {
namespace {

class MemoryShareTest : public testing::Test {
 protected:
  MemoryShare first_{100, 4};
  MemoryShare second_ = first_;
};

TEST_F(MemoryShareTest, AThreadMayUseWhatTheOthersLeave) {
  first_.Add(100);
  EXPECT_FALSE(first_.IsExceeded(false));
  second_.Add(25);
  EXPECT_TRUE(first_.IsExceeded(false));
  EXPECT_FALSE(second_.IsExceeded(false)) << "it is within its part";
  second_.Remove(25);
  EXPECT_FALSE(first_.IsExceeded(false));
  EXPECT_EQ(first_.used_bytes(), 100u);
}

TEST_F(MemoryShareTest, OneConnectionMayExceedTheLimitButNotOneOfEachThread) {
  first_.Add(500);
  second_.Add(25);
  EXPECT_FALSE(first_.IsExceeded(true));
  second_.Add(1);
  EXPECT_TRUE(second_.IsExceeded(true));
}

TEST_F(MemoryShareTest, IsHalfUsedOnlyForAThreadThatUsesHalfOfItsPart) {
  first_.Add(49);
  EXPECT_FALSE(first_.IsHalfUsed());
  second_.Add(1);
  EXPECT_TRUE(first_.IsHalfUsed());
  EXPECT_FALSE(second_.IsHalfUsed());
}

}  // namespace

}  // namespace conclave
