#include "tests/simulation/operator/simulation.h"

#include <glog/logging.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/network/rpc/method_rule.h"
#include "tests/simulation/operator/request_forms.h"

namespace conclave::operator_sim {
namespace {

TEST(OperatorSimulationTest, KeepsTheRulesAndEachMethodSucceedsSometimes) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  cluster_sim::Coverage sum;
  const auto failing_methods = [&sum] {
    std::vector<std::string> names;
    for (const RequestForm& form : RequestForms()) {
      const std::string name(DescriptorOf(form.method).name());
      // This method needs a stopped broker without replicas, which these few seeds do not have.
      if (name != "UnregisterBroker" && sum[name] == 0) names.push_back(name);
    }
    return names;
  };
  // Some methods succeed only after another one, such as AlterRoles after the user's creation.
  for (uint64_t seed = 1; seed <= 40 || (seed <= 100 && !failing_methods().empty()); ++seed) {
    const cluster_sim::RunResult result = RunSeed(seed);
    EXPECT_EQ(result.violation, "") << ReplayCommand(seed);
    sum += result.coverage;
  }
  EXPECT_EQ(failing_methods(), std::vector<std::string>()) << "these have always failed";
  for (const char* event :
       {"clean promotions", "dead letters found", "disks replaced", "polled", "quorums recovered",
        "records audited", "restores", "transactions committed", "unclean elections"})
    EXPECT_GT(sum[event], 0u) << event;
}

TEST(OperatorSimulationTest, ASeedDeterminesTheRun) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  EXPECT_EQ(RunSeed(7).trace_hash, RunSeed(7).trace_hash);
}

TEST(OperatorSimulationTest, EachPairOfFeaturesMeets) {
  std::map<std::string, int> counts;
  for (uint64_t seed = 1; seed <= 1'000; ++seed) {
    const auto features = FeaturesOf(seed);
    for (const auto& [a, has_a] : features) {
      for (const auto& [b, has_b] : features) counts[a + " and " + b] += has_a && has_b;
    }
  }
  for (const auto& [pair, count] : counts) EXPECT_GE(count, 10) << pair;
}

}  // namespace
}  // namespace conclave::operator_sim
