#include "broker/compaction/compaction_filter.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/log/testing/keyed_records.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::compaction {
namespace {

using log_testing::RecordsOf;

StoredBatch Batch(int offset, const std::string& records, int64_t producer = -1) {
  const Buffer bytes =
      PatchBatch(log_testing::KeyedBatch(records, {.producer_id = producer, .sequence = offset}),
                 Offset(offset), LeaderEpoch(1));
  return {log_testing::HeaderOf(bytes), bytes};
}

TEST(CompactionFilter, RemovesReplacedRecordsAndOnlyExpiredTombstones) {
  CompactionFilter filter({Offset(3), Offset(1), Offset(7), 1024}, {});
  StoredBatch batch = Batch(0, "old young a=1 b=1 =unkeyed b a=");
  ASSERT_TRUE(filter.AddKeys(batch).value());
  EXPECT_EQ(filter.new_tombstones_end(), Offset(6));
  ASSERT_TRUE(filter.Apply(batch).value());
  EXPECT_EQ(RecordsOf(batch.bytes), "1:young 4:=unkeyed 5:b 6:a=");
  EXPECT_FALSE(filter.Apply(batch).value());
}

TEST(CompactionFilter, KeepsTheRecordsAfterTheLastKeyThatFits) {
  CompactionFilter filter({Offset(0), Offset(0), Offset(4), /*key_bytes=*/1}, {});
  StoredBatch batch = Batch(0, "a=1 a=2 b=1 a=3");
  ASSERT_FALSE(filter.AddKeys(batch).value());
  EXPECT_EQ(filter.keys_end(), Offset(2));
  ASSERT_TRUE(filter.Apply(batch).value());
  EXPECT_EQ(RecordsOf(batch.bytes), "1:a=2 2:b=1 3:a=3");
}

TEST(CompactionFilter, KeepsTheLastCommittedSequenceIfAllLaterBatchesMayBeTruncated) {
  log::ProducerState producers;
  for (int offset = 3; offset < 8; ++offset) producers.AddBatch(Batch(offset, "a=4", 7).header);
  CompactionFilter filter({Offset(0), Offset(0), Offset(3), 1024}, producers.producers());
  std::vector<StoredBatch> batches = {Batch(0, "a=1", 7), Batch(1, "a=2", 7), Batch(2, "a=3")};
  for (const StoredBatch& batch : batches) ASSERT_TRUE(filter.AddKeys(batch).value());
  for (StoredBatch& batch : batches) ASSERT_TRUE(filter.Apply(batch).ok());
  EXPECT_FALSE(batches[0].header.has_producer());
  EXPECT_EQ(batches[1].header.count, 0);
  EXPECT_EQ(batches[1].header.base_sequence, 1);
}

StoredBatch InTransaction(StoredBatch batch) {
  batch.header.attributes |= kTransactionalAttribute;
  const Buffer bytes = WithHeader(batch.bytes, batch.header).bytes;
  return {log_testing::HeaderOf(bytes), bytes};
}

StoredBatch MarkerAt(int offset, bool commit) {
  const Buffer bytes = PatchBatch(
      MarkerBatch({ProducerId(7), ProducerEpoch(0), offset, commit}, LeaderEpoch(0), WallTime()),
      Offset(offset), LeaderEpoch(1));
  return {log_testing::HeaderOf(bytes), bytes};
}

TEST(CompactionFilter, RemovesAbortedRecordsAndExpiredMarkersExceptTheLast) {
  std::vector<StoredBatch> batches = {InTransaction(Batch(0, "a=1", 7)), MarkerAt(1, true),
                                      InTransaction(Batch(2, "a=2", 7)), MarkerAt(3, false)};
  log::ProducerState producers;
  for (const StoredBatch& batch : batches) producers.AddBatch(batch.header);
  CompactionFilter::Options options{Offset(0), Offset(4), Offset(4), 1024};
  options.aborted.Add(ProducerId(7), Offset(2), Offset(3));
  CompactionFilter filter(options, producers.producers());
  for (const StoredBatch& batch : batches) ASSERT_TRUE(filter.AddKeys(batch).value());
  for (StoredBatch& batch : batches) ASSERT_TRUE(filter.Apply(batch).ok());
  EXPECT_EQ(RecordsOf(batches[0].bytes), "0:a=1");
  EXPECT_FALSE(batches[0].header.is_transactional());
  EXPECT_FALSE(batches[1].header.is_control());
  EXPECT_EQ(batches[2].header.count, 0);
  EXPECT_TRUE(batches[3].header.is_control());
}

}  // namespace
}  // namespace conclave::compaction
