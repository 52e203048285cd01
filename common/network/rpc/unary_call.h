#ifndef CONCLAVE_COMMON_NETWORK_RPC_UNARY_CALL_H_
#define CONCLAVE_COMMON_NETWORK_RPC_UNARY_CALL_H_

#include <functional>
#include <memory>

#include "absl/status/status.h"
#include "common/base/buffer/buffer.h"
#include "common/network/rpc/request_context.h"
#include "common/network/transport/transport.h"

namespace conclave {

// Sends the response of a unary call. Thread-safe. Only the first call of Reply() or Finish() has
// an effect.
class UnaryAnswer {
 public:
  virtual ~UnaryAnswer() = default;
  virtual void Reply(Buffer response) = 0;
  virtual void Finish(absl::Status status) = 0;
};

using UnaryHandler =
    std::function<void(Buffer request, RequestContext context, std::shared_ptr<UnaryAnswer>)>;
// Takes ownership of a stream whose client has been admitted.
using AdmittedAcceptor = std::function<void(std::unique_ptr<ServerStream>, RequestContext)>;

// Returns an acceptor for the streams of a unary method. It reads the one message of each stream
// and passes it to `handle`. The acceptor owns the open calls. Destroy it after the method's
// executor has stopped; this abandons the open calls.
AdmittedAcceptor UnaryAcceptor(UnaryHandler handle);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_UNARY_CALL_H_
