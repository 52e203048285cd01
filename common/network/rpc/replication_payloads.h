#ifndef CONCLAVE_COMMON_NETWORK_RPC_REPLICATION_PAYLOADS_H_
#define CONCLAVE_COMMON_NETWORK_RPC_REPLICATION_PAYLOADS_H_

#include "common/base/buffer/payload.h"
#include "common/network/rpc/replication_methods.h"
#include "conclave/internal/replication.pb.h"

namespace conclave {

template <>
struct PayloadPathOf<v1::LeaderMessage> {
  static constexpr PayloadPath kPath{v1::LeaderMessage::kPartitionsFieldNumber,
                                     v1::LeaderPartition::kBatchesFieldNumber};
};

}  // namespace conclave

// Zero-copy variants of the ReplicationService methods. The wire format is unchanged.
namespace conclave::replication_methods {

using LeaderMessage = WithPayloads<v1::LeaderMessage>;

inline constexpr Method<v1::FollowerMessage, LeaderMessage> kReplicateWithPayloads{kReplicate.name};

}  // namespace conclave::replication_methods

#endif  // CONCLAVE_COMMON_NETWORK_RPC_REPLICATION_PAYLOADS_H_
