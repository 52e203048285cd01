#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "client/producer/producer.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/produce_payloads.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class UndeleteScenario : public Scenario {
 protected:
  std::string Undelete(const std::string& new_name = "", bool allow_loss = false) {
    v1::UndeleteTopicRequest request;
    request.set_name("t");
    request.set_new_name(new_name);
    request.set_allow_loss(allow_loss);
    return cluster_.UndeleteTopic(request);
  }
  void RestartBrokersAfterPowerLoss() {
    for (int node = kFirstBroker; node < plane().nodes(); ++node) plane().Crash(node);
    for (int node = kFirstBroker; node < plane().nodes(); ++node) plane().Start(node);
  }
  bool AwaitWhole(const std::string& topic) {
    return cluster_.RunUntil(Duration::Seconds(90), [&] {
      return cluster_.IsWhole(topic) && cluster_.EndOf(topic, 0) > Offset(0);
    });
  }
  bool HasLog(int broker, const std::string& name) {
    return plane().DiskOf(broker).Exists("data/" + name).value();
  }
};

TEST_P(UndeleteScenario, ARecordForTheNewNameIsNoDuplicateOfOneForTheOldName) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  client::ProducerOptions options;
  options.bootstrap = plane().BrokerEndpoints();
  client::Producer producer(options, cluster_.transport(), cluster_.executor(), Random(1));
  const auto write = [&](const std::string& topic) {
    client::ProducerRecord record;
    record.value = record.topic = topic;
    EXPECT_TRUE(
        producer.Send(record, [](const client::Delivery& sent) { EXPECT_TRUE(sent.status.ok()); })
            .ok());
    cluster_.RunFor(Duration::Seconds(5));
  };
  write("t");
  EXPECT_EQ(cluster_.DeleteTopic("t"), "");
  EXPECT_EQ(Undelete("u"), "");
  write("u");
  EXPECT_THAT(cluster_.ReadAll("u", 0), ElementsAre("t", "u"));
  cluster_.executor().Stop();
}

TEST_P(UndeleteScenario, TwoTopicsWithOneNameKeepTheirRecordsThroughAPowerLoss) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  SendAndWait(cluster_.LeaderOf("t", 0), "old");
  ASSERT_EQ(cluster_.DeleteTopic("t"), "");
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  v1::ProduceRequest request;
  request.add_partitions()->set_topic("t");
  request.mutable_partitions(0)->add_records()->set_value("new");
  ASSERT_FALSE(Ask(cluster_.LeaderOf("t", 0), produce_methods::kProduce, request)
                   .value()
                   .partitions(0)
                   .has_error());
  RestartBrokersAfterPowerLoss();
  ASSERT_TRUE(AwaitWhole("t"));
  EXPECT_THAT(Undelete(), HasSubstr("--as NEW"));
  ASSERT_EQ(Undelete("old"), "");
  RestartBrokersAfterPowerLoss();
  ASSERT_TRUE(AwaitWhole("old") && AwaitWhole("t"));
  EXPECT_THAT(cluster_.ReadAll("old", 0), ElementsAre("old"));
  EXPECT_THAT(cluster_.ReadAll("t", 0), ElementsAre("new"));
}

TEST_P(UndeleteScenario, AnUndeleteWithoutTheOnlyReplicaNeedsAFlag) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 1), "");
  const int leader = cluster_.LeaderOf("t", 0);
  SendAndWait(leader, "only copy");
  ASSERT_EQ(cluster_.DeleteTopic("t"), "");
  plane().Kill(leader);
  cluster_.RunFor(Duration::Seconds(10));
  EXPECT_TRUE(Findings(v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE).empty());
  EXPECT_EQ(Findings(v1::HEALTH_PROBLEM_DELETED_TOPIC_INCOMPLETE).size(), 1u);
  EXPECT_THAT(Undelete(), HasSubstr("--allow-loss"));
  ASSERT_EQ(Undelete("", /*allow_loss=*/true), "");
  plane().Start(leader);
  ExpectWholeAndNothingLost();
}

TEST_P(UndeleteScenario, ADeletionEndsAFetchThatWaits) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  v1::FetchRequest request;
  request.add_partitions()->set_topic("t");
  request.set_min_bytes(1);
  request.set_max_wait_ms(20'000);
  std::optional<v1::ErrorCode> code;
  CallMethod(cluster_.transport(), ControlPlane::EndpointTextOf(cluster_.LeaderOf("t", 0)),
             fetch_methods::kFetch, request, {.deadline = cluster_.scheduler().now() + kTimeout},
             cluster_.executor(), [&code](const absl::StatusOr<v1::FetchResponse>& response) {
               code = response.value().partitions(0).error().code();
             });
  cluster_.RunFor(Duration::Seconds(1));
  ASSERT_EQ(code, std::nullopt);
  ASSERT_EQ(cluster_.DeleteTopic("t"), "");
  cluster_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(code, v1::UNKNOWN_TOPIC_OR_PARTITION);
}

TEST_P(UndeleteScenario, ADiskThatNeedsTheRoomEndsTheWait) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  SendAndWait(cluster_.LeaderOf("t", 0), "record");
  ASSERT_EQ(cluster_.DeleteTopic("t"), "");
  cluster_.RunFor(Duration::Seconds(120));
  ASSERT_TRUE(HasLog(kFirstBroker, "t-0"));
  plane().DiskOf(kFirstBroker).SetCapacity(500 << 20);
  EXPECT_TRUE(cluster_.RunUntil(Duration::Seconds(6), [&] {
    return !HasLog(kFirstBroker, "t-0") &&
           plane().DiskOf(kFirstBroker).List("data/deleted").value().empty();
  }));
  EXPECT_THAT(Undelete(), HasSubstr("purged"));
}

INSTANTIATE_TEST_SUITE_P(Seeds, UndeleteScenario, testing::Values(1, 2));

}  // namespace
}  // namespace conclave::cluster_sim
