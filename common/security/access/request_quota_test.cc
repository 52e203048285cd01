#include <gtest/gtest.h>

#include "common/security/access/gate_testing.h"

namespace conclave::security {
namespace {

class RequestQuotaTest : public GateTest {
 protected:
  RequestQuotaTest() : GateTest(SecurityConfig::Mode::kOpen) {
    v1::Quota of_users;
    of_users.mutable_entity()->set_user("");
    of_users.set_requests_per_second(2);
    security_.quotas.Edit().Put(of_users);
    v1::Quota of_addresses;
    of_addresses.mutable_entity()->set_ip("");
    of_addresses.set_connections_per_second(1);
    security_.quotas.Edit().Put(of_addresses);
    gate_->policy().Publish(security_);
    gate_->StartCountingClients();
  }

  // Returns the pause after many requests.
  Duration PauseOf(const MethodRule& rule, const RequestContext& client = {}) {
    const auto guard = gate_->GuardOf(rule, client);
    for (int i = 0; i < 100; ++i) guard->ChargeRequest();
    return guard->ChargeRequest();
  }

  const MethodRule metadata_{"/conclave.v1.MetadataService/GetMetadata"};
};

TEST_F(RequestQuotaTest, ThePauseAndTheDebtAreLimited) {
  EXPECT_EQ(PauseOf(metadata_), Duration::Seconds(1));
  EXPECT_EQ(gate_->clients().Snapshot(clock_.Now()).begin()->second.total().throttled, 99);
  scheduler_.RunFor(Duration::Seconds(2));
  EXPECT_EQ(gate_->GuardOf(metadata_, {})->ChargeRequest(), Duration());
}

TEST_F(RequestQuotaTest, NodesAdministratorsAndPartsAreFree) {
  const MethodRule alter("/conclave.v1.SecurityService/AlterQuotas");
  EXPECT_EQ(PauseOf(alter), Duration());
  EXPECT_EQ(PauseOf(alter.ForForwarding()), Duration());
  EXPECT_EQ(PauseOf(metadata_.ForPart()), Duration());
  EXPECT_EQ(PauseOf(MethodRule("/conclave.v1.TransactionPeerService/WriteMarkers")), Duration());
  EXPECT_EQ(PauseOf(metadata_, {.login = {.is_admin = true}}), Duration());
  EXPECT_EQ(gate_->clients().size(), 0u);
}

TEST_F(RequestQuotaTest, AConnectionWaitsAtMostOneSecond) {
  const auto connect = [&](const std::string& peer) {
    return gate_->GuardOf(metadata_, {.peer = peer})->ChargeConnection();
  };
  EXPECT_EQ(connect("10.0.0.1:1"), Duration());
  EXPECT_EQ(connect("10.0.0.1:2"), Duration::Seconds(1));
  EXPECT_EQ(connect("10.0.0.1:3"), std::nullopt);
  EXPECT_EQ(connect("10.0.0.2:1"), Duration());
}

}  // namespace
}  // namespace conclave::security
