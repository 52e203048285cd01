#include "common/base/executor/future_group.h"

#include <gtest/gtest.h>

namespace conclave {
namespace {

TEST(FutureGroupTest, ReturnsTheResultsInTheOrderOfTheOperations) {
  FutureGroup<int> group;
  const auto first = group.Add();
  group.Add()(2);
  const auto third = group.Add();
  std::vector<int> results;
  group.All().Then([&](std::vector<int> all) { results = all; });
  third(3);
  EXPECT_TRUE(results.empty());
  first(1);
  EXPECT_EQ(results, (std::vector{1, 2, 3}));
}

TEST(FutureGroupTest, AnEmptyGroupIsReadyAtOnce) {
  EXPECT_TRUE(FutureGroup<int>().All().is_ready());
}

TEST(FutureGroupTest, ADroppedOperationReleasesTheContinuation) {
  const auto held = std::make_shared<int>();
  FutureGroup<int> group;
  std::optional callback = group.Add();
  group.All().Then([held](const auto&) { ADD_FAILURE(); });
  EXPECT_EQ(held.use_count(), 2);
  callback.reset();
  EXPECT_EQ(held.use_count(), 1);
}

}  // namespace
}  // namespace conclave
