#include "common/node/monitoring/monitoring.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave {
namespace {

constexpr Metric kFirst{"first", MetricType::kGauge, "The first part."};
constexpr Metric kLater{"later", MetricType::kGauge, "Known later."};
constexpr Metric kOwn{"own", MetricType::kGauge, "Thread-safe."};

class MonitoringTest : public testing::Test {
 protected:
  MonitoringTest() { monitoring_.Protect(Monitoring::Protection::AllowAll()); }

  HttpResponse Get(const std::string& path, std::map<std::string, std::string> query = {}) {
    std::optional<HttpResponse> response;
    monitoring_.Handle({path, std::move(query)},
                       [&](const std::function<HttpResponse()>& text) { response = text(); });
    scheduler_.RunFor(Duration::Seconds(1));
    return response.value_or(HttpResponse{0, "no response"});
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor first_{scheduler_, clock_};
  SimExecutor second_{scheduler_, clock_};
  std::string why_not_ready_;
  Monitoring monitoring_{
      {{first_, [](MetricSamples& samples) { samples.Add(kFirst, 1); }},
       {second_, [](MetricSamples&) {},
        [this](MetricSamples& samples, const std::function<void()>& done) {
          second_.PostAfter(Duration::Milliseconds(100), [&samples, done] {
            samples.Add(kLater, 2);
            done();
          });
        },
        [](const std::string& topic, MetricSamples& samples, const std::function<void()>& done) {
          samples.Add(kLater, 4, {{"topic", topic}});
          done();
        }}},
      [](MetricSamples& samples) { samples.Add(kOwn, 3); },
      [this](bool in_sync) { return in_sync ? "a replica is missing" : why_not_ready_; }};
};

TEST_F(MonitoringTest, CollectsTheMetricsOfAllParts) {
  const HttpResponse response = Get("/metrics");
  EXPECT_EQ(response.status, 200);
  for (const char* line : {"\nfirst 1\n", "\nlater 2\n", "\nown 3\n"}) {
    EXPECT_NE(response.body.find(line), std::string::npos) << response.body;
  }
}

TEST_F(MonitoringTest, ServesThePartitionsOfNamedTopicsOnly) {
  EXPECT_EQ(Get("/metrics/partitions", {{"topic", "t,u,t"}}).body,
            "# HELP later Known later.\n# TYPE later gauge\nlater{topic=\"t\"} "
            "4\nlater{topic=\"u\"} 4\n");
  EXPECT_EQ(Get("/metrics/partitions").status, 400);
  EXPECT_EQ(Get("/metrics/partitions", {{"topic", ""}}).status, 400);
}

TEST_F(MonitoringTest, ReadinessHasAReason) {
  EXPECT_EQ(Get("/readyz").status, 200);
  EXPECT_EQ(Get("/readyz", {{"in-sync", "1"}}).status, 503);
  why_not_ready_ = "the broker is stopping";
  const HttpResponse response = Get("/readyz");
  EXPECT_EQ(response.status, 503);
  EXPECT_EQ(response.body, "the broker is stopping\n");
  EXPECT_EQ(Get("/livez").status, 200) << "the process itself works";
}

TEST_F(MonitoringTest, DoesNotLiveWhileAnExecutorStandsStill) {
  second_.Pause();
  EXPECT_EQ(Get("/livez").status, 0);
}

TEST_F(MonitoringTest, ListsItsPages) {
  EXPECT_NE(Get("/").body.find("/metrics"), std::string::npos);
  EXPECT_EQ(Get("/unknown").status, 404);
}

TEST_F(MonitoringTest, NobodyMayReadTheMetricsByDefault) {
  monitoring_.Protect({});
  EXPECT_EQ(Get("/metrics").status, 403);
}

}  // namespace
}  // namespace conclave
