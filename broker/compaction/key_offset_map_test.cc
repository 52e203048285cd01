#include "broker/compaction/key_offset_map.h"

#include <gtest/gtest.h>

#include <string>

namespace conclave::compaction {
namespace {

TEST(KeyOffsetMap, StaysWithinItsMemoryAndStillUpdatesKnownKeys) {
  KeyOffsetMap offsets(100'000);
  int count = 0;
  while (offsets.Put(std::to_string(count), Offset(count))) ++count;
  EXPECT_GT(count, 3'000);
  EXPECT_LE(offsets.bytes(), 100'000u);
  for (int i = 0; i < count; ++i) ASSERT_EQ(offsets.Find(std::to_string(i)), Offset(i));
  EXPECT_EQ(offsets.Find(std::to_string(count)), std::nullopt);
  EXPECT_TRUE(offsets.Put("7", Offset(1'000'000)));
  EXPECT_EQ(offsets.Find("7"), Offset(1'000'000));
}

TEST(KeyOffsetMap, TheFirstKeyAlwaysFits) {
  KeyOffsetMap offsets(100);
  EXPECT_TRUE(offsets.Put(std::string(500, 'k'), Offset(1)));
  EXPECT_FALSE(offsets.Put("", Offset(2)));
  EXPECT_EQ(offsets.Find(std::string(500, 'k')), Offset(1));
}

}  // namespace
}  // namespace conclave::compaction
