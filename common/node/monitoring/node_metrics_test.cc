#include "common/node/monitoring/node_metrics.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/base/metrics/metric_samples.h"

namespace conclave {
namespace {

using testing::HasSubstr;

std::string Scrape(const sockaddr_in& address) {
  MetricSamples samples;
  AddNodeMetrics("127.0.0.1:" + std::to_string(ntohs(address.sin_port)), samples);
  return samples.ToText();
}

TEST(NodeMetricsTest, CountsOnlyAcceptedConnections) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  auto* const generic = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof(address);
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  ASSERT_EQ(bind(listener, generic, size), 0);
  ASSERT_EQ(listen(listener, 1), 0);
  ASSERT_EQ(getsockname(listener, generic, &size), 0);
  const int client = socket(AF_INET, SOCK_STREAM, 0);
  ASSERT_EQ(connect(client, generic, size), 0);
  const int accepted = accept(listener, nullptr, nullptr);
  EXPECT_THAT(Scrape(address), HasSubstr("\nconclave_connections 1\n"));
  close(accepted);
  EXPECT_THAT(Scrape(address), HasSubstr("\nconclave_connections 0\n"));
  close(client);
  close(listener);
}

}  // namespace
}  // namespace conclave
