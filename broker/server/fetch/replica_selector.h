#ifndef CONCLAVE_BROKER_SERVER_FETCH_REPLICA_SELECTOR_H_
#define CONCLAVE_BROKER_SERVER_FETCH_REPLICA_SELECTOR_H_

#include <array>
#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "broker/partition/replica_manager.h"
#include "broker/server/fetch/fetch_context.h"
#include "broker/server/fetch/fetch_mode.h"
#include "broker/server/services/partition_lookup.h"

namespace conclave::broker {

// Decides which replica serves a consumer that has named its rack (KIP-392), and counts the bytes
// that stay in the rack and that leave it.
//
// Not thread-safe; use it on the shard's executor. `replicas` must outlive it.
class ReplicaSelector {
 public:
  // Where a consumer is, seen from this broker.
  enum class ClientRack { kSame, kOther, kUnknown };

  explicit ReplicaSelector(ReplicaManager& replicas) : replicas_(replicas) {}

  // Returns the local replica if it is the leader, or a follower that may serve the client. For a
  // leader, the result may also name a preferred read replica: a follower in the client's rack that
  // has the `listener`. Errors: those of FindLeader() and CheckEpoch().
  absl::StatusOr<FetchSource> Select(const v1::FetchPartition& asked, const FetchMode& mode,
                                     const std::string& listener, Permissions& permissions);

  void CountSent(const FetchMode& mode, size_t bytes) {
    sent_bytes_[static_cast<size_t>(RackOf(mode))] += bytes;
  }
  uint64_t SentBytes(ClientRack rack) const { return sent_bytes_[static_cast<size_t>(rack)]; }

 private:
  ClientRack RackOf(const FetchMode& mode) const;
  // Returns the local follower replica if it can serve the requested offset in the client's leader
  // epoch; otherwise nullptr.
  const Replica* FindFollower(const v1::FetchPartition& asked, Permissions& permissions) const;
  BrokerId PreferredFollower(const Replica& leader, Offset offset, const std::string& rack,
                             const std::string& listener) const;

  ReplicaManager& replicas_;
  std::array<uint64_t, 3> sent_bytes_ = {};
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_REPLICA_SELECTOR_H_
