#include "common/record/batch_filter.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/record/batch_builder.h"
#include "common/record/batch_check.h"

namespace conclave {
namespace {

// Returns a batch with the offsets 10 to 13 and the timestamps 100 to 103.
Buffer FourRecords(Compression codec) {
  BatchBuilder builder(codec);
  for (int i = 0; i < 4; ++i) builder.Add({Offset(), 100 + i, "key", "value", {{"name", "text"}}});
  builder.SetProducer(ProducerId(7), ProducerEpoch(1), 20);
  return PatchBatch(*builder.Finish(), Offset(10), LeaderEpoch(3));
}

TEST(FilterBatch, KeepsOffsetsSequencesAndTheCodec) {
  for (int number = 0; number <= static_cast<int>(Compression::kZstd); ++number) {
    const auto codec = static_cast<Compression>(number);
    const auto keep = [](const RecordView& record) { return record.offset == Offset(12); };
    const Buffer batch = FilterBatch(FourRecords(codec), keep).value().value();
    const BatchHeader header = CheckBatch(batch).value();
    EXPECT_EQ(header.base_offset, Offset(10));
    EXPECT_EQ(header.next_offset(), Offset(14));
    EXPECT_EQ(header.last_sequence(), 23);
    EXPECT_EQ(header.compression(), codec);
    EXPECT_EQ(header.max_timestamp_ms, 102);
    EXPECT_EQ(header.count, 1);
    const RecordView expected{Offset(12), 102, "key", "value", {{"name", "text"}}};
    const auto compare = [&expected](const RecordView& record) { EXPECT_EQ(record, expected); };
    EXPECT_TRUE(VisitRecords(batch, compare).ok());
  }
}

TEST(FilterBatch, ReturnsNothingIfAllRecordsStay) {
  const auto all = [](const RecordView&) { return true; };
  EXPECT_FALSE(FilterBatch(FourRecords(Compression::kLz4), all).value().has_value());
}

TEST(FilterBatch, LeavesOnlyAHeaderIfNoRecordStays) {
  const auto none = [](const RecordView&) { return false; };
  const Buffer batch = FilterBatch(FourRecords(Compression::kLz4), none).value().value();
  EXPECT_EQ(batch.size(), kBatchHeaderBytes);
  EXPECT_EQ(CheckBatch(batch)->compression(), Compression::kNone);
  EXPECT_EQ(CheckBatch(batch)->next_offset(), Offset(14));
}

TEST(CutEmptyBatch, ShortensOnlyAnEmptyFirstBatch) {
  const Buffer full = FourRecords(Compression::kNone);
  EXPECT_EQ(CutEmptyBatch(full, Offset(12)).ToString(), full.ToString());
  BatchHeader header;
  header.last_offset_delta = 9;
  Buffer batches = EmptyBatch(header);
  batches.Append(full);
  const auto run = CheckBatchRun(CutEmptyBatch(batches, Offset(4))).value();
  ASSERT_EQ(run.size(), 2u);
  EXPECT_EQ(run[0].header.base_offset, Offset(4));
  EXPECT_EQ(run[0].header.next_offset(), Offset(10));
}

}  // namespace
}  // namespace conclave
