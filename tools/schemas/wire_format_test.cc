#include "tools/schemas/wire_format.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools::schemas {

namespace {

using namespace std::string_literals;

TEST(WireFormatTest, FindsTheIdBeforeTheData) {
  const std::string bytes = "\0\0\0\1\2data"s;
  RecordView record;
  record.value = bytes;
  EXPECT_EQ(FramedValueOf(record)->schema_id, "258");
  EXPECT_EQ(FramedValueOf(record)->data, "data");
  EXPECT_FALSE(FramedKeyOf(record));
  for (const std::string& other : {"\0\0\0\1"s, "plain text"s, "\0\0\0\0\0\0\0\7"s}) {
    record.value = other;
    EXPECT_FALSE(FramedValueOf(record));
  }
}

TEST(WireFormatTest, FindsAGuidAndMessageIndexesInAHeader) {
  const std::string header =
      "\1"
      "0123456789abcdef\2\4";
  RecordView record;
  record.key = "data";
  record.headers = {{"__key_schema_id", header}};
  EXPECT_EQ(FramedKeyOf(record)->schema_id, "30313233-3435-3637-3839-616263646566");
  EXPECT_EQ(FramedKeyOf(record)->data, "\2\4data");
}

}  // namespace
}  // namespace conclave::tools::schemas
