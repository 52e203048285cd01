#include "broker/log/derived/aborted_transactions.h"

#include <gtest/gtest.h>

#include <vector>

#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_check.h"

namespace conclave::log {
namespace {

Buffer TransactionalBatch(int offset) {
  BatchBuilder builder;
  builder.Add(RecordView());
  builder.SetProducer(ProducerId(7), ProducerEpoch(0), offset);
  builder.SetTransactional();
  return PatchBatch(*builder.Finish(), Offset(offset), LeaderEpoch(1));
}

TEST(AbortedTransactionsTest, HidesOnlyAbortedBatchesAndKeepsTheirOffsets) {
  Buffer batches;
  for (const int offset : {0, 1, 2}) batches.Append(TransactionalBatch(offset));
  AbortedTransactions aborted;
  aborted.Add(ProducerId(7), Offset(1), Offset(2));
  aborted.Add(ProducerId(8), Offset(0), Offset(9));
  const auto run = CheckBatchRun(aborted.Hide(batches));
  ASSERT_TRUE(run.ok()) << run.status();
  std::vector<int32_t> counts;
  for (const PlacedBatch& batch : *run) counts.push_back(batch.header.count);
  EXPECT_EQ(counts, (std::vector{1, 0, 1}));
  EXPECT_FALSE((*run)[1].header.has_producer());
}

}  // namespace

}  // namespace conclave::log
