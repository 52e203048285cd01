#ifndef CONCLAVE_COMMON_NETWORK_TCP_SOCKET_POLLER_H_
#define CONCLAVE_COMMON_NETWORK_TCP_SOCKET_POLLER_H_

#include <cstdint>
#include <map>
#include <thread>

#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/process/file_descriptor.h"

namespace conclave {

// Waits for sockets on a thread of its own, and reports on an executor when they become ready. The
// polling thread may run the executor's tasks itself (see LendingScope), so that a request usually
// needs no second thread.
//
// Use it on the executor, and destroy it after the executor has stopped.
class SocketPoller {
 public:
  // What has changed on a socket. An event is reported once, not as long as the state lasts.
  struct Events {
    bool readable = false;
    bool writable = false;
    // The peer will send no more bytes. Those that it has sent can still be read.
    bool peer_closed = false;
  };

  class Watcher {
   public:
    virtual ~Watcher() = default;
    // Called when the socket becomes ready. It may call SocketPoller::Remove().
    virtual void OnReady(Events events) = 0;
  };

  explicit SocketPoller(Executor& executor);
  ~SocketPoller();

  // Starts to watch a socket, and returns the id for Remove(). Returns OUT_OF_RESOURCES if the
  // kernel refuses that.
  absl::StatusOr<uint64_t> Add(int socket, Watcher& watcher);
  // Stops reporting events to a watcher. The caller must also close the watcher's socket.
  void Remove(uint64_t id) { watchers_.erase(id); }

 private:
  void Run();

  Executor& executor_;
  const FileDescriptor epoll_;
  // An eventfd that ends the thread. Its id is 0.
  const FileDescriptor stop_;
  uint64_t last_id_ = 0;
  std::map<uint64_t, Watcher*> watchers_;
  std::thread thread_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TCP_SOCKET_POLLER_H_
