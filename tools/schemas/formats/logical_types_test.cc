#include "tools/schemas/formats/logical_types.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools::schemas {

namespace {

TEST(LogicalTypesTest, WritesTimes) {
  EXPECT_EQ(TimeText("date", -1), "1969-12-31");
  EXPECT_EQ(TimeText("timestamp-millis", 1500), "1970-01-01T00:00:01.500Z");
  EXPECT_EQ(TimeText("local-timestamp-micros", 1), "1970-01-01T00:00:00.000001");
  EXPECT_EQ(TimeText("time-millis", 61'000), "00:01:01.000");
  EXPECT_EQ(TimeText("time-millis", 86'400'000), std::nullopt);
  EXPECT_EQ(TimeText("other-millis", 0), std::nullopt);
}

TEST(LogicalTypesTest, WritesDecimals) {
  EXPECT_EQ(DecimalText("\x04\xe2", 2), "12.50");
  EXPECT_EQ(DecimalText("\xff", 3), "-0.001");
  EXPECT_EQ(DecimalText(std::string("\x80\0", 2), 0), "-32768");
  EXPECT_EQ(DecimalText(std::string(1, '\0'), 0), "0");
  EXPECT_EQ(DecimalText("\1", 1'000'000), std::nullopt);
}

}  // namespace
}  // namespace conclave::tools::schemas
