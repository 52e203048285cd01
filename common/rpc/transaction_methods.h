#ifndef CONCLAVE_COMMON_RPC_TRANSACTION_METHODS_H_
#define CONCLAVE_COMMON_RPC_TRANSACTION_METHODS_H_

#include "common/rpc/method.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/transaction.pb.h"

namespace conclave::transaction_methods {

// The methods of TransactionService (proto/conclave/v1/transaction_service.proto).
inline constexpr Method<v1::FindTransactionCoordinatorRequest, v1::FindCoordinatorResponse>
    kFindTransactionCoordinator{"/conclave.v1.TransactionService/FindTransactionCoordinator"};
inline constexpr Method<v1::InitTransactionsRequest, v1::TransactionalProducer> kInitTransactions{
    "/conclave.v1.TransactionService/InitTransactions"};
inline constexpr Method<v1::AddToTransactionRequest, v1::AddToTransactionResponse>
    kAddToTransaction{"/conclave.v1.TransactionService/AddToTransaction"};
inline constexpr Method<v1::EndTransactionRequest, v1::TransactionalProducer> kEndTransaction{
    "/conclave.v1.TransactionService/EndTransaction"};
inline constexpr Method<v1::AbortTransactionRequest, v1::AbortTransactionResponse>
    kAbortTransaction{"/conclave.v1.TransactionService/AbortTransaction"};
inline constexpr Method<v1::AbortProducerTransactionRequest, v1::AbortTransactionResponse>
    kAbortProducerTransaction{"/conclave.v1.TransactionService/AbortProducerTransaction"};
inline constexpr Method<v1::DescribeTransactionRequest, v1::TransactionDescription>
    kDescribeTransaction{"/conclave.v1.TransactionService/DescribeTransaction"};
inline constexpr Method<v1::ListTransactionsRequest, v1::ListTransactionsResponse>
    kListTransactions{"/conclave.v1.TransactionService/ListTransactions"};
inline constexpr Method<v1::DescribeProducersRequest, v1::DescribeProducersResponse>
    kDescribeProducers{"/conclave.v1.TransactionService/DescribeProducers"};

// The methods of TransactionPeerService, which only brokers call.
inline constexpr Method<v1::VerifyTransactionRequest, v1::VerifyTransactionResponse>
    kVerifyTransaction{"/conclave.v1.TransactionPeerService/VerifyTransaction"};
inline constexpr Method<v1::FindTransactionRequest, v1::TransactionDescription> kFindTransaction{
    "/conclave.v1.TransactionPeerService/FindTransaction"};
inline constexpr Method<v1::AbortProducerTransactionRequest, v1::AbortTransactionResponse>
    kAbortAtCoordinator{"/conclave.v1.TransactionPeerService/AbortAtCoordinator"};
inline constexpr Method<v1::WriteMarkersRequest, v1::WriteMarkersResponse> kWriteMarkers{
    "/conclave.v1.TransactionPeerService/WriteMarkers"};
inline constexpr Method<v1::EndGroupTransactionRequest, v1::EndGroupTransactionResponse>
    kEndGroupTransaction{"/conclave.v1.TransactionPeerService/EndGroupTransaction"};

}  // namespace conclave::transaction_methods

#endif  // CONCLAVE_COMMON_RPC_TRANSACTION_METHODS_H_
