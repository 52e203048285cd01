#ifndef CONCLAVE_COMMON_NETWORK_RPC_SESSION_ACCOUNT_H_
#define CONCLAVE_COMMON_NETWORK_RPC_SESSION_ACCOUNT_H_

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/budget/fair_budget.h"
#include "common/network/rpc/request_context.h"

namespace conclave {

// Reserves memory for the state that one session or connection keeps between its requests. The
// budget is Gate::session_memory(). The error is OVERLOADED if the client has used up its share.
// Not thread-safe.
class SessionAccount {
 public:
  SessionAccount(const FairBudget& budget, const RequestContext& client);

  // Sets the number of reserved bytes. The destructor releases them. Only growth can fail; the old
  // size then stays.
  absl::Status Resize(size_t bytes);
  size_t size() const { return size_; }
  // Reserves memory separately from Resize(), until the returned reservation is destroyed.
  absl::StatusOr<FairBudget::Reservation> Reserve(size_t bytes);
  // The client's name from AccountOf().
  const std::string& client() const { return client_; }

 private:
  FairBudget budget_;
  const std::string client_;
  size_t size_ = 0;
  FairBudget::Reservation kept_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_SESSION_ACCOUNT_H_
