#ifndef CONCLAVE_COMMON_NETWORK_SOCKETS_SOCKET_REFERENCE_H_
#define CONCLAVE_COMMON_NETWORK_SOCKETS_SOCKET_REFERENCE_H_

#include <sys/types.h>

#include <cstdint>

namespace conclave {

// Refers to a TCP socket that another part of the process owns, and may close at any time. The
// methods do nothing after that, even if the descriptor has been reused. Thread-safe.
class SocketReference {
 public:
  // `socket` must be open.
  explicit SocketReference(int socket);

  bool IsOpen() const { return Is(socket_); }
  // Ends the connection. Its owner then reads the end of the input, and closes the socket.
  void Shutdown() const;
  // Returns the number of bytes that have arrived, or 0 if that is not known.
  uint64_t ReceivedBytes() const;

 private:
  bool Is(int descriptor) const;

  int socket_;
  dev_t device_ = 0;
  ino_t inode_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_SOCKETS_SOCKET_REFERENCE_H_
