#include "broker/kafka/transaction/transaction_errors.h"

#include <gtest/gtest.h>

namespace conclave::kafka {
namespace {

TEST(TransactionErrorsTest, EachVersionGetsOnlyCodesThatItKnows) {
  EXPECT_EQ(TransactionErrorOf(v1::PRODUCER_FENCED, ApiKey::kEndTxn, 1),
            ErrorCode::kInvalidProducerEpoch);
  EXPECT_EQ(TransactionErrorOf(v1::PRODUCER_FENCED, ApiKey::kEndTxn, 2),
            ErrorCode::kProducerFenced);
  EXPECT_EQ(TransactionErrorOf(v1::PRODUCER_FENCED, ApiKey::kInitProducerId, 3),
            ErrorCode::kInvalidProducerEpoch);
  EXPECT_EQ(TransactionErrorOf(v1::PRODUCER_FENCED, ApiKey::kProduce, 13),
            ErrorCode::kInvalidProducerEpoch);
  EXPECT_EQ(TransactionErrorOf(v1::TRANSACTION_ABORTABLE, ApiKey::kProduce, 10),
            ErrorCode::kInvalidTxnState);
  EXPECT_EQ(TransactionErrorOf(v1::TRANSACTION_ABORTABLE, ApiKey::kProduce, 11),
            ErrorCode::kTransactionAbortable);
  EXPECT_EQ(TransactionErrorOf(v1::COORDINATOR_NOT_AVAILABLE, ApiKey::kProduce, 10),
            ErrorCode::kNotEnoughReplicas);
}

TEST(TransactionErrorsTest, OnlyTheSecondProtocolContinuesAfterATimeout) {
  EXPECT_EQ(TransactionErrorOf(v1::TRANSACTION_ABORTED, ApiKey::kEndTxn, 4),
            ErrorCode::kProducerFenced);
  EXPECT_EQ(TransactionErrorOf(v1::TRANSACTION_ABORTED, ApiKey::kEndTxn, 5),
            ErrorCode::kTransactionAbortable);
}

// After REQUEST_TIMED_OUT or KAFKA_STORAGE_ERROR, librdkafka would abort a commit that may succeed.
TEST(TransactionErrorsTest, ACommitWithAnUnknownOutcomeIsRepeated) {
  for (const auto code : {v1::REQUEST_TIMED_OUT, v1::STORAGE_ERROR, v1::OUT_OF_RESOURCES,
                          v1::NOT_ENOUGH_REPLICAS_AFTER_APPEND, v1::LEADER_CHANGED_AFTER_APPEND}) {
    const ErrorCode sent = TransactionErrorOf(code, ApiKey::kEndTxn, 1);
    EXPECT_TRUE(sent == ErrorCode::kNotCoordinator || sent == ErrorCode::kCoordinatorNotAvailable)
        << code;
  }
}

}  // namespace

}  // namespace conclave::kafka
