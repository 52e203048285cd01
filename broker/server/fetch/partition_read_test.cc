#include "broker/server/fetch/partition_read.h"

#include <gtest/gtest.h>

#include "broker/log/testing/log_testing.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_view.h"

namespace conclave::broker {
namespace {

TEST(BatchesForKafkaTest, AnEmptyBatchNeverBeginsBeforeTheFetchOffset) {
  const Buffer whole =
      PatchBatch(log_testing::MakeBatch({.records = 4}), Offset(0), LeaderEpoch(1));
  const Buffer compacted =
      **FilterBatch(whole, [](const RecordView& record) { return record.offset < Offset(3); });
  const PartitionRead read = BatchesForKafka({compacted, Offset(4)}, /*from=*/Offset(3), {});
  EXPECT_TRUE(read.batches.empty());
  const BatchHeader header = ParseBatchHeader(read.last_empty_batch, 0).value();
  EXPECT_EQ(header.base_offset, Offset(3));
  EXPECT_EQ(header.next_offset(), Offset(4));
}

}  // namespace
}  // namespace conclave::broker
