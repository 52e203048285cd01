#include "tools/cli/base/size_text.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(SizeTextTest, UsesTheLargestFittingUnit) {
  EXPECT_EQ(SizeText(0), "0 B");
  EXPECT_EQ(SizeText(1023), "1023 B");
  EXPECT_EQ(SizeText(1024), "1.0 KiB");
  EXPECT_EQ(SizeText(1536), "1.5 KiB");
  EXPECT_EQ(SizeText((uint64_t{1} << 20) - 1), "1.0 MiB");
  EXPECT_EQ(SizeText(uint64_t{5} << 30), "5.0 GiB");
  EXPECT_EQ(SizeText(uint64_t{3000} << 40), "3000.0 TiB");
}

}  // namespace
}  // namespace conclave::tools
