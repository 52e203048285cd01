// docs/metrics.md must list the metrics that the programs export, with the same descriptions.
#include <gtest/gtest.h>

#include <fstream>
#include <set>
#include <sstream>
#include <string>

#include "broker/kafka/connection/kafka_statistics.h"
#include "broker/server/metrics/broker_metrics.h"
#include "broker/server/metrics/bucket_metrics.h"
#include "broker/server/metrics/directory_metrics.h"
#include "broker/server/metrics/group_lag.h"
#include "broker/server/metrics/link_metrics.h"
#include "broker/server/metrics/partition_metrics.h"
#include "broker/server/metrics/share_metrics.h"
#include "broker/server/metrics/transaction_metrics.h"
#include "common/base/metrics/metric_samples.h"
#include "common/base/metrics/process_metrics.h"
#include "common/network/rpc/request_metrics.h"
#include "common/node/monitoring/node_metrics.h"
#include "common/node/security/security_runtime.h"
#include "common/node/tls/tls_metrics.h"
#include "controller/server/controller_metrics.h"
#include "tools/console/server/console_metrics.h"

namespace conclave {
namespace {

std::string MetricsTable(std::span<const Metric* const> metrics) {
  std::string table = "| metric | type | |\n| --- | --- | --- |\n";
  for (const Metric* metric : metrics) {
    const char* const type = metric->type == MetricType::kCounter ? "counter"
                             : metric->type == MetricType::kGauge ? "gauge"
                                                                  : "histogram";
    table += "| `" + std::string(metric->name) + "` | " + type + " | " + metric->help + " |\n";
  }
  return table;
}

TEST(MetricsDocTest, ListsEveryMetricOnce) {
  std::ifstream file("docs/metrics.md");
  std::stringstream text;
  text << file.rdbuf();
  ASSERT_FALSE(text.str().empty());
  std::set<std::string> names;
  for (const auto metrics :
       {NodeMetrics(), RequestMetrics(), broker::BrokerMetrics(), broker::BucketMetrics(),
        broker::LinkMetrics(), broker::DirectoryMetrics(), broker::GroupMetrics(),
        broker::ShareMetrics(), broker::PartitionMetrics(), broker::TransactionMetrics(),
        kafka::KafkaMetrics(), controller::ControllerMetrics(), ProcessMetrics(), TlsMetrics(),
        security::SecurityMetrics(), tools::console::ConsoleMetrics::Definitions()}) {
    for (const Metric* metric : metrics) {
      EXPECT_TRUE(names.insert(metric->name).second) << metric->name << " is defined twice";
    }
    const std::string table = MetricsTable(metrics);
    EXPECT_NE(text.str().find(table), std::string::npos) << "docs/metrics.md lacks this table:\n\n"
                                                         << table;
  }
}

}  // namespace
}  // namespace conclave
