#include "common/data/record/compression.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "common/data/record/batch_header.h"

namespace conclave {
namespace {

using namespace std::string_literals;

const std::string kSnappyHeader = "\x82SNAPPY\0\0\0\0\1\0\0\0\1"s;
const std::string kSnappyBlock = "\x05\x10hello";
const std::string kSnappyFrame = kSnappyHeader + "\0\0\0\7"s + kSnappyBlock;

// Returns the decompressed bytes, or the name of the error.
std::string Read(Compression codec, const std::string& bytes, size_t limit = 1 << 20) {
  const auto read = Decompress(codec, bytes, limit);
  return read.ok() ? *read : v1::ErrorCode_Name(ErrorCodeOf(read.status()));
}

TEST(CompressionTest, ReadsGzipMembersThatPythonWrote) {
  const std::string member =
      "\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\x03\xcb\x48"
      "\xcd\xc9\xc9\x07\x00\x86\xa6\x10\x36\x05\x00\x00\x00"s;
  EXPECT_EQ(Read(Compression::kGzip, member), "hello");
  EXPECT_EQ(Read(Compression::kGzip, member + member), "hellohello");
  EXPECT_EQ(Read(Compression::kGzip, member + "x"), "INVALID_RECORD");
}

TEST(CompressionTest, ReadsBothFramingsOfSnappy) {
  EXPECT_EQ(Read(Compression::kSnappy, kSnappyBlock), "hello");
  EXPECT_EQ(Read(Compression::kSnappy, kSnappyFrame), "hello");
  EXPECT_EQ(Read(Compression::kSnappy, kSnappyFrame + kSnappyFrame + kSnappyHeader), "hellohello");
  EXPECT_EQ(Read(Compression::kSnappy, kSnappyFrame + "x"), "INVALID_RECORD");
  EXPECT_EQ(Read(Compression::kSnappy, ""), "INVALID_RECORD");
}

TEST(CompressionTest, WritesSnappyLikeJavaClients) {
  std::string bytes;
  ASSERT_TRUE(Compress(Compression::kSnappy, "hello", bytes).ok());
  EXPECT_EQ(bytes, kSnappyFrame);
}

TEST(CompressionTest, RefusesSnappyBlocksThatClaimTooManyBytes) {
  EXPECT_EQ(Read(Compression::kSnappy, "\xff\xff\xff\xff\x0f"), "INVALID_RECORD");
  EXPECT_EQ(Read(Compression::kSnappy, kSnappyBlock, 4), "MESSAGE_TOO_LARGE");
}

TEST(CompressionTest, RestoresDataOfSeveralBlocks) {
  Random random(1);
  for (const Compression codec : {Compression::kGzip, Compression::kSnappy}) {
    for (const size_t size : {0, 1, 32'768, 32'769, 65'536, 500'000}) {
      for (const uint64_t letters : {1, 256}) {
        std::string data(size, '\0');
        for (char& byte : data) byte = static_cast<char>(random.Below(letters));
        std::string bytes;
        ASSERT_TRUE(Compress(codec, data, bytes).ok());
        EXPECT_TRUE(Read(codec, bytes, size) == data) << CompressionName(codec) << " " << size;
      }
    }
  }
}

}  // namespace
}  // namespace conclave
