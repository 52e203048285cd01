#include "common/network/grpc/limits/connection_watcher.h"

#include <pthread.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "absl/strings/str_replace.h"
#include "common/base/types/time.h"
#include "common/network/sockets/listening_sockets.h"

namespace conclave {
namespace {

// Converts the result of PeerOf() into the name that gRPC gives the peer of a call.
std::string GrpcNameOf(const std::string& address) {
  return (address.starts_with('[') ? "ipv6:" : "ipv4:") +
         absl::StrReplaceAll(address, {{"[", "%5B"}, {"]", "%5D"}});
}

}  // namespace

ConnectionWatcher::ConnectionWatcher(GrpcLimits& limits)
    : limits_(limits), thread_([this] { Run(); }) {}

ConnectionWatcher::~ConnectionWatcher() {
  {
    const MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  stop_.NotifyAll();
  thread_.join();
}

bool ConnectionWatcher::Admit(int socket) {
  const SocketReference reference(socket);
  auto connection = LimitedConnection::Admit(limits_, GrpcNameOf(PeerOf(socket)), reference);
  if (connection == nullptr) return false;
  const MutexLock lock(mutex_);
  watched_.emplace_back(limits_.memory, std::move(connection), reference);
  return true;
}

void ConnectionWatcher::Run() {
  pthread_setname_np(pthread_self(), "grpc-limits");
  const MutexLock lock(mutex_);
  while (!is_stopping_) {
    // The pause grows with the number of sockets, so that this thread needs little processor time.
    const std::chrono::milliseconds pause(50 + watched_.size() / 10);
    stop_.WaitFor(mutex_, pause);
    std::erase_if(watched_, [](const Watched& watched) { return !watched.socket.IsOpen(); });
    for (Watched& watched : watched_) {
      const uint64_t delivered = watched.charge.delivered_bytes();
      if (const uint64_t received = watched.socket.ReceivedBytes(); received != 0)
        watched.charge.Set(
            watched.unread.Update(received, delivered, Duration::Milliseconds(pause.count())));
    }
  }
}

}  // namespace conclave
