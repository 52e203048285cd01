#include "common/base/executor/lifetime.h"

#include <gtest/gtest.h>

namespace conclave {
namespace {

TEST(LifetimeTest, ACallbackMayDestroyItsOwnerAndDoesNotRunAfterThat) {
  auto owner = std::make_unique<Lifetime>();
  const auto alive = owner->Watch();
  int sum = 0;
  auto add = owner->Guard([&](int value) {
    owner.reset();
    sum += value;
  });
  EXPECT_FALSE(alive.expired());
  add(1);
  add(2);
  EXPECT_EQ(sum, 1);
  EXPECT_TRUE(alive.expired());
}

}  // namespace
}  // namespace conclave
