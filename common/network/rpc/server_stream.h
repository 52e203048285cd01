#ifndef CONCLAVE_COMMON_NETWORK_RPC_SERVER_STREAM_H_
#define CONCLAVE_COMMON_NETWORK_RPC_SERVER_STREAM_H_

#include <cstddef>

#include "absl/status/status.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/request_context.h"

namespace conclave {

// The server's end of a typed stream, independent of the protocol. The operation that accepts the
// stream owns it and must destroy it on the operation's executor. A handler may do that from within
// its own methods; it is not called afterwards.
template <class In, class Out>
class TypedServerStream {
 public:
  virtual ~TypedServerStream() = default;

  // Starts the delivery of messages. Must be called once, on the operation's executor. `handler`
  // must outlive the stream. Its methods are called on that executor, OnClosed last.
  virtual void Start(MessageHandler<In>* handler) = 0;
  // Queues a message. The queue has no limit, so a sender that may be faster than its client must
  // check pending_bytes().
  virtual void Send(const Out& message) = 0;
  // Ends the stream with `status` after all queued messages. The handler still gets OnClosed().
  virtual void Finish(absl::Status status) = 0;
  // Stops or resumes reading. While reading is stopped, the network stores the client's messages.
  // When it accepts no more, the client's pending_bytes() grows.
  virtual void SetReading(bool reading) = 0;
  // The number of bytes that were passed to Send() but not yet taken by the network. If this
  // returns more than 0, OnDrained() will follow, unless the stream breaks.
  virtual size_t pending_bytes() const = 0;
  virtual const RequestContext& context() const = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_SERVER_STREAM_H_
