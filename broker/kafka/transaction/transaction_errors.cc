#include "broker/kafka/transaction/transaction_errors.h"

#include "broker/kafka/exchange/errors.h"
#include "broker/kafka/group/group_errors.h"

namespace conclave::kafka {
namespace {

ErrorCode FencedError(ApiKey key, int16_t version) {
  const bool knows_fenced = key != ApiKey::kProduce && key != ApiKey::kTxnOffsetCommit &&
                            version >= (key == ApiKey::kInitProducerId ? 4 : 2);
  return knows_fenced ? ErrorCode::kProducerFenced : ErrorCode::kInvalidProducerEpoch;
}

ErrorCode AbortableError(ApiKey key, int16_t version) {
  return version >= (key == ApiKey::kProduce ? 11 : 4) ? ErrorCode::kTransactionAbortable
                                                       : ErrorCode::kInvalidTxnState;
}

}  // namespace

bool HasNewEpochs(ApiKey key, int16_t version) {
  if (key == ApiKey::kProduce) return version >= 12;
  return (key == ApiKey::kEndTxn || key == ApiKey::kTxnOffsetCommit) && version >= 5;
}

ErrorCode TransactionErrorOf(v1::ErrorCode code, ApiKey key, int16_t version) {
  switch (code) {
    case v1::PRODUCER_FENCED:
      return FencedError(key, version);
    // A producer of the first protocol cannot learn its new epoch.
    case v1::TRANSACTION_ABORTED:
      return HasNewEpochs(key, version) ? ErrorCode::kTransactionAbortable
                                        : FencedError(key, version);
    case v1::TRANSACTION_ABORTABLE:
      return AbortableError(key, version);
    case v1::CONCURRENT_TRANSACTIONS:
      return ErrorCode::kConcurrentTransactions;
    case v1::STALE_MEMBER_EPOCH:
    case v1::FENCED_MEMBER_EPOCH:
    case v1::GROUP_ID_NOT_FOUND:
      return ErrorCode::kIllegalGeneration;
    default:
      if (key != ApiKey::kProduce) return GroupErrorOf(code);
      return code == v1::COORDINATOR_NOT_AVAILABLE ? ErrorCode::kNotEnoughReplicas
                                                   : ToKafkaAtLeader(code);
  }
}

}  // namespace conclave::kafka
