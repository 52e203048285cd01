#include "broker/server/share/share_read_result.h"

#include <string>

#include "broker/log/testing/log_testing.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_conversion.h"
#include "common/data/record/record_view.h"
#include "gmock/gmock.h"

namespace conclave::broker {
namespace {

Buffer BatchAt(int64_t offset, const log_testing::BatchSpec& spec = {.records = 3}) {
  return PatchBatch(log_testing::MakeBatch(spec), Offset(offset), LeaderEpoch(1));
}

TEST(ShareReadResultTest, ReturnsEachNeededBatchOnce) {
  Buffer batches;
  for (const int offset : {0, 3, 6}) batches.Append(BatchAt(offset));
  const ShareReadResult run = ShareReadResult::OfBatches(batches);
  const std::vector<share::Delivery> acquired = {
      {{Offset(0), Offset(1)}}, {{Offset(2), Offset(3)}}, {{Offset(7), Offset(8)}}};
  EXPECT_EQ(run.BatchesOf(acquired).ToString(), BatchAt(0).ToString() + BatchAt(6).ToString());
  EXPECT_EQ(run.From(Offset(4), INT64_MAX, false).size(), 2u);
  EXPECT_EQ(run.From(Offset(4), 1, true).size(), 1u);
  EXPECT_EQ(run.From(Offset(4), 1, false).size(), 0u);
}

TEST(ShareReadResultTest, CompactedOffsetsNeedNoDelivery) {
  const Buffer batch = **FilterBatch(
      BatchAt(0), [](const RecordView& record) { return record.offset == Offset(1); });
  const ShareReadResult run = *ShareReadResult::OfRecords(batch, Offset(0), 1000);
  std::vector<bool> deliverable;
  for (const share::LogBatch& part : run.From(Offset(0), 1, true))
    deliverable.push_back(part.is_deliverable);
  EXPECT_THAT(deliverable, testing::ElementsAre(false, true, false));
  EXPECT_EQ(ShareReadResult::OfRecords(batch, Offset(2), 1000)->offsets().size(), 1);
}

TEST(ShareReadResultTest, GivesUpOnlyTheHugeRecordOfAHugeBatch) {
  google::protobuf::RepeatedPtrField<v1::Record> records;
  for (const size_t bytes : {1, 33 << 20, 1}) records.Add()->set_value(std::string(bytes, 'x'));
  const Buffer batch = *BatchFromRecords(records, {}, Compression::kZstd);
  for (const int offset : {0, 1, 2}) {
    const ShareReadResult run = *ShareReadResult::OfRecords(batch, Offset(offset), 1000);
    EXPECT_EQ(run.offsets().size(), 1);
    EXPECT_EQ(run.decode_error().ok(), offset != 1);
    EXPECT_EQ(run.RecordsOf(run.offsets()).empty(), offset == 1);
  }
}

TEST(ShareReadResultTest, EndsAtTheLimitWithoutSkippingRecords) {
  EXPECT_EQ(ShareReadResult::OfRecords(BatchAt(0), Offset(1), 1)->offsets(),
            (share::OffsetRange{Offset(1), Offset(2)}));
}

}  // namespace
}  // namespace conclave::broker
