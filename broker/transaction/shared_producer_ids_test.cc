#include "broker/transaction/shared_producer_ids.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/data/record/transaction_marker.h"

namespace conclave::transaction {
namespace {

class SharedProducerIdsTest : public testing::Test {
 protected:
  void Put(const std::string& id, int16_t epoch, v1::TransactionState state) {
    Transaction transaction;
    transaction.producer = {legacy_, ProducerEpoch(epoch)};
    transaction.state = state;
    image_.Apply(RecordOf(id, transaction));
  }
  std::vector<std::string> MustAbort() const { return SharedProducerIds(image_).MustAbort(image_); }

  const ProducerId legacy_{kFirstTransactionalProducerId};
  TransactionImage image_;
};

TEST_F(SharedProducerIdsTest, AnIdWithOneOwnerIsNotShared) {
  Put("a", 0, v1::TRANSACTION_STATE_ONGOING);
  EXPECT_FALSE(SharedProducerIds(image_).Contains(legacy_));
  EXPECT_THAT(MustAbort(), testing::IsEmpty());
}

TEST_F(SharedProducerIdsTest, OnlyATransactionAboveAllOtherEpochsMayCommit) {
  Put("a", 5, v1::TRANSACTION_STATE_ONGOING);
  Put("b", 4, v1::TRANSACTION_STATE_COMPLETE_COMMIT);
  EXPECT_TRUE(SharedProducerIds(image_).Contains(legacy_));
  EXPECT_THAT(MustAbort(), testing::IsEmpty());
  Put("b", 5, v1::TRANSACTION_STATE_COMPLETE_COMMIT);
  EXPECT_THAT(MustAbort(), testing::ElementsAre("a"));
  Put("b", 0, v1::TRANSACTION_STATE_ONGOING);
  EXPECT_THAT(MustAbort(), testing::ElementsAre("a", "b"));
}

}  // namespace
}  // namespace conclave::transaction
