#include "common/data/kafka/writer.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>

#include "absl/strings/escaping.h"

namespace conclave::kafka {
namespace {

std::string FinishAsHex(Writer& out) {
  return absl::BytesToHexString(std::move(out).Finish().ToString());
}

TEST(WriterTest, WritesAbsentValuesAsNullOrEmpty) {
  for (const bool flexible : {false, true}) {
    Writer out(flexible);
    out.NullableString(/*allow_null=*/true, std::nullopt);
    out.NullableString(/*allow_null=*/false, std::nullopt);
    out.AbsentArray(/*allow_null=*/true);
    out.AbsentArray(/*allow_null=*/false);
    out.Records(Buffer());
    EXPECT_EQ(FinishAsHex(out), flexible ? "0001000101" : "ffff0000ffffffff0000000000000000");
  }
}

TEST(WriterTest, CutsLongStringsButNotBytes) {
  const std::string text(40000, 'a');
  for (const bool flexible : {false, true}) {
    Writer out(flexible);
    out.String(text);
    out.Bytes(text);
    EXPECT_TRUE(std::move(out).Finish().ToString() ==
                absl::HexStringToBytes(flexible ? "808002" : "7fff") + text.substr(0, 32767) +
                    absl::HexStringToBytes(flexible ? "c1b802" : "00009c40") + text);
  }
}

TEST(WriterTest, SharesLargeRecords) {
  const Buffer records(std::string(Writer::kMinSharedSlice, 'r'));
  Writer out(/*flexible=*/true);
  out.Records(records);
  out.Fixed(true);
  const Buffer result = std::move(out).Finish();
  ASSERT_EQ(result.slices().size(), 3u);
  EXPECT_EQ(result.slices()[0].view(), "\x81\x08");
  EXPECT_TRUE(result.slices()[1].data() == records.slices()[0].data());
  EXPECT_EQ(result.slices()[2].view(), "\x01");
}

TEST(WriterTest, CopiesSmallRecordsIntoOneSlice) {
  const Buffer records(std::string(Writer::kMinSharedSlice - 1, 'r'));
  Writer out(/*flexible=*/false);
  for (int i = 0; i < 1000; ++i) out.Records(records);
  const Buffer result = std::move(out).Finish();
  EXPECT_EQ(result.slices().size(), 1u);
  EXPECT_EQ(result.size(), 1000 * (4 + records.size()));
}

TEST(WriterTest, WritesTheSizeOfATaggedField) {
  Writer value(/*flexible=*/true);
  value.String("ab");
  Writer out(/*flexible=*/true);
  out.TagCount(1);
  out.Tag(200, std::move(value));
  EXPECT_EQ(FinishAsHex(out), "01c80103036162");
}

}  // namespace
}  // namespace conclave::kafka
