#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/consumer/consumer.h"
#include "client/testing/fake_cluster.h"
#include "common/base/error/error.h"
#include "common/data/record/batch_builder.h"

namespace conclave::client {
namespace {

class ConsumerDenialsTest : public testing::Test {
 protected:
  ConsumerDenialsTest() {
    ConsumerOptions options;
    options.bootstrap = cluster_.bootstrap();
    consumer_.emplace(options, cluster_.transport(), cluster_.executor(), Random(1));
    for (const char* topic : {"a", "b"}) world_.CreateTopic(topic, 1);
  }

  void Assign() {
    consumer_->Assign({{{"a", PartitionIndex(0)}, StartAt::Earliest()},
                       {{"b", PartitionIndex(0)}, StartAt::Earliest()}});
  }
  // Appends a record to each topic, and polls for three seconds. Returns the errors.
  std::set<v1::ErrorCode> AppendAndPoll() {
    for (const char* topic : {"a", "b"}) {
      BatchBuilder builder;
      builder.Add(RecordView());
      v1::ProducePartitionResult result;
      world_.At(topic, 0).Append(*builder.Finish(), result);
    }
    world_.Wake();
    std::set<v1::ErrorCode> errors;
    const MonotonicTime end = cluster_.clock().Now() + Duration::Seconds(3);
    while (cluster_.clock().Now() < end) {
      std::optional<Consumer::PollResult> result;
      consumer_->Poll(10, end, [&](Consumer::PollResult polled) { result = std::move(polled); });
      cluster_.RunUntil([&] { return result.has_value(); });
      if (!result->ok()) errors.insert(ErrorCodeOf(result->status()));
      for (const PartitionRecords& part : result->value_or(std::vector<PartitionRecords>())) {
        for (const RecordView& record : part.records) {
          EXPECT_EQ(record.offset.value(), read_[part.partition.topic]++);
        }
      }
    }
    return errors;
  }
  void EndLogins() { world_.brokers.at(1)->EndStreams(MakeError(v1::LOGIN_EXPIRED, "expired")); }

  using Codes = std::set<v1::ErrorCode>;
  client_testing::FakeCluster cluster_{1};
  client_testing::FakeWorld& world_ = cluster_.world();
  std::optional<Consumer> consumer_;
  std::map<std::string, int64_t> read_;
};

TEST_F(ConsumerDenialsTest, ADeniedTopicIsReportedAndContinuesLater) {
  world_.hidden_topics = {"a"};
  Assign();
  EXPECT_EQ(AppendAndPoll(), Codes{v1::TOPIC_AUTHORIZATION_FAILED});
  EXPECT_EQ(read_["a"], 0);
  EXPECT_EQ(read_["b"], 1);
  world_.hidden_topics.clear();
  AppendAndPoll();
  EXPECT_EQ(read_["a"], 2);
  world_.denied_topics = {"a"};
  EXPECT_EQ(AppendAndPoll(), Codes{v1::TOPIC_AUTHORIZATION_FAILED});
  EXPECT_EQ(read_["a"], 2);
  EXPECT_EQ(read_["b"], 3);
  world_.denied_topics.clear();
  AppendAndPoll();
  EXPECT_EQ(AppendAndPoll(), Codes{});
  EXPECT_EQ(read_["a"], 5);
}

TEST_F(ConsumerDenialsTest, OnlyARefusedLoginIsAnError) {
  world_.refuse_logins = true;
  Assign();
  EXPECT_EQ(AppendAndPoll(), Codes{v1::AUTHENTICATION_FAILED});
  world_.refuse_logins = false;
  AppendAndPoll();
  EndLogins();
  EXPECT_EQ(AppendAndPoll(), Codes{});
  EXPECT_EQ(read_["a"], 3);
  world_.refuse_logins = true;
  EndLogins();
  EXPECT_EQ(AppendAndPoll(), Codes{v1::AUTHENTICATION_FAILED});
  EXPECT_EQ(read_["a"], 3);
}

TEST_F(ConsumerDenialsTest, LookupsFailAtOnce) {
  world_.refuse_logins = true;
  std::vector<v1::ErrorCode> codes;
  const auto note = [&](const auto& answer) { codes.push_back(ErrorCodeOf(answer.status())); };
  consumer_->Partitions("a", MonotonicTime::Never(), note);
  consumer_->ListOffsets({{"b", PartitionIndex(0)}, v1::OFFSET_SPEC_LATEST, 0},
                         MonotonicTime::Never(), note);
  cluster_.RunFor(Duration::Milliseconds(500));
  EXPECT_EQ(codes, std::vector(2, v1::AUTHENTICATION_FAILED));
}

}  // namespace

}  // namespace conclave::client
