#ifndef CONCLAVE_RAFT_NODE_MESSAGE_PORT_H_
#define CONCLAVE_RAFT_NODE_MESSAGE_PORT_H_

#include <string>

#include "conclave/internal/raft.pb.h"

namespace conclave::raft {

// Sends a node's messages to other controllers. Called on the node's executor; must not block.
class MessagePort {
 public:
  virtual ~MessagePort() = default;

  // Sends the message to the controller at `endpoint`, or drops it. Raft repeats important
  // messages.
  virtual void Send(const std::string& endpoint, const v1::RaftMessage& message) = 0;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_NODE_MESSAGE_PORT_H_
