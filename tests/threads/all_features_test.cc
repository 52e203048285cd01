#include <gtest/gtest.h>

#include <atomic>
#include <cstdio>
#include <future>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "client/group/group_consumer.h"
#include "client/share/share_consumer.h"
#include "tests/threads/cluster_test.h"

namespace conclave {
namespace {

// Reads what kafka_load.py commits, as a member of a group of Conclave's own protocol. A worker of
// a share group reads the input.
class AllFeaturesTest : public ClusterTest {
 protected:
  static constexpr int kPartitions = 4;

  ~AllFeaturesTest() override { admin_executor_.Stop(); }

  void SetUp() override {
    while (ActiveBrokers() < 3) ASSERT_LT(clock_.Now(), deadline_);
    v1::CreateTopicsRequest request;
    for (const char* name : {"input", "output"}) {
      auto& topic = *request.add_topics();
      topic.set_name(name);
      topic.set_partitions(kPartitions);
    }
    ASSERT_TRUE(Ask(&client::AdminClient::CreateTopics, request).ok());
    admin_executor_.Post([this] {
      client::GroupConsumerOptions options;
      options.consumer.bootstrap = {BrokerEndpoint(1), BrokerEndpoint(3)};
      options.consumer.reset = client::ResetPolicy::kEarliest;
      options.group = "readers";
      options.session_timeout = Duration::Seconds(60);
      options.auto_commit_interval = Duration::Milliseconds(100);
      member_ = std::make_unique<client::GroupConsumer>(options, *admin_transport_, admin_executor_,
                                                        Random(12));
      member_->Subscribe({"output"});
      StartWorker(options.consumer.bootstrap);
    });
  }

  void StartWorker(const std::vector<std::string>& bootstrap) {
    const auto work = [this](const client::Job& job) {
      if (jobs_.insert(ToString(job)).second) ++distinct_jobs_;
      // After a failed acknowledgement, the job only comes again.
      worker_->Acknowledge(job.id, client::JobOutcome::Accept(), [](absl::Status) {});
    };
    worker_ = std::make_unique<client::ShareConsumer>(
        client::ShareOptions{.bootstrap = bootstrap,
                             .group = "workers",
                             .topics = {"input"},
                             .concurrency = 2,
                             .timeout = Duration::Seconds(600)},
        client::ShareConsumer::Callbacks{work,
                                         [](const absl::Status& why) { ADD_FAILURE() << why; }},
        *admin_transport_, admin_executor_, Random(13));
  }

  // Reads until the condition holds. Each partition must have consecutive numbers.
  template <class Condition>
  void ReadUntil(Condition condition) {
    while (!HasFailure() && !condition()) {
      ASSERT_LT(clock_.Now(), deadline_);
      const client::Consumer::PollResult polled = Poll();
      ASSERT_TRUE(polled.ok()) << polled.status();
      for (const client::PartitionRecords& part : *polled) {
        for (const RecordView& record : part.records) {
          if (record.value == "end") {
            ++ended_partitions_;
          } else {
            ASSERT_EQ(record.value, std::to_string(counts_[part.partition.partition.value()]++));
          }
        }
      }
    }
  }

  void ReadSomeTransactions() {
    ReadUntil([this, goal = counts_[0] + 5] { return counts_[0] >= goal; });
  }

  client::Consumer::PollResult Poll() {
    const auto result = std::make_shared<std::promise<client::Consumer::PollResult>>();
    auto future = result->get_future();
    admin_executor_.Post([this, result] {
      member_->Poll(100, clock_.Now() + Duration::Seconds(1),
                    [result](auto polled) { result->set_value(std::move(polled)); });
    });
    return future.get();
  }

  const MonotonicTime deadline_ = clock_.Now() + Duration::Seconds(600);
  std::unique_ptr<client::GroupConsumer> member_;
  std::map<int, int> counts_;
  int ended_partitions_ = 0;
  std::unique_ptr<client::ShareConsumer> worker_;
  std::set<std::string> jobs_;
  std::atomic<int> distinct_jobs_ = 0;
};

TEST_F(AllFeaturesTest, KafkaClientsCopyExactlyOnceWhileTheBalancerReplacesABroker) {
  const std::string command =
      "/usr/bin/python3 tests/threads/kafka_load.py " + brokers_[2]->kafka_endpoint();
  FILE* load = popen(command.c_str(), "w");
  ASSERT_NE(load, nullptr);
  ReadSomeTransactions();

  brokers_.push_back(std::make_unique<BrokerProcess>(4, network_, clock_));
  ReadUntil([this] { return ActiveBrokers() == 4; });
  v1::DecommissionBrokerRequest request;
  request.set_broker_id(2);
  EXPECT_EQ(Ask(&client::AdminClient::DecommissionBroker, request).status(), absl::OkStatus());
  ReadUntil([this] {
    const auto cluster = Ask(&client::AdminClient::DescribeCluster, v1::DescribeClusterRequest());
    return cluster.ok() && cluster->brokers_size() == 3;
  });
  KillBroker(1);
  KillController(static_cast<size_t>(ActiveController()));
  ReadSomeTransactions();

  EXPECT_EQ(pclose(load), 0);
  ReadUntil([this] { return ended_partitions_ == kPartitions; });
  for (int partition = 1; partition < kPartitions; ++partition)
    EXPECT_EQ(counts_[partition], counts_[0]);
  ReadUntil([this] { return distinct_jobs_ == kPartitions * (counts_[0] + 1); });
}

}  // namespace
}  // namespace conclave
