#include "broker/server/routing/router.h"

#include <gtest/gtest.h>

#include "common/network/rpc/admin_methods.h"
#include "common/testing/allow_all_gate.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"

namespace conclave::broker {
namespace {

TEST(RouterDeathTest, AShardMustOfferExactlyTheRoutedMethods) {
  SimScheduler scheduler;
  SimClock clock(scheduler);
  SimExecutor executor(scheduler, clock);
  Router router(BrokerId(1), {}, executor);
  MethodTable table(std::make_shared<AllowAllGate>());
  router.AddMethods(table);
  std::set<std::string> methods = table.Names();
  Router::CheckRoutes(methods);
  methods.insert(admin_methods::kDescribeBroker.name);
  EXPECT_DEATH(Router::CheckRoutes(methods), "DescribeBroker, but its route does not lead");
  methods.erase(admin_methods::kDeleteRecords.name);
  EXPECT_DEATH(Router::CheckRoutes(methods), "DeleteRecords leads to the shards, but");
}

}  // namespace
}  // namespace conclave::broker
