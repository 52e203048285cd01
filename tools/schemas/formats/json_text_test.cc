#include "tools/schemas/formats/json_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools::schemas {

namespace {

TEST(JsonTextTest, KeepsNumbersAndResolvesEscapes) {
  EXPECT_EQ(*CompactJson(
                "{ \"a b\\\\\": [123456789012345678901, 1.50],\n \"c\": \"Z\\u00fcrich\\n\\\"\" }"),
            R"({"a b\\":[123456789012345678901,1.50],"c":"Zürich\n\""})");
  EXPECT_FALSE(CompactJson("{").ok());
  EXPECT_FALSE(CompactJson(std::string("1\0\"", 3)).ok());
  EXPECT_EQ(QuoteJson("\xff\""), "\"\uFFFD\\\"\"");
}

}  // namespace
}  // namespace conclave::tools::schemas
