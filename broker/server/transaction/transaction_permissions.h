#ifndef CONCLAVE_BROKER_SERVER_TRANSACTION_TRANSACTION_PERMISSIONS_H_
#define CONCLAVE_BROKER_SERVER_TRANSACTION_TRANSACTION_PERMISSIONS_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/permissions.h"
#include "conclave/internal/transaction_peer.pb.h"
#include "conclave/v1/transaction.pb.h"

namespace conclave::broker {

// Checks that the partitions exist, and that the client may write to them and read the groups.
// Returns the request for the coordinator. If a partition is refused, fills `refused` instead.
absl::StatusOr<v1::VerifyTransactionRequest> ResolveAddition(
    const v1::AddToTransactionRequest& request, const MetadataImage& image,
    Permissions& permissions, v1::AddToTransactionResponse& refused);

// Prepares `description` for a client: fills in the topic names. Removes deleted topics, and the
// topics and groups that the client may not describe.
void NameAndHide(v1::TransactionDescription& description, const MetadataImage& image,
                 Permissions& permissions);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TRANSACTION_TRANSACTION_PERMISSIONS_H_
