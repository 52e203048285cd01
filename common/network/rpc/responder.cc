#include "common/network/rpc/responder.h"

#include "common/base/error/error.h"

namespace conclave {

struct AnyResponder::Answer {
  explicit Answer(Done d) : done(std::move(d)) {}
  ~Answer() {
    if (!done) return;
    done(MakeError(v1::NOT_READY, "the node is stopping and did not process the request"));
  }
  Answer(const Answer&) = delete;
  Answer& operator=(const Answer&) = delete;

  Done done;
};

AnyResponder::AnyResponder(Done done) : answer_(std::make_shared<Answer>(std::move(done))) {}

void AnyResponder::operator()(absl::StatusOr<AnyMessage> response) {
  const std::shared_ptr<Answer> answer = std::exchange(answer_, nullptr);
  std::exchange(answer->done, nullptr)(std::move(response));
}

}  // namespace conclave
