#include "broker/log/changes/unsynced_tail_buffer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace conclave::log {
namespace {

Buffer Bytes(const char* text) { return Buffer(std::string(text)); }

TEST(UnsyncedTailBufferTest, ReturnsEachRangeOnce) {
  UnsyncedTailBuffer copy(100);
  EXPECT_TRUE(copy.Add(Offset(7), 50, Bytes("abc")));
  EXPECT_TRUE(copy.Add(Offset(7), 53, Bytes("defg")));
  EXPECT_EQ(copy.Take(Offset(7), 51, 55), "bcde");
  EXPECT_EQ(copy.Take(Offset(7), 51, 55), std::nullopt);
  EXPECT_EQ(copy.Take(Offset(7), 55, 57), "fg");
}

TEST(UnsyncedTailBufferTest, ReturnsNothingIfBytesAreMissing) {
  UnsyncedTailBuffer copy(100);
  copy.Add(Offset(7), 50, Bytes("abcd"));
  EXPECT_EQ(copy.Take(Offset(8), 50, 54), std::nullopt);
  EXPECT_EQ(copy.Take(Offset(7), 50, 55), std::nullopt);
  EXPECT_EQ(copy.Take(Offset(7), 49, 52), std::nullopt);
  EXPECT_EQ(copy.Take(Offset(7), 52, 54), "cd");
}

TEST(UnsyncedTailBufferTest, AGapOrAnotherSegmentDropsTheEarlierBytes) {
  UnsyncedTailBuffer copy(100);
  copy.Add(Offset(7), 0, Bytes("ab"));
  copy.Add(Offset(7), 3, Bytes("de"));
  EXPECT_EQ(copy.Take(Offset(7), 0, 2), std::nullopt);
  copy.Add(Offset(9), 5, Bytes("xy"));
  EXPECT_EQ(copy.Take(Offset(9), 3, 7), std::nullopt);
}

TEST(UnsyncedTailBufferTest, HasNoOldBytesAfterATruncation) {
  UnsyncedTailBuffer copy(100);
  copy.Add(Offset(7), 0, Bytes("abcd"));
  copy.Clear();
  EXPECT_EQ(copy.Take(Offset(7), 0, 4), std::nullopt);
  copy.Add(Offset(7), 0, Bytes("wxyz"));
  EXPECT_EQ(copy.Take(Offset(7), 0, 4), "wxyz");
}

TEST(UnsyncedTailBufferTest, DropsEverythingAtItsLimit) {
  UnsyncedTailBuffer copy(5);
  EXPECT_TRUE(copy.Add(Offset(0), 0, Bytes("abcde")));
  EXPECT_FALSE(copy.Add(Offset(0), 5, Bytes("f")));
  EXPECT_EQ(copy.Take(Offset(0), 0, 5), std::nullopt);
}

}  // namespace
}  // namespace conclave::log
