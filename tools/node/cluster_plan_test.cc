#include "tools/node/cluster_plan.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace conclave::tools {
namespace {

using ::testing::HasSubstr;

std::string PlanError(const std::vector<std::string>& controllers,
                      const std::vector<std::string>& brokers) {
  return std::string(ClusterPlan::Create(controllers, brokers).status().message());
}

TEST(ClusterPlanTest, ANodeWithAHostNameListensOnAllAddresses) {
  const auto plan = ClusterPlan::Create({"m1", "M2"}, {"m1"});
  ASSERT_TRUE(plan.ok()) << plan.status();
  EXPECT_THAT(plan->ConfigurationOf(plan->nodes()[2]), ::testing::EndsWith(R"(
broker.id = 1
data.dir = "data"
tls.dir = "broker-tls"
listener = "0.0.0.0:7400"
advertised.listener = "m1:7400"
http.listener = "0.0.0.0:7480"
kafka.listener = "0.0.0.0:9092"
kafka.advertised.listener = "m1:9092"
controllers = ["m1:7300", "m2:7300"]
)"));
}

TEST(ClusterPlanTest, AcceptsPortsAndIpv6) {
  const auto plan = ClusterPlan::Create({"fd00::1", "[fd00::2]", "[fd00::2]:1"}, {"10.0.0.1:5000"});
  ASSERT_TRUE(plan.ok()) << plan.status();
  EXPECT_EQ(plan->AddressList(NodeRole::kController),
            R"(["[fd00::1]:7300", "[fd00::2]:7300", "[fd00::2]:1"])");
  EXPECT_THAT(plan->ConfigurationOf(plan->nodes()[3]),
              HasSubstr("http.listener = \"10.0.0.1:5080\"\nkafka.listener = \"10.0.0.1:6000\""));
}

TEST(ClusterPlanTest, RefusesAddressesThatCannotWork) {
  for (const char* host : {"", "0.0.0.0", "::", "m1:0", "m1:65000", "m1:x", "a b", "a\"b"})
    EXPECT_THAT(PlanError({"c"}, {host}), HasSubstr("cannot be the address of a broker")) << host;
  EXPECT_THAT(PlanError({"c", "C"}, {"b"}),
              HasSubstr("controller-1 and controller-2 would both use c:7300"));
  EXPECT_THAT(PlanError({"m"}, {"m:7380"}), HasSubstr("would both use m:7380"));
  EXPECT_THAT(PlanError({"c"}, {}), HasSubstr("at least one"));
}

}  // namespace

}  // namespace conclave::tools
