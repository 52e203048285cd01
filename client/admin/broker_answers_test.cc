#include "client/admin/broker_answers.h"

#include <gtest/gtest.h>

#include <optional>

#include "client/testing/fake_cluster.h"
#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/server.h"

namespace conclave::client {
namespace {

using client_testing::FakeCluster;

constexpr char kClusterId[] = "0123456789abcdef";

// Broker 3 answers with the id of another broker.
void AddDescribeBroker(int broker, MethodTable& table, Executor& executor) {
  table.Unary(admin_methods::kDescribeBroker, executor,
              [broker](const v1::DescribeBrokerRequest& request, const RequestContext&,
                       Responder<v1::DescribeBrokerResponse> respond) {
                v1::DescribeBrokerResponse response;
                response.set_broker_id(broker == 3 ? 9 : broker);
                if (request.with_logs() && request.cluster_id() == kClusterId) response.add_logs();
                respond(response);
              });
}

class BrokerAnswersTest : public testing::Test {
 protected:
  v1::DescribeClusterResponse Brokers(int count) {
    v1::DescribeClusterResponse cluster;
    cluster.set_cluster_id(kClusterId);
    for (int id = 1; id <= count; ++id) {
      v1::BrokerDescription& broker = *cluster.add_brokers();
      broker.set_broker_id(id);
      broker.set_endpoint(cluster_.bootstrap().at(static_cast<size_t>(id - 1)));
      broker.set_state(v1::BROKER_LIFECYCLE_ACTIVE);
    }
    return cluster;
  }

  BrokerAnswers Ask(const v1::DescribeClusterResponse& cluster) {
    std::optional<BrokerAnswers> answers;
    v1::DescribeBrokerRequest request;
    request.set_with_logs(true);
    AskBrokers(cluster, request, cluster_.clock().Now() + Duration::Seconds(5),
               cluster_.transport(), cluster_.executor(),
               [&answers](BrokerAnswers all) { answers = std::move(all); });
    EXPECT_TRUE(cluster_.RunUntil([&answers] { return answers.has_value(); }));
    return answers.value_or(BrokerAnswers());
  }

  FakeCluster cluster_{4, 1, AddDescribeBroker};
};

TEST_F(BrokerAnswersTest, ReturnsAnAnswerOrAnErrorOfEachActiveBroker) {
  cluster_.Stop(2);
  v1::DescribeClusterResponse brokers = Brokers(4);
  brokers.mutable_brokers(3)->set_state(v1::BROKER_LIFECYCLE_FENCED);
  const BrokerAnswers answers = Ask(brokers);
  ASSERT_EQ(answers.size(), 3u);
  ASSERT_TRUE(answers.at(BrokerId(1)).ok()) << answers.at(BrokerId(1)).status();
  EXPECT_EQ(answers.at(BrokerId(1))->logs_size(), 1);
  EXPECT_FALSE(answers.at(BrokerId(2)).ok());
  EXPECT_EQ(ErrorCodeOf(answers.at(BrokerId(3)).status()), v1::NETWORK_EXCEPTION);
}

TEST_F(BrokerAnswersTest, AClusterWithoutActiveBrokersHasNoAnswers) {
  EXPECT_TRUE(Ask(Brokers(0)).empty());
}

}  // namespace
}  // namespace conclave::client
