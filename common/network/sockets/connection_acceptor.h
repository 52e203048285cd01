#ifndef CONCLAVE_COMMON_NETWORK_SOCKETS_CONNECTION_ACCEPTOR_H_
#define CONCLAVE_COMMON_NETWORK_SOCKETS_CONNECTION_ACCEPTOR_H_

#include <functional>
#include <thread>
#include <vector>

#include "common/base/process/file_descriptor.h"

namespace conclave {

// Accepts connections on a thread of its own and passes them on. gRPC 1.51 cannot do this
// safely: it stops listening forever after the process has run out of file descriptors once
// (grpc#16058). This class keeps a reserve of file descriptors for other work and closes new
// connections that would use it. If no file descriptor is left at all, new connections wait in the
// kernel's queue.
class ConnectionAcceptor {
 public:
  // Called on the acceptor's thread for each connection. It takes ownership of `connection`, which
  // is a non-blocking socket.
  using Take = std::function<void(int listener, int connection)>;
  ConnectionAcceptor(std::vector<FileDescriptor> listeners, Take take);
  // Stops listening. After this returns, `take` is not called any more.
  ~ConnectionAcceptor();

 private:
  void Run();
  // Accepts waiting connections. Returns false if accepting fails for now, for example because the
  // process has no free file descriptor.
  bool AcceptSome(int listener);
  void PassOn(int listener, FileDescriptor connection);

  const std::vector<FileDescriptor> listeners_;
  const Take take_;
  const FileDescriptor stop_;  // An eventfd that ends the thread.
  std::thread thread_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_SOCKETS_CONNECTION_ACCEPTOR_H_
