#ifndef CONCLAVE_COMMON_NETWORK_RPC_REQUEST_ACCOUNT_H_
#define CONCLAVE_COMMON_NETWORK_RPC_REQUEST_ACCOUNT_H_

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/budget/fair_budget.h"
#include "common/base/buffer/buffer.h"
#include "common/network/rpc/request_context.h"

namespace google::protobuf {
class Descriptor;
}

namespace conclave {

// Returns the name under which a client gets its share of any budget. That is its user, or its host
// if it has not logged in.
std::string AccountOf(const RequestContext& client);

// Takes memory for the requests of one client from the node's budget (docs/decisions/0061). Weights
// follow common/base/budget/request_weight.h.
//
// The errors are INVALID_REQUEST for a request that is malformed or too heavy at any time, and
// OVERLOADED if there is no room for it now. Not thread-safe.
class RequestAccount {
 public:
  RequestAccount(const FairBudget& budget, const RequestContext& client);

  absl::StatusOr<FairBudget::Reservation> Reserve(size_t weight);
  // Call these two before a gRPC message of `method` is parsed.
  absl::StatusOr<FairBudget::Reservation> ReserveForCall(const char* method, const Buffer& request,
                                                         const google::protobuf::Descriptor& type);
  // A stream may remember what its messages name. So this object keeps the weight of the heaviest
  // one, unless it is a produce request.
  absl::Status ReserveForStream(const char* method, const Buffer& message,
                                const google::protobuf::Descriptor& type);
  // Call this as soon as a response, or a part of it, is built. `bytes` is its serialized size.
  // After an error, drop the response and send the error. That is NETWORK_EXCEPTION, because the
  // request may have had an effect. A small response gets nullptr.
  absl::StatusOr<FairBudget::Reservation> ReserveForResponse(size_t bytes);
  // Counts memory that a request has taken already.
  FairBudget::Reservation Charge(size_t bytes) { return budget_.Charge(client_, bytes); }

 private:
  FairBudget budget_;
  const std::string client_;
  FairBudget::Reservation kept_;
  size_t kept_weight_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_REQUEST_ACCOUNT_H_
