#ifndef CONCLAVE_BROKER_SERVER_LINK_MIRROR_MANAGER_H_
#define CONCLAVE_BROKER_SERVER_LINK_MIRROR_MANAGER_H_

#include <memory>
#include <vector>

#include "broker/partition/replica_manager.h"
#include "broker/server/coordinator/inter_broker_client.h"
#include "common/base/types/strong_int.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/server.h"
#include "conclave/v1/link_reports.pb.h"

namespace conclave::broker {

class SourceClientFactory;

// Runs a PartitionMirror for each linked partition that a shard leads.
//
// Not thread-safe; use it on the shard's executor. The references must outlive it. Destroy it after
// all executors have stopped.
class MirrorManager {
 public:
  MirrorManager(ReplicaManager& replicas, SourceClientFactory& access, InterBrokerClient& peers,
                FailoverCaller& controllers);
  ~MirrorManager();

  void AddMethods(MethodTable& table);
  // Applies the settings of the links, and forgets deleted links.
  void OnMetadata();
  // Returns one report for each link.
  std::vector<v1::LinkReport> Report() const;

 private:
  // This class is defined in the source file, so that the users of a shard need not compile it.
  class Mirrors;

  const std::unique_ptr<Mirrors> mirrors_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LINK_MIRROR_MANAGER_H_
