#include "common/data/record/batch_filter.h"

#include <gtest/gtest.h>
#include <zstd.h>

#include <random>
#include <string>
#include <vector>

#include "common/base/error/error.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_reader.h"
#include "common/data/record/record_check.h"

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

TEST(FilterBatch, RefusesABatchThatWouldGrowBeyondTheSizeOfAMessage) {
  // Only a window that is larger than the default finds the repetitions of this value.
  std::string value(3 << 20, '\0');
  std::mt19937 random(1);
  for (char& byte : value) byte = static_cast<char>(random());
  BatchBuilder builder;
  for (int i = 0; i < 13; ++i) builder.Add({Offset(), 100, "key", value, {}});
  const std::string plain = builder.Finish()->ToString();
  std::string packed(8 << 20, '\0');
  ZSTD_CCtx* context = ZSTD_createCCtx();
  ZSTD_CCtx_setParameter(context, ZSTD_c_enableLongDistanceMatching, 1);
  const size_t size =
      ZSTD_compress2(context, &packed[kBatchHeaderBytes], packed.size() - kBatchHeaderBytes,
                     &plain[kBatchHeaderBytes], plain.size() - kBatchHeaderBytes);
  ZSTD_freeCCtx(context);
  ASSERT_FALSE(ZSTD_isError(size));
  packed.resize(kBatchHeaderBytes + size);
  BatchHeader header = ParseBatchHeader(plain);
  header.attributes = static_cast<uint16_t>(Compression::kZstd);
  header.length = static_cast<int32_t>(packed.size() - kBatchOverheadBytes);
  WriteBatchHeader(header, packed.data());

  const auto keep = [](const RecordView& record) { return record.offset > Offset(0); };
  EXPECT_EQ(ErrorCodeOf(FilterBatch(Buffer(packed), keep).status()), v1::MESSAGE_TOO_LARGE);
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

TEST(FilterBatch, KeepsAStoredRecordWithTooManyHeadersWithoutListingThem) {
  const auto batch_of = [](size_t headers, int records) {
    BatchBuilder builder(Compression::kLz4);
    for (int i = 0; i < records; ++i)
      builder.Add({Offset(), 1, "key", "value", std::vector<HeaderView>(headers, {"", ""})});
    return builder.Finish().value();
  };
  const auto check = [](const Buffer& batch) {
    return CheckRecords(batch, *ParseBatchHeader(batch, 0), kMaxUnpackedBytes).status();
  };
  EXPECT_TRUE(check(batch_of(kMaxRecordHeaders, 1)).ok());
  const Buffer stored = batch_of(kMaxRecordHeaders + 1, 2);
  EXPECT_EQ(ErrorCodeOf(check(stored)), v1::INVALID_RECORD);
  RecordView unread;
  EXPECT_EQ(ErrorCodeOf(BatchReader::Open(stored)->Next(unread).status()), v1::INVALID_RECORD);

  const auto first = [](const RecordView& record) {
    EXPECT_EQ(record.headers.capacity(), 0u);
    return record.offset == Offset(0);
  };
  EXPECT_TRUE(BatchReader::Open(FilterBatch(stored, first).value().value())->unread_bytes() ==
              BatchReader::Open(batch_of(kMaxRecordHeaders + 1, 1))->unread_bytes());
}

}  // namespace
}  // namespace conclave
