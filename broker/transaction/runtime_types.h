#ifndef CONCLAVE_BROKER_TRANSACTION_RUNTIME_TYPES_H_
#define CONCLAVE_BROKER_TRANSACTION_RUNTIME_TYPES_H_

#include <set>
#include <string>
#include <variant>

#include "absl/status/status.h"
#include "broker/coordinator/actions.h"
#include "broker/coordinator/coordinator_errors.h"
#include "broker/coordinator/types.h"
#include "broker/transaction/image.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/transaction_marker.h"
#include "conclave/internal/transaction_peer.pb.h"
#include "conclave/v1/transaction.pb.h"

namespace conclave::transaction {

inline constexpr coordinator::Kind kTransactions{kTransactionStateTopic, "transactional id"};

// Tells the driver to answer a call. If the status is OK, the response has the type that belongs to
// the request.
struct Reply {
  using Response =
      std::variant<std::monostate, v1::TransactionalProducer, v1::VerifyTransactionResponse,
                   v1::AbortTransactionResponse, v1::TransactionDescription>;
  coordinator::RequestId request;
  absl::Status status;
  Response response;
};

// Tells the driver to write the marker to all these partitions and groups, and then to call
// MarkersWritten(). Retry every error. Skip a partition only if its topic is deleted, according to
// metadata that is at least as new as `metadata_index`.
struct WriteMarkers {
  std::string transactional_id;
  TransactionMarker marker;
  std::set<PartitionId> partitions;
  std::set<std::string> groups;
  LogIndex metadata_index;
};

// The types with which TransactionCoordinator uses CoordinatorRuntime.
struct RuntimeTypes {
  // A reply that is sent only after the replicas have confirmed that this broker still leads,
  // because a replaced coordinator may have stale state.
  struct ConfirmedReply {
    transaction::Reply reply;
  };
  // Starts to write a transaction's markers, once the decision to commit or abort is replicated.
  struct Decided {
    std::string transactional_id;
  };

  using Image = TransactionImage;
  using Reply = transaction::Reply;
  using Action = std::variant<coordinator::Append, coordinator::ConfirmLeadership,
                              coordinator::LogLine, Reply, WriteMarkers>;
  using Deferred = std::variant<Reply, ConfirmedReply, Decided>;
  struct Read {
    coordinator::RequestId request;
    Reply reply;
  };
};

}  // namespace conclave::transaction

#endif  // CONCLAVE_BROKER_TRANSACTION_RUNTIME_TYPES_H_
