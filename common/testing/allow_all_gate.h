#ifndef CONCLAVE_COMMON_TESTING_ALLOW_ALL_GATE_H_
#define CONCLAVE_COMMON_TESTING_ALLOW_ALL_GATE_H_

#include <memory>
#include <string>
#include <utility>

#include "common/network/rpc/allow_all_guard.h"
#include "common/network/rpc/gate.h"

namespace conclave {

// Checks nothing, and believes every forwarded principal.
class AllowAllGate : public Gate {
 public:
  void Admit(PeerProof, const std::string& caller, RequestContext context, Executor&,
             Admitted done) override {
    ParseCaller(caller, context);
    done(std::move(context));
  }
  std::shared_ptr<CallGuard> GuardOf(const MethodRule&, const RequestContext&) override {
    return std::make_shared<AllowAllGuard>();
  }
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_TESTING_ALLOW_ALL_GATE_H_
