#ifndef CONCLAVE_BROKER_SERVER_LINKS_SHARD_LINKS_H_
#define CONCLAVE_BROKER_SERVER_LINKS_SHARD_LINKS_H_

#include <memory>
#include <vector>

#include "broker/partition/replica_set.h"
#include "broker/server/bucket/bucket_service.h"
#include "broker/server/coordinators/peer_caller.h"
#include "common/base/types/strong_int.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/server.h"
#include "conclave/v1/link_reports.pb.h"

namespace conclave::broker {

class SourceAccess;

// Runs a PartitionCopy for each linked partition that a shard leads.
//
// Not thread-safe; use it on the shard's executor. The references must outlive it. Destroy it after
// all executors have stopped.
class ShardLinks {
 public:
  ShardLinks(ReplicaSet& replicas, BucketService& bucket, SourceAccess& access, PeerCaller& peers,
             FailoverCaller& controllers);
  ~ShardLinks();

  void AddMethods(MethodTable& table);
  // Call this when the metadata or the role of a replica has changed.
  void OnChange();
  // Returns one report for each link.
  std::vector<v1::LinkReport> Report() const;

 private:
  // This class is defined in the source file, so that the users of a shard need not compile it.
  class Copies;

  const std::unique_ptr<Copies> copies_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LINKS_SHARD_LINKS_H_
