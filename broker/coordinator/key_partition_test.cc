#include "broker/coordinator/key_partition.h"

#include <gtest/gtest.h>

#include <limits>

namespace conclave::coordinator {
namespace {

// The expected values come from java.lang.String.hashCode().
TEST(KeyPartitionTest, HashesLikeJava) {
  EXPECT_EQ(JavaStringHash(""), 0);
  EXPECT_EQ(JavaStringHash("a"), 97);
  EXPECT_EQ(JavaStringHash("hello"), 99162322);
  EXPECT_EQ(JavaStringHash("hello world"), 1794106052);
  EXPECT_EQ(JavaStringHash("polygenelubricants"), std::numeric_limits<int32_t>::min());
  EXPECT_EQ(JavaStringHash("\xC3\xA9"), 0xE9);
  EXPECT_EQ(JavaStringHash("\xE2\x82\xAC"), 0x20AC);
  // U+1F600 has two UTF-16 code units.
  EXPECT_EQ(JavaStringHash("\xF0\x9F\x98\x80"), 31 * 0xD83D + 0xDE00);
  EXPECT_EQ(JavaStringHash("\xFF"), 0xFFFD);
}

TEST(KeyPartitionTest, ChoosesTheSamePartitionAsKafka) {
  EXPECT_EQ(PartitionOfKey("hello"), 99162322 % 50);
  EXPECT_EQ(PartitionOfKey("polygenelubricants"), 0);
  // The hash is negative, so its absolute value counts.
  EXPECT_EQ(JavaStringHash("my-group"), -1906497762);
  EXPECT_EQ(PartitionOfKey("my-group"), 12);
  EXPECT_EQ(PartitionOfKey("hello", 7), 99162322 % 7);
}

}  // namespace
}  // namespace conclave::coordinator
