#ifndef CONCLAVE_BROKER_SERVER_SHARES_SHARE_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_SHARES_SHARE_SERVICE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <utility>

#include "broker/partition/replica_set.h"
#include "broker/server/coordinators/peer_caller.h"
#include "broker/server/fetch/fetch_service.h"
#include "broker/server/shares/share_context.h"
#include "broker/server/shares/share_hosts.h"
#include "broker/server/shares/share_session.h"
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
  void OnMetadata() { hosts_.OnMetadata(); }

 private:
  void Accept(Gate& gate, std::unique_ptr<ShareSession::Stream> stream);

  ShareContext context_;
  ShareHosts hosts_{context_};
  uint64_t last_session_ = 0;
  std::map<uint64_t, ShareSession> sessions_;
};

// Returns the context of a real shard. The arguments must outlive it.
ShareContext ShareContextOf(FetchService& fetches, ReplicaSet& replicas, PeerCaller& peers);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARES_SHARE_SERVICE_H_
