#ifndef CONCLAVE_COMMON_NETWORK_RPC_HINT_REWRITER_H_
#define CONCLAVE_COMMON_NETWORK_RPC_HINT_REWRITER_H_

#include <functional>
#include <utility>

#include "absl/status/status.h"
#include "common/base/buffer/payload.h"
#include "conclave/v1/errors.pb.h"

namespace conclave {

// Rewrites the broker addresses in redirects (v1::NodeHint) for the clients of one listener.
// Services fill in the addresses of the default listener, which these clients may be unable to
// reach.
//
// Thread-safe if the function is.
class HintRewriter {
 public:
  explicit HintRewriter(std::function<void(v1::NodeHint&)> rewrite)
      : rewrite_(std::move(rewrite)) {}

  void Rewrite(google::protobuf::Message& message) const;
  template <class Message>
  void Rewrite(WithPayloads<Message>& carrying) const {
    Rewrite(carrying.message);
  }
  absl::Status Rewritten(const absl::Status& status) const;

 private:
  const std::function<void(v1::NodeHint&)> rewrite_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_HINT_REWRITER_H_
