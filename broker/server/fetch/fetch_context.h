#ifndef CONCLAVE_BROKER_SERVER_FETCH_FETCH_CONTEXT_H_
#define CONCLAVE_BROKER_SERVER_FETCH_FETCH_CONTEXT_H_

#include <cstdint>
#include <functional>
#include <optional>

#include "absl/status/statusor.h"
#include "broker/partition/reads/read_memory_limiter.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/bucket/bucket_service.h"
#include "broker/server/fetch/fetch_mode.h"
#include "broker/server/services/partition_lookup.h"
#include "common/base/executor/executor.h"

namespace conclave::broker {

class BucketService;

// The replica that serves a fetch on this broker.
struct FetchSource {
  const Replica* replica = nullptr;
  // If this is set, the client should fetch from that broker instead.
  BrokerId preferred = kNoBroker;
};

// The objects that a fetch request uses. The references must outlive the request.
struct FetchContext {
  // Returns the replica if this broker may answer as its leader, and if the leader epoch that the
  // client has sent is the current one. Errors: those of FindLeader() and CheckEpoch().
  std::function<absl::StatusOr<const Replica*>(const PartitionName&, std::optional<int32_t> epoch)>
      find_leader;
  const LocalPartitionRegistry& partitions;
  ReadScheduler& reads;
  ReadMemoryLimiter& budget;
  // The shard's executor.
  Executor& executor;
  // Chooses the leader or follower that serves a client with a rack. It replaces `find_leader` for
  // such clients; see ReplicaSelector::Select().
  std::function<absl::StatusOr<FetchSource>(const v1::FetchPartition&, const FetchMode&)>
      find_source = nullptr;
  std::function<void(const FetchMode&, size_t bytes)> count_sent = [](const FetchMode&, size_t) {};
  // True if the fetched bytes count in the traffic metrics. It is false for the web console, whose
  // reads must not change the traffic that it shows.
  bool counts_as_consumed = true;
  // Reads the records that are only in the bucket.
  BucketService* bucket = nullptr;
  // Returns the id of the cluster's current bucket.
  std::function<uint64_t()> bucket_id = nullptr;

  // Returns the leader replica for one partition of a request, such as a v1::FetchPartition.
  template <class Asked>
  absl::StatusOr<const Replica*> LeaderFor(const Asked& asked) const {
    return find_leader(
        {asked.topic(), asked.topic_id(), asked.partition()},
        asked.has_leader_epoch() ? std::optional(asked.leader_epoch()) : std::nullopt);
  }
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_FETCH_CONTEXT_H_
