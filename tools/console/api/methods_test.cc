#include "tools/console/api/methods.h"

#include <gtest/gtest.h>

namespace conclave::tools::console {

namespace {

TEST(ApiMethodsTest, EveryMethodThatIsNoReadCountsAsAChange) {
  for (const auto& [name, method] : ApiMethods()) {
    const bool is_read = name.starts_with("Get") || name.starts_with("Describe") ||
                         name.starts_with("List") || name.starts_with("Read");
    EXPECT_EQ(method.is_change, !is_read) << name;
  }
}

}  // namespace

}  // namespace conclave::tools::console
