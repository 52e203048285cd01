#ifndef CONCLAVE_COMMON_NETWORK_RPC_GATE_H_
#define CONCLAVE_COMMON_NETWORK_RPC_GATE_H_

#include <memory>
#include <string>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "common/base/budget/fair_budget.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/call_guard.h"
#include "common/network/rpc/method_rule.h"
#include "common/network/rpc/request_context.h"
#include "common/network/transport/peer_proof.h"

namespace conclave {

// Decides who a client is and what it may do. The nodes use the subclass in common/security.
//
// Thread-safe.
class Gate {
 public:
  using Admitted = absl::AnyInvocable<void(absl::StatusOr<RequestContext>)>;

  virtual ~Gate() = default;

  // Authenticates a client by the credentials in `proof`, and adds its login to `context`. For a
  // forwarded request, `caller` describes the original client. `done` is called before this
  // returns, or later on `executor`.
  virtual void Admit(PeerProof proof, const std::string& caller, RequestContext context,
                     Executor& executor, Admitted done) = 0;

  // Returns the object that checks the permissions and quotas of one request or stream. `rule` must
  // outlive the result.
  virtual std::shared_ptr<CallGuard> GuardOf(const MethodRule& rule, const RequestContext&) = 0;

  // The memory for the requests in progress, in all protocols; see RequestAccount. A broker sets
  // the limit to request.memory.bytes.
  FairBudget& request_memory() { return request_memory_; }
  // The memory that sessions and connections keep between requests; see SessionAccount. Its limit
  // equals the limit of request_memory().
  FairBudget& session_memory() { return session_memory_; }
  void SetMemoryLimits(size_t bytes) {
    request_memory_.SetLimit(bytes);
    session_memory_.SetLimit(bytes);
  }

 private:
  FairBudget request_memory_{size_t{512} << 20};
  FairBudget session_memory_{size_t{512} << 20};
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_GATE_H_
