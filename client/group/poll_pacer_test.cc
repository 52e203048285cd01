#include "client/group/poll_pacer.h"

#include <gtest/gtest.h>

namespace conclave::client {
namespace {

class PollPacerTest : public testing::Test {
 protected:
  void Work(size_t records, int64_t seconds) {
    pacer_.Returned(records, MonotonicTime());
    pacer_.Finished(MonotonicTime() + Duration::Seconds(seconds));
  }

  PollPacer pacer_{Duration::Seconds(300)};
};

TEST_F(PollPacerTest, LimitsASlowProgramAndRecovers) {
  EXPECT_EQ(pacer_.Limit(500), 500u);
  Work(500, 500);
  EXPECT_EQ(pacer_.Limit(500), 150u);
  Work(150, 0);
  EXPECT_EQ(pacer_.Limit(500), 300u);
  Work(300, 0);
  EXPECT_EQ(pacer_.Limit(500), 500u);
}

TEST_F(PollPacerTest, DoesNotLimitAProgramThatIsInTime) {
  Work(1, 299);
  EXPECT_EQ(pacer_.Limit(500), 500u);
  pacer_.SetWorkLimit(Duration::Seconds(10));
  Work(500, 20);
  EXPECT_EQ(pacer_.Limit(500), 125u);
}

TEST_F(PollPacerTest, ExtendsTheIntervalOnlyForASingleRecord) {
  Work(2, 800);
  EXPECT_EQ(pacer_.Limit(500), 1u);
  EXPECT_EQ(pacer_.interval(), Duration::Seconds(300));
  Work(1, 400);
  EXPECT_EQ(pacer_.interval(), Duration::Seconds(800));
}

}  // namespace
}  // namespace conclave::client
