#include "common/base/fs/direct_writer.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdlib>
#include <string>

#include "common/base/process/file_descriptor.h"

namespace conclave {
namespace {

constexpr size_t kBlock = DirectWriter::kBlockBytes;

class DirectWriterTest : public testing::Test {
 protected:
  DirectWriterTest() : path_(testing::TempDir() + "/direct.XXXXXX"), fd_(mkstemp(path_.data())) {
    EXPECT_EQ(write(fd_.get(), old_.data(), old_.size()), std::ssize(old_));
  }
  std::string Contents() const {
    std::string bytes(old_.size(), '\0');
    EXPECT_EQ(pread(fd_.get(), bytes.data(), bytes.size(), 0), std::ssize(bytes));
    return bytes;
  }

  const std::string old_ = std::string(3 * kBlock, 'o');
  std::string path_;
  const FileDescriptor fd_;
  DirectWriter writer_;
};

TEST_F(DirectWriterTest, WritesAllOrNothingAndRestoresTheFlags) {
  const int flags = fcntl(fd_.get(), F_GETFL);
  const std::string block(kBlock, 'n');
  const auto is_written = writer_.Write(fd_.get(), kBlock, block, path_);
  ASSERT_TRUE(is_written.ok()) << is_written.status();
  // Some file systems have no direct writes.
  EXPECT_EQ(*is_written, FileDescriptor(open(path_.c_str(), O_WRONLY | O_DIRECT)).get() >= 0);
  EXPECT_EQ(Contents(), *is_written ? std::string(old_).replace(kBlock, kBlock, block) : old_);
  EXPECT_EQ(fcntl(fd_.get(), F_GETFL), flags);
}

TEST_F(DirectWriterTest, LeavesPartsOfBlocksToTheCaller) {
  EXPECT_FALSE(*writer_.Write(fd_.get(), 1, std::string(kBlock, 'n'), path_));
  EXPECT_FALSE(*writer_.Write(fd_.get(), 0, "short", path_));
  EXPECT_EQ(Contents(), old_);
}

}  // namespace
}  // namespace conclave
