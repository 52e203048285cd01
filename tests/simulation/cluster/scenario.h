#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_SCENARIO_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_SCENARIO_H_

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/method.h"
#include "tests/simulation/cluster/cluster.h"

namespace conclave::cluster_sim {

using control_sim::ControlPlane;

inline constexpr Duration kTimeout = Duration::Seconds(30);
inline constexpr int kFirstBroker = ControlPlane::kControllers;

// A test with a single kind of fault in a simulated cluster. The parameter is the seed. Checks all
// invariants at the end.
class Scenario : public testing::TestWithParam<int> {
 protected:
  explicit Scenario(int brokers = 3, bool has_journal = true)
      : Scenario(OptionsOf(brokers, has_journal)) {}
  explicit Scenario(const ControlPlane::Options& options)
      : cluster_(static_cast<uint64_t>(GetParam()), options) {}

  ~Scenario() override { EXPECT_EQ(cluster_.violation(), ""); }

  static ControlPlane::Options OptionsOf(int brokers, bool has_journal) {
    ControlPlane::Options options;
    options.brokers = brokers;
    options.text = getenv("TRACE") != nullptr ? &std::cerr : nullptr;
    if (!has_journal) options.journal_file_bytes = 0;
    return options;
  }

  ControlPlane& plane() { return cluster_.plane(); }
  std::vector<int> Others(int broker) {
    std::vector<int> others;
    for (int node = kFirstBroker; node < plane().nodes(); ++node) {
      if (node != broker) others.push_back(node);
    }
    return others;
  }

  // Sends a value to the broker. `acknowledged_` contains the values that were acknowledged.
  void Send(int broker, const std::string& value, v1::Acks acks = v1::ACKS_ALL,
            Duration timeout = kTimeout) {
    ++open_;
    cluster_.Produce(broker, "t", 0, {value}, acks, timeout,
                     [this, value](const absl::Status& status, const auto&) {
                       --open_;
                       if (status.ok()) acknowledged_.push_back(value);
                       errors_.push_back(ErrorCodeOf(status));
                     });
  }
  void SendAndWait(int broker, const std::string& value) {
    Send(broker, value);
    ASSERT_TRUE(cluster_.RunUntil(kTimeout * 2, [this] { return open_ == 0; }));
  }

  // Sends one request to a node, and returns the answer.
  template <class Request, class Response>
  absl::StatusOr<Response> Ask(int node, const Method<Request, Response>& method,
                               const Request& request) {
    std::optional<absl::StatusOr<Response>> answer;
    CallMethod(cluster_.transport(), ControlPlane::EndpointTextOf(node), method, request,
               {.deadline = cluster_.scheduler().now() + kTimeout}, cluster_.executor(),
               [&answer](absl::StatusOr<Response> response) { answer = std::move(response); });
    cluster_.RunUntil(kTimeout * 2, [&answer] { return answer.has_value(); });
    return answer.value_or(absl::UnknownError("no answer: " + cluster_.violation()));
  }
  // Returns the findings of the active controller that have this problem.
  std::vector<v1::HealthFinding> Findings(v1::HealthProblem problem) {
    const auto health = Ask(plane().Active(), admin_methods::kGetHealth, v1::GetHealthRequest());
    EXPECT_TRUE(health.ok()) << health.status();
    std::vector<v1::HealthFinding> findings;
    for (int i = 0; health.ok() && i < health->findings_size(); ++i) {
      if (health->findings(i).problem() == problem) findings.push_back(health->findings(i));
    }
    return findings;
  }

  // Checks that the partition accepts records, that all replicas are in sync, and that each
  // acknowledged record is stored once.
  void ExpectWholeAndNothingLost() {
    ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(60), [this] { return cluster_.IsWhole("t"); }))
        << cluster_.violation() << plane().WhyNotWhole();
    SendAndWait(cluster_.LeaderOf("t", 0), "last");
    ASSERT_FALSE(acknowledged_.empty());
    EXPECT_EQ(acknowledged_.back(), "last") << v1::ErrorCode_Name(errors_.back());
    const auto all = cluster_.ReadAll("t", 0);
    for (const std::string& value : acknowledged_) {
      EXPECT_EQ(std::count(all.begin(), all.end(), value), 1) << value;
    }
  }

  Cluster cluster_;
  int open_ = 0;
  std::vector<std::string> acknowledged_;
  std::vector<v1::ErrorCode> errors_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_SCENARIO_H_
