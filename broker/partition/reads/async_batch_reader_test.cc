#include "broker/partition/reads/async_batch_reader.h"

#include <gtest/gtest.h>

#include <optional>

#include "broker/log/testing/blocking_changes.h"
#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"

namespace conclave::broker {

namespace {

class AsyncBatchReaderTest : public testing::Test {
 protected:
  AsyncBatchReaderTest() { world_.AppendCommitted(replica_, 10); }

  // Returns the offset after the batches; -1 if the caller must wait.
  int64_t Read(int64_t from) {
    const auto read =
        source_.Read(replica_, {"test"}, Offset(from), 1 << 20, replica_.log().log_end());
    error_ = ErrorCodeOf(read.status());
    return read.ok() && *read ? (*read)->next_offset.value() : -1;
  }
  void FinishReads() { world_.RunFor(Duration::Milliseconds(1)); }

  PartitionWorld world_;
  Replica& replica_ = world_.Create(0);
  int ready_ = 0;
  v1::ErrorCode error_ = v1::NONE;
  AsyncBatchReader source_{world_.reads, [this] { ++ready_; }};
};

TEST_F(AsyncBatchReaderTest, ReadsTheFilesOnceAndReportsTheResultLater) {
  EXPECT_EQ(Read(3), -1);
  EXPECT_EQ(Read(3), -1);
  FinishReads();
  EXPECT_EQ(ready_, 1);
  EXPECT_EQ(Read(3), 10);
  EXPECT_EQ(Read(10), 10);
  EXPECT_EQ(world_.reads.finished(), 1u);
}

TEST_F(AsyncBatchReaderTest, AReadAtAnotherOffsetReplacesTheFirst) {
  EXPECT_EQ(Read(3), -1);
  FinishReads();
  EXPECT_EQ(Read(5), -1);
  FinishReads();
  EXPECT_EQ(Read(5), 10);
}

TEST_F(AsyncBatchReaderTest, RecordsThatWereDeletedAfterTheReadAreNotReturned) {
  EXPECT_EQ(Read(3), -1);
  FinishReads();
  ASSERT_TRUE(RemoveBeforeNow(replica_.log(), Offset(4)).ok());
  EXPECT_EQ(Read(3), -1);
  EXPECT_EQ(error_, v1::OFFSET_OUT_OF_RANGE);
}

TEST_F(AsyncBatchReaderTest, ATruncationDuringTheReadIsNoDamage) {
  EXPECT_EQ(Read(8), -1);
  ASSERT_TRUE(TruncateNow(replica_.log(), Offset(5)).ok());
  FinishReads();
  for (int i = 0; i < 4; ++i) log_testing::Append(replica_.log(), {.value_bytes = 50});
  EXPECT_EQ(Read(8), -1);
  EXPECT_EQ(error_, v1::NONE);
  FinishReads();
  EXPECT_EQ(Read(8), 9);
  EXPECT_EQ(replica_.damage(), std::nullopt);
}

}  // namespace

}  // namespace conclave::broker
