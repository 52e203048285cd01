#include "broker/log/derived/producer_state.h"

#include <gtest/gtest.h>

#include "common/data/record/batch_builder.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::log {
namespace {

class ProducerStateTest : public testing::Test {
 protected:
  using Kind = SequenceCheck::Kind;

  BatchHeader Batch(int32_t sequence) const {
    BatchBuilder builder;
    builder.Add(RecordView());
    builder.SetProducer(id_, ProducerEpoch(0), sequence);
    if (IsTransactionalProducer(id_)) builder.SetTransactional();
    return *ParseBatchHeader(*builder.Finish(), 0);
  }
  void Append(BatchHeader header) {
    header.base_offset = end_;
    ++end_;
    state_.AddBatch(header);
    transactions_.AddBatch(header);
  }
  void Commit() {
    Append(*ParseBatchHeader(MarkerBatch({id_, ProducerEpoch(0), 1, true}, {}, {}), 0));
  }

  ProducerId id_{kFirstTransactionalProducerId};
  Offset end_;
  ProducerState state_;
  TransactionIndex transactions_;
};

TEST_F(ProducerStateTest, ABatchWithALegacyIdIsNoDuplicateOfAnEndedTransaction) {
  Append(Batch(0));
  EXPECT_EQ(state_.Classify(Batch(0)).kind, Kind::kDuplicate);
  Commit();
  EXPECT_EQ(state_.Classify(Batch(0)).kind, Kind::kOutOfOrder);
  EXPECT_EQ(state_.Classify(Batch(1)).kind, Kind::kNew);
}

TEST_F(ProducerStateTest, AProducerWithAnOpenTransactionNeverExpires) {
  Append(Batch(0));
  EXPECT_EQ(state_.Expire({end_, end_}, transactions_), 0u);
  Commit();
  EXPECT_EQ(state_.Expire({end_, Offset(1)}, transactions_), 0u);
  EXPECT_EQ(state_.Expire({end_, end_}, transactions_), 1u);
}

TEST_F(ProducerStateTest, BatchesFromBeforeANewStartOfTheSequenceAreNoOriginals) {
  id_ = ProducerId(1);
  for (const int32_t sequence : {0, 1, 2, 0}) Append(Batch(sequence));
  EXPECT_EQ(state_.Classify(Batch(0)).duplicate_of, Offset(3));
  EXPECT_EQ(state_.Classify(Batch(1)).kind, Kind::kNew);
  EXPECT_EQ(state_.Classify(Batch(2)).kind, Kind::kOutOfOrder);
}

}  // namespace
}  // namespace conclave::log
