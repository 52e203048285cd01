#include "broker/log/log_reader.h"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "broker/log/partition_log.h"
#include "broker/log/segments/log_damage.h"
#include "broker/log/testing/blocking_changes.h"
#include "broker/log/testing/log_testing.h"
#include "common/base/fs/sim_file_system.h"
#include "common/data/record/batch_check.h"

namespace conclave::log {

namespace {

// Reads that complete after the log has changed.
class LogReaderTest : public testing::Test {
 protected:
  LogReaderTest() {
    for (int i = 0; i < 100; ++i) log_testing::Append(*log_, {});
    EXPECT_TRUE(log_->SyncNow().ok());
  }

  LogReader Begin(int64_t from, size_t max_bytes = 1) {
    return *log_->BeginRead(Offset(from), max_bytes, log_->log_end());
  }

  SimFileSystem fs_;
  const std::unique_ptr<PartitionLog> log_ = log_testing::Open(fs_, log_testing::SmallSegments());
};

TEST_F(LogReaderTest, AReadStaysRightWhileTheLogGrowsAndOlderRecordsAreDeleted) {
  LogReader reader = Begin(90, 1 << 20);
  for (int i = 0; i < 100; ++i) log_testing::Append(*log_, {});
  ASSERT_TRUE(RemoveBeforeNow(*log_, Offset(90)).ok());
  const auto read = reader.Read(1 << 20);
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(read->next_offset, Offset(100));
  EXPECT_TRUE(log_->FinishRead(reader));
}

// This byte of a header is a part of the last offset delta.
constexpr uint64_t kInLastOffsetDelta = 24;

TEST_F(LogReaderTest, ABatchThatClaimsTooManyOffsetsIsDamageAndNotAnEmptyRead) {
  fs_.FlipBits(log_testing::PathOf(Offset(0), ".log"), kInLastOffsetDelta);
  const auto damage = DamageOf(Begin(0).Read(1).status());
  ASSERT_TRUE(damage);
  EXPECT_EQ(damage->first_missing, Offset(0));
}

TEST_F(LogReaderTest, AFlippedLeaderEpochIsDamage) {
  constexpr uint64_t kInLeaderEpoch = 14;
  const size_t second = log_testing::MakeBatch({}).size();
  fs_.FlipBits(log_testing::PathOf(Offset(0), ".log"), second + kInLeaderEpoch);
  EXPECT_EQ(Begin(0).Read(1 << 20).value().next_offset, Offset(1));
  const auto damage = DamageOf(Begin(1).Read(1).status());
  ASSERT_TRUE(damage);
  EXPECT_EQ(damage->position, second);
}

// Appends `segments` segments with one record each, and closes the log. Then damages the last
// offset of the first new segment, and returns the error of opening the log again.
absl::Status ReopenWithDamagedLastOffset(SimFileSystem& fs, PartitionLog& log, int segments) {
  const Offset base = log.log_end();
  for (int i = 0; i < segments; ++i) {
    log.Roll();
    EXPECT_TRUE(log.MaintainNow().ok());
    log_testing::Append(log, {});
  }
  EXPECT_TRUE(log.Close().ok());
  fs.FlipBits(log_testing::PathOf(base, ".log"), kInLastOffsetDelta);
  return log_testing::TryOpen(fs, log.config(), base + segments, /*clean_stop=*/true).status();
}

TEST_F(LogReaderTest, ALastBatchThatClaimsTooManyOffsetsDoesNotExtendAClosedLog) {
  const auto damage = DamageOf(ReopenWithDamagedLastOffset(fs_, *log_, 1));
  ASSERT_TRUE(damage);
  EXPECT_EQ(damage->first_missing, Offset(100));
}

// The error calls a segment "surplus" if other segments contain all its records. The operator then
// removes that file, so a wrong report would lose records.
TEST_F(LogReaderTest, ABatchThatClaimsTooManyOffsetsDoesNotMakeLaterSegmentsSurplus) {
  const auto damage = DamageOf(ReopenWithDamagedLastOffset(fs_, *log_, 2));
  ASSERT_TRUE(damage);
  EXPECT_EQ(damage->first_missing, Offset(100));
  EXPECT_EQ(damage->surplus, "");
}

TEST_F(LogReaderTest, AReadFromBeforeATruncationIsRefusedAlthoughTheOffsetsExistAgain) {
  LogReader reader = Begin(99);
  ASSERT_TRUE(reader.Read(1).ok());
  ASSERT_TRUE(TruncateNow(*log_, Offset(99)).ok());
  log_testing::Append(*log_, {.salt = 1}, LeaderEpoch(2));
  EXPECT_FALSE(log_->FinishRead(reader));
}

TEST(LogReaderMaxTimestampTest, FindsTheFirstRecordWithTheGreatestTimestampBelowTheLimit) {
  SimFileSystem fs;
  const auto log = log_testing::TryOpen(fs, LogConfig(), Offset(0), /*clean_stop=*/false);
  ASSERT_TRUE(log.ok()) << log.status();
  for (const int64_t ms : {5, 70, 70, 20, 900}) log_testing::Append(**log, {.timestamp_ms = ms});
  const auto find = [&](int64_t limit) {
    const auto found = (*log)->BeginFindTimestamp(0, Offset(limit))->FindMaxTimestamp().value();
    return found ? found->offset.value() : -1;
  };
  EXPECT_EQ(find(5), 4);
  EXPECT_EQ(find(4), 1);
  EXPECT_EQ(find(1), 0);
  EXPECT_EQ(find(0), -1);
}

TEST_F(LogReaderTest, AReadOfDeletedRecordsIsRefused) {
  const LogReader reader = Begin(50);
  const LogReader search = *log_->BeginFindTimestamp(0, log_->log_end());
  ASSERT_TRUE(RemoveBeforeNow(*log_, Offset(51)).ok());
  EXPECT_FALSE(log_->FinishRead(reader));
  EXPECT_FALSE(log_->FinishRead(search));
}

TEST_F(LogReaderTest, AReadFromBeforeAResetIsRefused) {
  const LogReader reader = Begin(0);
  ASSERT_TRUE(ResetNow(*log_, Offset(0), {}).ok());
  log_testing::Append(*log_, {});
  EXPECT_FALSE(log_->FinishRead(reader));
}

TEST_F(LogReaderTest, AReadOfASegmentThatCompactionHasReplacedIsRefused) {
  const ClosedSegment first = log_->ClosedSegments(log_->log_end(), log_testing::kNow).front();
  const Buffer batches = log_->Read(Offset(0), 1 << 20, first.end)->batches;
  const LogReader replaced = Begin(0);
  const LogReader untouched = Begin(99);
  CompactionState state;
  state.end = first.end;
  ASSERT_TRUE(log_->BeginCompactionStore(state).RunNow().ok());
  const auto created = std::make_shared<std::unique_ptr<Segment>>();
  ASSERT_TRUE(log_->BeginReplacementCreation(Offset(0), created).RunNow().ok());
  std::unique_ptr<Segment> replacement = std::move(*created);
  std::vector<BatchHeader> headers;
  const auto placed = CheckBatchRun(batches);
  for (const PlacedBatch& batch : *placed) headers.push_back(batch.header);
  ASSERT_TRUE(replacement->Append(batches, headers).ok());
  ASSERT_TRUE(log_->BeginReplacement(std::move(replacement)).RunNow().ok());
  EXPECT_FALSE(log_->FinishRead(replaced));
  EXPECT_TRUE(log_->FinishRead(untouched));
}

TEST_F(LogReaderTest, APositionFromAnEarlierReadIsNotUsedAfterATruncation) {
  ASSERT_EQ(log_->Read(Offset(98), 1, log_->log_end())->next_offset, Offset(99));
  ASSERT_TRUE(TruncateNow(*log_, Offset(98)).ok());
  for (int i = 0; i < 2; ++i) log_testing::Append(*log_, {.value_bytes = 5});
  const auto read = log_->Read(Offset(99), 1, log_->log_end());
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(read->next_offset, Offset(100));
}

}  // namespace

}  // namespace conclave::log
