#include "broker/bucket/format/records_object.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>

#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_header.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {
namespace {

constexpr WallTime kUploadTime = WallTime::FromUnixMillis(1'700'000'000'000);

Buffer BatchAt(int64_t offset, int64_t timestamp_ms, int32_t epoch = 1) {
  BatchBuilder builder;
  RecordView record;
  record.timestamp_ms = timestamp_ms;
  builder.Add(record);
  return PatchBatch(*builder.Finish(), Offset(offset), LeaderEpoch(epoch));
}

Buffer Joined(const std::vector<Buffer>& batches) {
  Buffer all;
  for (const Buffer& batch : batches) all.Append(batch);
  return all;
}

TEST(RecordsObjectTest, DescribesChunksAndEpochs) {
  const Buffer batches = Joined({BatchAt(5, 30), BatchAt(6, 10), BatchAt(7, 20, 4)});
  RecordsObject object = *RecordsObject::Describe(batches, {}, batches.size() - 1, kUploadTime);
  ASSERT_EQ(object.index.chunks_size(), 2);
  EXPECT_EQ(object.index.chunks(1).first_offset(), 7);
  EXPECT_EQ(object.index.chunks(1).max_timestamp_ms(), 20);
  EXPECT_EQ(object.extent.max_timestamp_ms(), 30);
  ASSERT_EQ(object.epochs.size(), 2u);
  EXPECT_EQ(object.epochs[1].start(), 7);
  object.extent.mutable_contents()->set_position(batches.size());
  EXPECT_EQ(CheckIndex(object.index, object.extent, "key"), absl::OkStatus());
  object.index.mutable_chunks()->RemoveLast();
  EXPECT_FALSE(CheckIndex(object.index, object.extent, "key").ok());
  EXPECT_EQ(RecordsObject::Describe(batches, {}, 1, kUploadTime)->index.chunks_size(), 3);
}

TEST(RecordsObjectTest, CountsTheAgeFromTheUploadIfTheTimestampIsImplausible) {
  const int64_t now_ms = kUploadTime.unix_millis();
  EXPECT_EQ(RecordsObject::Describe(BatchAt(0, now_ms - 9), {}, 100, kUploadTime)
                ->extent.newest_unix_ms(),
            now_ms - 9);
  for (const int64_t timestamp_ms : {kNoTimestamp, now_ms / 1000, now_ms * 1000}) {
    EXPECT_EQ(RecordsObject::Describe(BatchAt(0, timestamp_ms), {}, 100, kUploadTime)
                  ->extent.newest_unix_ms(),
              now_ms);
  }
}

TEST(RecordsObjectTest, RefusesGapsAndDamagedBatches) {
  std::string damaged = BatchAt(0, 1).ToString();
  damaged.back() ^= 1;
  for (const Buffer& batches :
       {Buffer(), Joined({BatchAt(0, 1), BatchAt(2, 1)}), Buffer(damaged)}) {
    EXPECT_EQ(ErrorCodeOf(RecordsObject::Describe(batches, {}, 100, kUploadTime).status()),
              v1::CORRUPT_MESSAGE);
  }
}

TEST(RecordsObjectTest, AChunkNoticesEveryChangedByte) {
  const std::string bytes = BatchAt(5, 1).ToString();
  const v1::TierChunk chunk =
      RecordsObject::Describe(Buffer(bytes), {}, 100, kUploadTime)->index.chunks(0);
  EXPECT_TRUE(Chunk::Open(Buffer(bytes), chunk, "key").ok());
  for (size_t i = 0; i < bytes.size(); ++i) {
    std::string changed = bytes;
    changed[i] ^= 1;
    EXPECT_EQ(bucket::FailureOf(Chunk::Open(Buffer(changed), chunk, "key").status()),
              bucket::Failure::kDamaged)
        << i;
  }
}

}  // namespace
}  // namespace conclave::bucket
