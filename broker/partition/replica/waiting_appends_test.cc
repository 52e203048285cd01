#include "broker/partition/replica/waiting_appends.h"

#include <gtest/gtest.h>

#include <string>

namespace conclave::broker {

namespace {

TEST(WaitingAppendsTest, AnAppendThatIsNotReadyHoldsBackLaterOnes) {
  WaitingAppends appends;
  std::string ready = "ac";
  std::string appended;
  for (const char name : {'a', 'b', 'c'}) {
    appends.Add(
        10, [&, name] { return ready.find(name) != std::string::npos; },
        [&, name](const absl::Status&) { appended += name; });
  }
  appends.RunReady();
  EXPECT_EQ(appended, "a");
  EXPECT_EQ(appends.bytes(), 20u);
  ready += 'b';
  appends.RunReady();
  EXPECT_EQ(appended, "abc");
  EXPECT_EQ(appends.bytes(), 0u);
}

}  // namespace

}  // namespace conclave::broker
