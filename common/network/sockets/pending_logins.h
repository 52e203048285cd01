#ifndef CONCLAVE_COMMON_NETWORK_SOCKETS_PENDING_LOGINS_H_
#define CONCLAVE_COMMON_NETWORK_SOCKETS_PENDING_LOGINS_H_

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <thread>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"
#include "common/network/sockets/socket_reference.h"
#include "common/network/transport/transport.h"

namespace conclave {

class WorkAllowance;

// The connections of one listener that have not logged in yet. It limits their rate, their number,
// their time and their bytes, for every protocol, and gives each a WorkAllowance. It ends a
// connection with shutdown(2), so the owner of the socket needs to do nothing special. Connections
// are named as by PeerOf().
//
// Its thread sleeps while there are no such connections. Thread-safe.
class PendingLogins {
 public:
  struct Limits {
    // The limit for new connections from each IPv4 address, and from each IPv6 network with a
    // prefix of 64 bits.
    int connections_per_second = 200;
    // The limit for unauthenticated connections. Above it, the address with the most such
    // connections loses its oldest connection.
    size_t connections = 256;
    std::chrono::milliseconds time{10'000};
    // The limit for the bytes from all unauthenticated connections together. Above it, the
    // connection that has sent the most is evicted.
    uint64_t received_bytes = 48 << 20;
    // The limit for the refused calls of one unauthenticated connection.
    int refused_calls = 64;
  };

  // Creates the tracker of a listener's unauthenticated connections; nullptr if the listener
  // requires no login.
  static std::shared_ptr<PendingLogins> For(const ServerOptions& options, size_t connections);

  explicit PendingLogins(Limits limits);
  ~PendingLogins();

  // Registers a new connection. If it returns false, the caller must close the socket.
  bool Admit(int socket);
  // Marks a connection as authenticated, which lifts the limits of this class. It is cheap enough
  // to call for every request.
  void MarkLoggedIn(const std::string& peer);
  // Counts a call that has ended without a login.
  void CountRefusedCall(const std::string& peer);

  bool empty() const { return size_ == 0; }

 private:
  using SteadyTime = std::chrono::steady_clock::time_point;
  struct Connection {
    SocketReference socket;
    std::string source;
    SteadyTime accepted_at;
    std::shared_ptr<WorkAllowance> work;
    int refused_calls = 0;
  };
  // The connections that one address has opened in the current second.
  struct Recent {
    int connections = 0;
    // These connections share one WorkAllowance::Pool, so an attacker cannot renew it by
    // reconnecting.
    std::shared_ptr<std::atomic<int64_t>> work;
  };
  using Connections = std::map<std::string, Connection>;

  Recent& RecentOf(const std::string& source, SteadyTime now) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void MakeRoom() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Evict(Connections::iterator connection, const char* reason)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Remove(Connections::iterator connection) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Run();
  void RemoveClosedAndLate() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void LimitBytes() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const Limits limits_;
  Mutex mutex_;
  CondVar wake_;
  Connections connections_ ABSL_GUARDED_BY(mutex_);
  std::map<std::string, int> pending_by_source_ ABSL_GUARDED_BY(mutex_);
  std::map<std::string, Recent> recent_by_source_ ABSL_GUARDED_BY(mutex_);
  SteadyTime second_began_ ABSL_GUARDED_BY(mutex_);
  bool is_stopping_ ABSL_GUARDED_BY(mutex_) = false;
  std::atomic<size_t> size_ = 0;
  std::thread thread_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_SOCKETS_PENDING_LOGINS_H_
