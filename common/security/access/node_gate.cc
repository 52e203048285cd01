#include "common/security/access/node_gate.h"

#include <utility>

#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/data/config/ip_address.h"
#include "common/security/access/rule_guard.h"
#include "conclave/internal/caller.pb.h"

namespace conclave::security {

std::shared_ptr<NodeGate> OpenGate(Executor& executor) {
  return std::make_shared<NodeGate>(
      NodeGate::Options{SecurityConfig::Mode::kOpen, ClusterId(), executor});
}

void NodeGate::Admit(PeerProof proof, const std::string& caller, RequestContext context,
                     Executor& executor, Admitted done) {
  context.client_id = ToValidUtf8(std::string_view(proof.client_id).substr(0, 255));
  context.library = proof.library;
  if (!proof.forwarded_for.empty())
    context.forwarded_for = CanonicalIpAddress(proof.forwarded_for).value_or("");
  if (shared_.mode == SecurityConfig::Mode::kOpen) {
    ParseCaller(caller, context);
    return done(std::move(context));
  }
  authenticator_.FromProof(
      proof, context, executor,
      [this, caller, context, done = std::move(done)](absl::StatusOr<Login> login) mutable {
        if (!login.ok()) return done(login.status());
        context.login = *std::move(login);
        if (absl::Status accepted = AcceptCaller(caller, context); !accepted.ok())
          return done(accepted);
        done(std::move(context));
      });
}

absl::Status NodeGate::AcceptCaller(const std::string& caller, RequestContext& context) {
  if (caller.empty()) return absl::OkStatus();
  // If an unreadable caller were ignored, its request would have the permissions of the node.
  if (!v1::Caller().ParseFromString(caller)) {
    return MakeError(v1::INVALID_REQUEST, "the header conclave-caller-bin is malformed");
  }
  if (!context.login.node) {
    const bool is_enforced = shared_.mode == SecurityConfig::Mode::kEnforced;
    const char* const why =
        "only the nodes of this cluster may forward a request in the name of another client";
    ++shared_.denials;
    shared_.Audit({.kind = AuditEvent::Kind::kDenial,
                   .outcome = is_enforced ? "denied" : "would-deny",
                   .reason = why},
                  context);
    if (is_enforced) return MakeError(v1::CLUSTER_AUTHORIZATION_FAILED, why);
  }
  ParseCaller(caller, context);
  return absl::OkStatus();
}

std::shared_ptr<CallGuard> NodeGate::GuardOf(const MethodRule& rule,
                                             const RequestContext& context) {
  return std::make_shared<RuleGuard>(shared_, rule, context);
}

}  // namespace conclave::security
