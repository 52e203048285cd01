#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_NODE_GATE_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_NODE_GATE_H_

#include <memory>
#include <string>

#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/config/security_config.h"
#include "common/network/rpc/gate.h"
#include "common/security/access/authenticator.h"
#include "common/security/access/policy_store.h"
#include "common/security/access/security_context.h"
#include "common/security/audit/audit_log.h"
#include "common/security/clients/client_table.h"
#include "common/security/oidc/token_verifier.h"

namespace conclave::security {

// Authenticates and authorizes the clients of a broker or a controller. It does no I/O itself, so
// simulations can run it. Thread-safe.
class NodeGate : public Gate {
 public:
  // The objects must outlive the gate, and `hashing` must stop before the gate is destroyed.
  struct Options {
    SecurityConfig::Mode mode;
    ClusterId cluster_id;
    // The executor that hashes passwords. If security is off (kOpen), only its clock is used.
    Executor& hashing;
    AuditLog* audit = nullptr;
    const TokenVerifier* tokens = nullptr;
  };

  explicit NodeGate(const Options& options)
      : shared_{options.mode, options.cluster_id, options.hashing.clock(), options.audit},
        authenticator_(shared_, options.hashing, options.tokens) {}

  void Admit(PeerProof proof, const std::string& caller, RequestContext context, Executor& executor,
             Admitted done) override;
  std::shared_ptr<CallGuard> GuardOf(const MethodRule& rule,
                                     const RequestContext& context) override;

  SecurityConfig::Mode mode() const { return shared_.mode; }
  PolicyStore& policy() { return shared_.policy; }
  Authenticator& authenticator() { return authenticator_; }
  const SecurityContext& shared() const { return shared_; }
  // Enables the per-client statistics in clients() for all later requests.
  void StartCountingClients() { shared_.counts_clients = true; }
  ClientTable& clients() { return shared_.clients; }

 private:
  // For a forwarded request, replaces the forwarding node in `context` by the original client.
  absl::Status AcceptCaller(const std::string& caller, RequestContext& context);

  SecurityContext shared_;
  Authenticator authenticator_;
};

// Returns a gate that needs no logins, but applies quotas. `executor` provides its clock.
std::shared_ptr<NodeGate> OpenGate(Executor& executor);

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_NODE_GATE_H_
