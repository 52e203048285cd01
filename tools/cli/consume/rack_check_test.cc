#include "tools/cli/consume/rack_check.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(RackCheckTest, ListsTheRacksIfTheGivenOneIsUnknown) {
  EXPECT_EQ(UnknownRackWarning("a", {"a", "b"}), "");
  EXPECT_TRUE(UnknownRackWarning("c", {"a", "b"}).ends_with("the racks are a, b"));
  EXPECT_TRUE(UnknownRackWarning("c", {}).ends_with("no broker has the setting `rack`"));
}

}  // namespace
}  // namespace conclave::tools
