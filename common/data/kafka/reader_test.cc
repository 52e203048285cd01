#include "common/data/kafka/reader.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "absl/strings/escaping.h"

namespace conclave::kafka {
namespace {

Reader HexReader(const std::string& hex, bool flexible) {
  Reader in(Buffer(absl::HexStringToBytes(hex)));
  in.set_flexible(flexible);
  return in;
}

TEST(ReaderTest, KeepsTheFirstErrorAndThenReadsZeros) {
  Reader in = HexReader("fffe0102", false);
  int16_t small = 0;
  int32_t large = 1;
  in.Fixed("first", small);
  EXPECT_EQ(small, -2);
  in.Fixed("second", large);
  in.Fixed("third", small);
  EXPECT_EQ(large, 0);
  EXPECT_EQ(small, 0);
  EXPECT_EQ(in.error(), "the field second needs at least 4 bytes, but only 2 remain");
}

TEST(ReaderTest, RejectsNullUnlessItIsAllowed) {
  for (const bool flexible : {false, true}) {
    Reader in = HexReader(flexible ? "0000" : "ffffffff", flexible);
    std::optional<std::string> text = "old";
    in.NullableString("a", /*allow_null=*/true, text);
    EXPECT_FALSE(text.has_value());
    in.NullableString("b", /*allow_null=*/false, text);
    EXPECT_EQ(in.error(), "the field b is null, which this version does not allow");
  }
}

TEST(ReaderTest, RejectsLongVarints) {
  for (const char* hex : {"ffffffff1f", "808080808000"}) {
    Reader in = HexReader(hex, true);
    std::string text;
    in.String("a", text);
    EXPECT_EQ(in.error(), "the field a has a varint of more than 32 bits");
  }
}

TEST(ReaderTest, RejectsLongStringsInFlexibleVersions) {
  Reader in = HexReader("818002" + std::string(2 * 32768, '0'), true);
  std::string text;
  in.String("a", text);
  EXPECT_EQ(in.error(), "the field a has 32768 bytes, but a string can have at most 32767");
}

TEST(ReaderTest, ChecksAnArrayAgainstTheRemainingBytes) {
  Reader in = HexReader("7fffffff00", false);
  std::vector<int32_t> array;
  EXPECT_EQ(in.Array("a", array).capacity(), 0u);
  EXPECT_EQ(in.error(), "the field a needs at least 2147483647 bytes, but only 1 remain");
}

TEST(ReaderTest, ArraysAndStringsShareOneBudget) {
  for (const size_t budget : {17, 18}) {
    Reader in(Buffer(absl::HexStringToBytes("0000000200026162")), budget);
    std::vector<int64_t> array;
    std::string text;
    in.Array("a", array);
    in.String("b", text);
    EXPECT_EQ(in.ok(), budget == 18);
    EXPECT_EQ(text, budget == 18 ? "ab" : "");
  }
}

TEST(ReaderTest, RecordsShareTheSlicesOfTheFrame) {
  Buffer frame(std::string("\0\0\0\4ab", 6));
  frame.Append(Slice::CopyOf("cd\xff\xff\xff\xff"));
  Reader in(frame);
  Buffer records;
  in.Records("a", records);
  EXPECT_EQ(records.ToString(), "abcd");
  ASSERT_EQ(records.slices().size(), 2u);
  EXPECT_TRUE(records.slices()[0].data() == frame.slices()[0].data() + 4);
  EXPECT_TRUE(records.slices()[1].data() == frame.slices()[1].data());
  in.Records("null", records);
  EXPECT_TRUE(in.ok());
  EXPECT_TRUE(records.empty());
}

TEST(ReaderTest, SkipsTheUnreadBytesOfTaggedFields) {
  Reader in = HexReader(
      "020503010203060109"
      "2a",
      true);
  std::vector<int> seen;
  int8_t value = 0;
  for (auto tag = in.BeginTags("tags"); in.NextTag(tag);) {
    in.Fixed("a", value);
    seen.insert(seen.end(), {static_cast<int>(tag.number), value});
  }
  in.Fixed("b", value);
  EXPECT_EQ(seen, (std::vector<int>{5, 1, 6, 9}));
  EXPECT_EQ(value, 42);
}

TEST(ReaderTest, RejectsATaggedValueThatExceedsItsSize) {
  Reader in = HexReader("0105010000", true);
  int16_t value = 0;
  for (auto tag = in.BeginTags("tags"); in.NextTag(tag);) in.Fixed("a", value);
  EXPECT_EQ(in.error(), "the field tags has a value for tag 5 that exceeds its size");
}

TEST(ReaderTest, AHugeNumberOfTagsEndsWithTheBytes) {
  Reader in = HexReader("ffffffff0f0000", true);
  in.SkipTags("tags");
  EXPECT_FALSE(in.ok());
}

}  // namespace
}  // namespace conclave::kafka
