#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/log/partition_log.h"
#include "broker/log/segments/log_damage.h"
#include "broker/log/testing/log_testing.h"
#include "common/base/error/error.h"
#include "common/base/fs/sim_file_system.h"
#include "common/base/types/ids.h"

namespace conclave::log {
namespace {

using log_testing::Append;
using log_testing::kDirectory;
using log_testing::Open;
using log_testing::PathOf;
using log_testing::SmallSegments;
using log_testing::TryOpen;

constexpr int kBatches = 40;

// A log with one record in each batch. The disk cannot read some bytes of it.
class ReadFailureTest : public testing::Test {
 protected:
  ReadFailureTest() {
    const auto log = Open(fs_, SmallSegments());
    for (int i = 0; i < kBatches; ++i) {
      const uint64_t position = log->size_bytes();
      Append(*log, {.salt = static_cast<uint64_t>(i)});
      batch_bytes_ = log->size_bytes() - position;
    }
    EXPECT_TRUE(log->Close().ok());
    EXPECT_GT(log->segment_count(), 1u);
  }

  // The disk cannot read the last byte of the third batch any more.
  void LoseThirdBatch() { fs_.MakeUnreadable(PathOf(Offset(0), ".log"), 3 * batch_bytes_ - 1); }

  // Returns the offsets of the records that can be read, one by one.
  static std::vector<int64_t> ReadableOffsets(const PartitionLog& log) {
    std::vector<int64_t> offsets;
    for (Offset at = log.log_start(); at < log.log_end(); at = at + 1) {
      const auto read = log.Read(at, 1, log.log_end());
      if (read.ok()) {
        offsets.push_back(at.value());
      } else {
        EXPECT_TRUE(DamageOf(read.status()).has_value()) << read.status();
      }
    }
    return offsets;
  }
  static std::vector<int64_t> AllBut(int64_t missing) {
    std::vector<int64_t> offsets;
    for (int64_t i = 0; i < kBatches; ++i) {
      if (i != missing) offsets.push_back(i);
    }
    return offsets;
  }

  SimFileSystem fs_;
  uint64_t batch_bytes_ = 0;
};

TEST_F(ReadFailureTest, OnlyTheUnreadableBatchIsLost) {
  const auto log = Open(fs_, SmallSegments(), Offset(kBatches), /*clean_stop=*/true);
  LoseThirdBatch();
  EXPECT_EQ(ReadableOffsets(*log), AllBut(2));
  // A large read returns the batches before the unreadable one.
  const auto read = log->Read(Offset(0), 1 << 20, log->log_end());
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_LE(read->next_offset, Offset(2));
  const auto damage = DamageOf(log->Read(Offset(2), 1 << 20, log->log_end()).status());
  ASSERT_TRUE(damage.has_value());
  EXPECT_EQ(damage->first_missing, Offset(2));
}

TEST_F(ReadFailureTest, AnUnreadableIndexIsRebuilt) {
  for (const char* suffix : {".index", ".timeindex"}) {
    fs_.MakeUnreadable(PathOf(Offset(0), suffix), 0);
  }
  auto log = Open(fs_, SmallSegments(), Offset(kBatches), /*clean_stop=*/true);
  EXPECT_EQ(ReadableOffsets(*log), AllBut(-1));
  for (const char* suffix : {".index", ".timeindex"}) {
    fs_.MakeUnreadable(PathOf(Offset(0), suffix), 0);
  }
  EXPECT_EQ(ReadableOffsets(*log), AllBut(-1));
  EXPECT_TRUE(log->FindTimestamp(log_testing::kNowMs, log->log_end()).ok());
}

// A power loss can leave invalid bytes after the recovery point, and the log removes them. Bytes
// that the disk cannot read have another cause, so the log must not remove them.
TEST_F(ReadFailureTest, UnreadableBytesAreNeverRemoved) {
  LoseThirdBatch();
  const auto log = TryOpen(fs_, SmallSegments(), Offset(0), /*clean_stop=*/false);
  const auto damage = DamageOf(log.status());
  ASSERT_TRUE(damage.has_value()) << log.status();
  EXPECT_EQ(damage->first_missing, Offset(2));
}

TEST_F(ReadFailureTest, OpensWhatIsLeftIfTheLossIsAccepted) {
  LoseThirdBatch();
  PartitionLog::OpenOptions options;
  options.config = SmallSegments();
  options.recovery_point = Offset(2);
  options.quarantine_directory = "/given-up";
  const auto log = PartitionLog::Open(fs_, kDirectory, options);
  ASSERT_TRUE(log.ok()) << log.status();
  EXPECT_EQ(ReadableOffsets(**log), (std::vector<int64_t>{0, 1}));
}

}  // namespace
}  // namespace conclave::log
