#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_GATE_TESTING_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_GATE_TESTING_H_

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "common/base/error/error.h"
#include "common/data/metadata/testing.h"
#include "common/security/access/node_gate.h"
#include "common/security/scram/scram_keys.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::security {

using conclave::metadata_testing::AclFor;

// A secured node's gate in virtual time. The user "ada" has the password "secret".
class GateTest : public testing::Test {
 protected:
  explicit GateTest(SecurityConfig::Mode mode = SecurityConfig::Mode::kEnforced)
      : gate_(std::make_shared<NodeGate>(NodeGate::Options{mode, cluster_, executor_, &audit_})) {
    SetPassword("secret");
  }

  void SetPassword(const std::string& password) {
    v1::User user;
    user.set_name("ada");
    *user.add_credentials() = CredentialOf(HashPassword(v1::SCRAM_MECHANISM_SHA_256, password));
    security_.users.Edit().Put(user);
    gate_->policy().Publish(security_);
  }
  void SetAcl(const v1::Acl& acl, bool exists = true) {
    exists ? security_.acls.Edit().Add(acl) : security_.acls.Edit().Remove(acl);
    gate_->policy().Publish(security_);
  }

  static PeerProof WithPassword(const std::string& pair) {
    return {.is_encrypted = true, .authorization = "Basic " + absl::Base64Escape(pair)};
  }
  static PeerProof WithCertificate(PeerCertificate certificate) {
    return {true, std::make_shared<PeerCertificate>(std::move(certificate))};
  }
  PeerProof OfBroker(int32_t id) const {
    return WithCertificate({.node = NodeName{cluster_, NodeRole::kBroker, id}});
  }

  absl::StatusOr<RequestContext> Admit(const PeerProof& proof,
                                       const std::string& peer = "10.0.0.1:1",
                                       const std::string& caller = "") {
    absl::StatusOr<RequestContext> result;
    gate_->Admit(proof, caller, {.peer = peer}, executor_,
                 [&](absl::StatusOr<RequestContext> context) { result = std::move(context); });
    scheduler_.RunFor(Duration::Milliseconds(1));
    return result;
  }

  const ClusterId cluster_ = ClusterId::FromRandom(1, 2);
  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  std::string audited_;
  AuditLog audit_{"broker-1", clock_,
                  [this](const std::string& line, bool) { audited_ += line + "\n"; }};
  const std::shared_ptr<NodeGate> gate_;
  SecurityMetadata security_;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_GATE_TESTING_H_
