#include "broker/transaction/duplicate_producer_ids.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/data/record/transaction_marker.h"

namespace conclave::transaction {
namespace {

class DuplicateProducerIdsTest : public testing::Test {
 protected:
  void Put(const std::string& id, int16_t epoch, v1::TransactionState state) {
    Transaction transaction;
    transaction.producer = {legacy_, ProducerEpoch(epoch)};
    transaction.state = state;
    image_.Apply(RecordOf(id, transaction));
  }
  std::vector<std::string> MustAbort() const {
    return DuplicateProducerIds(image_).MustAbort(image_);
  }

  const ProducerId legacy_{kFirstTransactionalProducerId};
  TransactionImage image_;
};

TEST_F(DuplicateProducerIdsTest, AnIdWithOneOwnerIsNotShared) {
  Put("a", 0, v1::TRANSACTION_STATE_ONGOING);
  EXPECT_FALSE(DuplicateProducerIds(image_).Contains(legacy_));
  EXPECT_THAT(MustAbort(), testing::IsEmpty());
}

TEST_F(DuplicateProducerIdsTest, OnlyATransactionAboveAllOtherEpochsMayCommit) {
  Put("a", 5, v1::TRANSACTION_STATE_ONGOING);
  Put("b", 4, v1::TRANSACTION_STATE_COMPLETE_COMMIT);
  EXPECT_TRUE(DuplicateProducerIds(image_).Contains(legacy_));
  EXPECT_THAT(MustAbort(), testing::IsEmpty());
  Put("b", 5, v1::TRANSACTION_STATE_COMPLETE_COMMIT);
  EXPECT_THAT(MustAbort(), testing::ElementsAre("a"));
  Put("b", 0, v1::TRANSACTION_STATE_ONGOING);
  EXPECT_THAT(MustAbort(), testing::ElementsAre("a", "b"));
}

}  // namespace
}  // namespace conclave::transaction
