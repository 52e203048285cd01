#include "common/node/security/issuer_key_source.h"

#include <gmock/gmock.h>

#include "common/security/oidc/testing/fake_provider.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::security {
namespace {

TEST(IssuerKeySourceTest, StartsDuringAnOutageWithTheStoredKeys) {
  const SimScheduler scheduler;
  const SimClock clock(scheduler);
  FakeProvider provider;
  for (const bool is_outage : {false, true}) {
    if (is_outage) provider.pages.clear();
    IssuerKeySource source({"https://id", "conclave", ""}, testing::TempDir(),
                           std::make_unique<FakeProvider>(provider), clock);
    ASSERT_TRUE(source.Start().ok());
    source.Poll();
    v1::NodeSecurity security;
    source.Describe(security);
    EXPECT_NE(security.oidc_problem().empty(), is_outage);
    EXPECT_TRUE(source.verifier().Verify(provider.Token(), WallTime()).ok());
  }
  EXPECT_FALSE(IssuerKeySource::Check({"http://id", "conclave", ""}).ok());
}

}  // namespace
}  // namespace conclave::security
