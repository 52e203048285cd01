#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_SERVICE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <utility>

#include "broker/partition/replica_manager.h"
#include "broker/server/coordinator/inter_broker_client.h"
#include "broker/server/fetch/fetch_service.h"
#include "broker/server/share/share_context.h"
#include "broker/server/share/share_partition_manager.h"
#include "broker/server/share/share_session.h"
#include "common/base/types/strong_int.h"
#include "common/network/rpc/gate.h"
#include "common/network/rpc/server.h"

namespace conclave::broker {

// Serves share sessions for the partitions that one shard leads.
//
// Not thread-safe; use it on the shard's executor, and destroy it after that has stopped.
class ShareService {
 public:
  explicit ShareService(ShareContext context) : context_(std::move(context)) {}

  void AddMethods(MethodTable& table);
  void OnMetadata() { drivers_.OnMetadata(); }

 private:
  void Accept(Gate& gate, std::unique_ptr<ShareSession::Stream> stream);

  ShareContext context_;
  SharePartitionManager drivers_{context_};
  uint64_t last_session_ = 0;
  std::map<uint64_t, ShareSession> sessions_;
};

// Builds a ShareContext from the services of a shard. The arguments must outlive the context.
ShareContext ShareContextOf(FetchService& fetches, ReplicaManager& replicas,
                            InterBrokerClient& peers);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_SERVICE_H_
