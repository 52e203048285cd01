#ifndef CONCLAVE_RAFT_TRANSPORT_RAFT_TRANSPORT_H_
#define CONCLAVE_RAFT_TRANSPORT_RAFT_TRANSPORT_H_

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/base/types/owned_set.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/raft_methods.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"
#include "raft/core/types.h"
#include "raft/node/message_port.h"

namespace conclave::raft {

// Sends and receives a node's messages over a Transport. It has one outgoing stream for each
// controller, which it opens with the first message. After a stream breaks, it waits before it
// opens the next one, longer after each failure. `random` varies these pauses. It drops messages
// for a peer that cannot be reached or that has too many bytes pending.
//
// Must be used on `executor` only, and destroyed after the executor has stopped.
class RaftTransport : public MessagePort {
 public:
  struct Receiver {
    std::function<void(const v1::RaftMessage&)> on_message;
    // Called when the latest stream from `peer` broke.
    std::function<void(const ReplicaKey&)> on_stream_reset;
  };

  // The number of unsent bytes for one peer above which further messages are dropped.
  static constexpr size_t kMaxPendingBytes = 16 << 20;

  RaftTransport(Transport& transport, Executor& executor, const Random& random);
  ~RaftTransport() override;

  // Registers the RPC method that accepts the streams of other controllers.
  void AddMethods(MethodTable& table);
  // Sets the receiver of incoming messages. Until then they are dropped.
  void SetReceiver(Receiver receiver) { receiver_ = std::move(receiver); }

  void Send(const std::string& endpoint, const v1::RaftMessage& message) override;

 private:
  class Outbound;
  class Inbound;

  Transport& transport_;
  Executor& executor_;
  const Random random_;
  Receiver receiver_;
  std::map<std::pair<std::string, NodeId>, std::unique_ptr<Outbound>> outbound_;
  OwnedSet<Inbound> inbound_;
  // The latest incoming stream from each peer.
  std::map<ReplicaKey, Inbound*> newest_;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_TRANSPORT_RAFT_TRANSPORT_H_
