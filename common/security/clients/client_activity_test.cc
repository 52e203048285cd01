#include "common/security/clients/client_activity.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace conclave::security {
namespace {

MonotonicTime AtSecond(int64_t second) { return MonotonicTime() + Duration::Seconds(second); }

TEST(ClientActivityTest, TheWindowHasTwoPeriods) {
  ClientActivity activity;
  for (const int second : {101, 106}) {
    activity.MarkActive(AtSecond(second));
    activity.Add({.requests = 1});
  }
  EXPECT_EQ(activity.Recent().requests, 2);
  EXPECT_EQ(ClientActivity::WindowAt(AtSecond(106)), Duration::Seconds(6));
  activity.AdvanceTo(AtSecond(110));
  EXPECT_EQ(activity.Recent().requests, 1);
  activity.AdvanceTo(AtSecond(115));
  EXPECT_EQ(activity.Recent().requests, 0);
  EXPECT_EQ(activity.total().requests, 2);
}

TEST(ClientActivityTest, ABusyTopicStaysAmongManySmallOnes) {
  ClientActivity activity;
  for (int i = 0; i < 1000; ++i) {
    activity.AddTopic(std::to_string(i), "", {.produced = 10});
    if (i >= 500) activity.AddTopic("busy", "", {.produced = 10});
  }
  ASSERT_EQ(activity.topics().size(), ClientActivity::kMaxTopics);
  const auto busy = std::ranges::find(activity.topics(), "busy", &ClientActivity::Topic::key);
  ASSERT_NE(busy, activity.topics().end());
  EXPECT_GE(busy->current.produced, 4900);
}

}  // namespace
}  // namespace conclave::security
