#include "broker/kafka/transaction/producer_apis.h"

#include <gtest/gtest.h>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/base/error/error.h"
#include "common/network/rpc/transaction_methods.h"

namespace conclave::kafka {

namespace {

using KafkaEndTxnTest = KafkaTest;

TEST_F(KafkaEndTxnTest, ACommitBeforeItsRecordsMayBeRepeatedOnceInEachEpoch) {
  Provide(transaction_methods::kEndTransaction,
          [](const auto&) { return MakeError(v1::INVALID_TXN_STATE, "no transaction is open"); });
  EndTxnRequest request;
  request.transactional_id = "id";
  request.producer_id = 7;
  request.committed = true;
  EXPECT_EQ(Ask(4, request).error_code, ErrorCode::kInvalidTxnState);
  for (request.producer_epoch = 0; request.producer_epoch < 2; ++request.producer_epoch) {
    EXPECT_EQ(Ask(5, request).error_code, ErrorCode::kConcurrentTransactions);
    EXPECT_EQ(Ask(5, request).error_code, ErrorCode::kInvalidTxnState);
  }
}

}  // namespace

}  // namespace conclave::kafka
