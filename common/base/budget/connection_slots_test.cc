#include "common/base/budget/connection_slots.h"

#include <gtest/gtest.h>

#include <string>

namespace conclave {
namespace {

TEST(ConnectionSlotsTest, TheLastTenthIsForHostsWithFewConnections) {
  ConnectionSlots slots(500);
  while (slots.Take("leaking")) continue;
  EXPECT_EQ(slots.used(), 450u);
  while (slots.Take("leaking too")) continue;
  EXPECT_EQ(slots.used(), 460u);
  while (slots.Take(std::to_string(slots.used()))) continue;
  EXPECT_EQ(slots.used(), 500u);
  slots.Release("leaking");
  EXPECT_FALSE(slots.Take("leaking"));
  EXPECT_TRUE(slots.Take("new"));
}

}  // namespace
}  // namespace conclave
