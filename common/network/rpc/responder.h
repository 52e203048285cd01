#ifndef CONCLAVE_COMMON_NETWORK_RPC_RESPONDER_H_
#define CONCLAVE_COMMON_NETWORK_RPC_RESPONDER_H_

#include <memory>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "common/network/rpc/any_message.h"

namespace conclave {

// Sends the response to one request. It can be called once, from any thread. All copies share the
// same response. If the last copy is destroyed without a call, the client receives NOT_READY.
class AnyResponder {
 public:
  using Done = absl::AnyInvocable<void(absl::StatusOr<AnyMessage>)>;

  explicit AnyResponder(Done done);

  void operator()(absl::StatusOr<AnyMessage> response);

 private:
  struct Answer;

  std::shared_ptr<Answer> answer_;
};

// An AnyResponder that takes only responses of the right type.
template <class Response>
class Responder : public AnyResponder {
 public:
  explicit Responder(AnyResponder any) : AnyResponder(std::move(any)) {}

  void operator()(absl::StatusOr<Response> response) {
    if (!response.ok()) return AnyResponder::operator()(response.status());
    AnyResponder::operator()(AnyMessage::Of(*std::move(response)));
  }
};

// Returns a responder that calls `done` with an absl::StatusOr<Response>.
template <class Response, class Done>
Responder<Response> RespondTo(Done done) {
  return Responder<Response>(
      AnyResponder([done = std::move(done)](absl::StatusOr<AnyMessage>&& response) mutable {
        done(TakeResponse<Response>(response));
      }));
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_RESPONDER_H_
