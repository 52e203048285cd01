#ifndef CONCLAVE_BROKER_LINK_CONNECTION_SOURCE_NETWORK_H_
#define CONCLAVE_BROKER_LINK_CONNECTION_SOURCE_NETWORK_H_

#include <cstdint>
#include <memory>
#include <string>

#include "common/base/executor/executor.h"
#include "common/base/types/strong_int.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::link {

// Opens connections to the Kafka listeners of other clusters. Production uses TCP and TLS, and the
// simulation uses its own network. Thread-safe.
class SourceNetwork {
 public:
  virtual ~SourceNetwork() = default;

  // Returns a stream to `endpoint` (host:port) without waiting. Its messages are Kafka's frames
  // without their lengths. It uses the TLS fields of `login`, and does not do SASL. The handler is
  // called on `executor`, in later tasks. If the connection fails, OnClosed() gets the reason.
  virtual std::unique_ptr<Stream> Connect(const std::string& endpoint, const v1::LinkLogin& login,
                                          Executor& executor, StreamHandler* handler) = 0;

  // Returns how many bytes a stream of this network has received, including those of an incomplete
  // frame. A network that delivers only whole frames returns 0. Call it on the stream's executor.
  virtual uint64_t ReceivedBytes(const Stream&) const { return 0; }
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_CONNECTION_SOURCE_NETWORK_H_
