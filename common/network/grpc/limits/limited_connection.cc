#include "common/network/grpc/limits/limited_connection.h"

#include <glog/logging.h>

#include "common/data/config/ip_address.h"

namespace conclave {

std::unique_ptr<LimitedConnection> LimitedConnection::Admit(GrpcLimits& limits,
                                                            const std::string& peer,
                                                            SocketReference socket) {
  const std::string host = HostOfPeer(peer);
  if (!limits.slots.Take(host)) {
    ++limits.refused_connections;
    LOG_EVERY_T(WARNING, 5) << "refused the gRPC client at " << host << ", because "
                            << limits.slots.ExplainRefusal(host, "grpc.max.connections");
    socket.Shutdown();
    return nullptr;
  }
  std::unique_ptr<LimitedConnection> connection(new LimitedConnection(limits, peer));
  limits.memory.Add(connection.get(), peer, host, [socket, host] {
    LOG_EVERY_T(WARNING, 1)
        << "closed a connection of the gRPC client at " << host
        << ", because unfinished requests and unread responses have too many bytes, and it had "
           "the most. Raise grpc.buffer.bytes if the client works correctly";
    socket.Shutdown();
  });
  return connection;
}

LimitedConnection::~LimitedConnection() {
  limits_.memory.Remove(this, peer_);
  limits_.slots.Release(HostOfPeer(peer_));
}

}  // namespace conclave
