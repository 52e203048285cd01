#ifndef CONCLAVE_COMMON_NETWORK_TCP_SEND_QUEUE_H_
#define CONCLAVE_COMMON_NETWORK_TCP_SEND_QUEUE_H_

#include <cstddef>
#include <deque>

#include "absl/status/status.h"
#include "common/base/buffer/buffer.h"
#include "common/network/tls/tls_session.h"

namespace conclave {

// The frames that a connection has not sent yet. It sends their slices without copying them. Not
// thread-safe.
class SendQueue {
 public:
  // Adds a frame, and puts its length before it.
  void Add(const Buffer& frame);

  // Writes to a non-blocking socket until the queue is empty or the socket is full. Returns
  // UNAVAILABLE if the connection is broken.
  absl::Status WriteTo(int socket);
  // Writes through TLS until the queue is empty or the socket is full. The session may keep unsent
  // bytes, too.
  absl::Status WriteTo(TlsSession& session);

  size_t bytes() const { return bytes_; }

 private:
  // Passes the next queued bytes to the TLS session for encryption.
  absl::Status Encrypt(TlsSession& session);
  void RemoveFront(size_t bytes);

  std::deque<Slice> slices_;
  size_t bytes_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TCP_SEND_QUEUE_H_
