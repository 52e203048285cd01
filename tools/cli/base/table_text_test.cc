#include "tools/cli/base/table_text.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(TableTextTest, AlignsColumnsWithoutTrailingSpaces) {
  EXPECT_EQ(TableText({"A", "B"}, {{"long", ""}, {"x", "y"}}), "A     B\nlong\nx     y\n");
}

}  // namespace
}  // namespace conclave::tools
