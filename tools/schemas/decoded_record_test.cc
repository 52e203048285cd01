#include "tools/schemas/decoded_record.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools::schemas {

namespace {

TEST(DecodedRecordTest, FiltersSeeTheJsonAndAKeyWithoutQuotes) {
  RecordView record;
  record.key = record.value = "bytes";
  DecodedRecord decoded{DecodedPart{.schema_id = "1", .json = R"("k")"},
                        DecodedPart{.schema_id = "2", .json = R"({"a":1})"}};
  RecordFilter filter;
  filter.RequireKey("k");
  filter.RequireField("a=1");
  EXPECT_TRUE(decoded.Matches(filter, record));
  decoded.value->status = absl::InternalError("bad");
  EXPECT_FALSE(decoded.Matches(filter, record));
  EXPECT_EQ(decoded.AppliedTo(record).value, "bytes");
}

}  // namespace
}  // namespace conclave::tools::schemas
