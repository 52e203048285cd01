#include <gtest/gtest.h>

#include <atomic>
#include <functional>
#include <future>
#include <set>

#include "client/consumer/consumer.h"
#include "client/producer/producer.h"
#include "tests/threads/cluster_test.h"

namespace conclave {
namespace {

using ControlPlaneTest = ClusterTest;

TEST_F(ControlPlaneTest, TopicsSurviveTheFailoverOfTheActiveController) {
  while (ActiveBrokers() < 3) {
  }
  for (int round = 0; round < 3; ++round) {
    for (int i = 0; i < 5; ++i) {
      const std::string name = "topic-" + std::to_string(round) + "-" + std::to_string(i);
      EXPECT_EQ(Create(name), v1::NONE);
      EXPECT_EQ(Create(name), v1::TOPIC_ALREADY_EXISTS);
    }
    const int active = ActiveController();
    KillController(static_cast<size_t>(active));
    EXPECT_EQ(Create("after-" + std::to_string(round)), v1::NONE);
    StartController(active);
  }
  const auto topics = Ask(&client::AdminClient::DescribeTopics, v1::DescribeTopicsRequest());
  ASSERT_TRUE(topics.ok()) << topics.status();
  EXPECT_EQ(topics->topics_size(), 18);
}

TEST_F(ControlPlaneTest, ADeadBrokerIsFencedAndOthersLeadItsPartitions) {
  while (ActiveBrokers() < 3) {
  }
  v1::CreateTopicsRequest request;
  request.add_topics()->set_name("led");
  request.mutable_topics(0)->set_partitions(6);
  ASSERT_TRUE(Ask(&client::AdminClient::CreateTopics, std::move(request)).ok());
  KillBroker(1);
  while (ActiveBrokers() > 2) {
  }
  v1::DescribeTopicsRequest describe;
  describe.add_names("led");
  const auto topics = Ask(&client::AdminClient::DescribeTopics, std::move(describe));
  ASSERT_TRUE(topics.ok()) << topics.status();
  for (const auto& partition : topics->topics(0).partitions()) {
    EXPECT_NE(partition.leader(), 2);
    EXPECT_GE(partition.leader(), 1);
    EXPECT_EQ(partition.isr_size(), 2);
  }
  brokers_[1] = std::make_unique<BrokerProcess>(2, network_, clock_);
  while (ActiveBrokers() < 3) {
  }
}

TEST_F(ControlPlaneTest, RecordsAreProducedReplicatedAndConsumedWhileABrokerDies) {
  constexpr int kRecords = 2'000;
  while (ActiveBrokers() < 3) {
  }
  v1::CreateTopicsRequest request;
  request.add_topics()->set_name("data");
  request.mutable_topics(0)->set_partitions(3);
  ASSERT_TRUE(Ask(&client::AdminClient::CreateTopics, std::move(request)).ok());

  const std::vector<std::string> bootstrap = {BrokerEndpoint(1), BrokerEndpoint(2),
                                              BrokerEndpoint(3)};
  client::ProducerOptions options;
  options.bootstrap = bootstrap;
  auto producer =
      std::make_unique<client::Producer>(options, *admin_transport_, admin_executor_, Random(10));
  std::atomic<int> acknowledged = 0;
  for (int i = 0; i < kRecords; ++i) {
    client::ProducerRecord record;
    record.topic = "data";
    record.key = std::to_string(i % 50);
    record.value = std::to_string(i);
    ASSERT_TRUE(producer
                    ->Send(record,
                           [&acknowledged](const client::Delivery& delivery) {
                             EXPECT_TRUE(delivery.status.ok()) << delivery.status;
                             ++acknowledged;
                           })
                    .ok());
    if (i == kRecords / 2) KillBroker(0);
  }
  while (acknowledged < kRecords) {
  }

  client::ConsumerOptions reading;
  reading.bootstrap = bootstrap;
  auto consumer =
      std::make_unique<client::Consumer>(reading, *admin_transport_, admin_executor_, Random(11));
  std::set<std::string> values;
  std::promise<void> all_read;
  std::function<void()> poll = [&] {
    consumer->Poll(
        500, clock_.Now() + Duration::Seconds(1), [&](client::Consumer::PollResult result) {
          ASSERT_TRUE(result.ok()) << result.status();
          for (const client::PartitionRecords& part : *result) {
            for (const RecordView& record : part.records) {
              EXPECT_TRUE(values.emplace(*record.value).second) << "twice: " << *record.value;
            }
          }
          if (values.size() == kRecords) return all_read.set_value();
          admin_executor_.Post([&] { poll(); });
        });
  };
  admin_executor_.Post([&] {
    consumer->Assign({{{"data", PartitionIndex(0)}, client::StartAt::Earliest()},
                      {{"data", PartitionIndex(1)}, client::StartAt::Earliest()},
                      {{"data", PartitionIndex(2)}, client::StartAt::Earliest()}});
    poll();
  });
  all_read.get_future().wait();
  admin_executor_.Stop();
}

}  // namespace
}  // namespace conclave
