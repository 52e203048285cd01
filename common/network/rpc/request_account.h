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

// Returns the key under which memory budgets track a client: its user, or its host if it is
// unauthenticated.
std::string AccountOf(const RequestContext& client);

// Takes memory for the requests of one client from the node's budget (docs/decisions/0061). A
// weight is the estimated memory cost of a request; see common/base/budget/request_weight.h.
//
// The errors are INVALID_REQUEST for a request that is malformed or too large ever to be accepted,
// and OVERLOADED if there is no room for it now. Not thread-safe.
class RequestAccount {
 public:
  RequestAccount(const FairBudget& budget, const RequestContext& client);

  absl::StatusOr<FairBudget::Reservation> Reserve(size_t weight);
  // Reserves the memory to process a request. Call ReserveForCall() or ReserveForStream() before a
  // gRPC message of `method` is parsed.
  absl::StatusOr<FairBudget::Reservation> ReserveForCall(const char* method, const Buffer& request,
                                                         const google::protobuf::Descriptor& type);
  // Keeps memory reserved for the most expensive message of the stream so far, because the stream
  // may keep state for the items in a message. Produce requests are exempt.
  absl::Status ReserveForStream(const char* method, const Buffer& message,
                                const google::protobuf::Descriptor& type);
  // Reserves the memory of a response. Call this as soon as a response, or a part of it, is built.
  // `bytes` is its serialized size. After an error, drop the response and send the error. The error
  // is NETWORK_EXCEPTION, because the request may have had an effect. A small response needs no
  // reservation, and the result is then nullptr.
  absl::StatusOr<FairBudget::Reservation> ReserveForResponse(size_t bytes);
  // Charges the client's budget for memory that a request has already allocated. It cannot fail.
  FairBudget::Reservation Charge(size_t bytes) { return budget_.Charge(client_, bytes); }

 private:
  FairBudget budget_;
  const std::string client_;
  FairBudget::Reservation kept_;
  size_t kept_weight_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_REQUEST_ACCOUNT_H_
