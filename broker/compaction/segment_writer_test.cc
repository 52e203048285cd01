#include "broker/compaction/segment_writer.h"

#include <gtest/gtest.h>

#include <vector>

#include "broker/compaction/segment_reader.h"
#include "broker/log/segments/log_damage.h"
#include "common/base/fs/sim_file_system.h"
#include "common/data/record/batch_filter.h"

namespace conclave::compaction {
namespace {

// Writes six empty batches. The leader epoch changes at offset 2, and offset 4 has a producer.
log::ClosedSegment WriteEmptyBatches(SimFileSystem& fs) {
  EXPECT_TRUE(fs.CreateDirectory("log").ok());
  SegmentWriter writer(log::Segment::Create(fs, "log", Offset(0), 4096).value());
  for (int offset = 0; offset < 6; ++offset) {
    BatchHeader header;
    header.base_offset = Offset(offset);
    header.leader_epoch = LeaderEpoch(offset < 2 ? 1 : 2);
    if (offset == 4) header.producer_id = ProducerId(7);
    const Buffer bytes = EmptyBatch(header);
    writer.Add({*ParseBatchHeader(bytes, 0), bytes});
    EXPECT_TRUE(writer.Write().ok());
  }
  EXPECT_TRUE(writer.Finish().ok());
  const auto segment = writer.TakeSegment();
  return {Offset(0), Offset(6), segment->size_bytes(), {}, {}, segment->Files(false).front()};
}

TEST(SegmentWriter, MergesEmptyBatchesOfOneEpochWithoutAProducer) {
  SimFileSystem fs;
  SegmentReader reader({WriteEmptyBatches(fs)});
  std::vector<int64_t> ends;
  while (const auto batch = reader.Next().value()) {
    ends.push_back(batch->header.next_offset().value());
  }
  EXPECT_EQ(ends, (std::vector<int64_t>{2, 4, 5, 6}));
}

TEST(SegmentReader, ReportsAWrongOffsetOrChecksumAsDamage) {
  for (const size_t byte : {size_t{7}, kBatchCrcAt}) {
    SimFileSystem fs;
    const log::ClosedSegment segment = WriteEmptyBatches(fs);
    fs.FlipBits(segment.file->path(), kBatchHeaderBytes + byte);
    SegmentReader reader({segment});
    EXPECT_TRUE(reader.Next().ok());
    EXPECT_EQ(log::DamageOf(reader.Next().status()).value().first_missing, Offset(2));
  }
}

}  // namespace
}  // namespace conclave::compaction
