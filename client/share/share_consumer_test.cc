#include "client/share/share_consumer.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "client/testing/fake_cluster.h"
#include "client/testing/fake_queue.h"
#include "common/base/error/error.h"

namespace conclave::client {
namespace {

class ShareConsumerTest : public testing::Test {
 protected:
  void Start(int partitions, size_t prefetch = 0) {
    if (partitions > 0) cluster_.world().CreateTopic("t", partitions);
    consumer_.emplace(
        ShareOptions{
            .bootstrap = cluster_.bootstrap(), .group = "g", .topics = {"t"}, .prefetch = prefetch},
        ShareConsumer::Callbacks{[this](Job job) { jobs_.push_back(job); },
                                 [this](const absl::Status& error) { failure_ = error; }},
        cluster_.transport(), cluster_.executor(), Random(1));
    cluster_.RunUntil([&] { return !jobs_.empty(); });
  }

  v1::ErrorCode Accept(JobId id) {
    absl::Status result = absl::UnknownError("no result");
    consumer_->Acknowledge(id, JobOutcome::Accept(), [&](absl::Status status) { result = status; });
    cluster_.RunFor(Duration::Seconds(31));
    return ErrorCodeOf(result);
  }

  client_testing::FakeCluster cluster_{3, 1, [this](int, MethodTable& methods, Executor& executor) {
                                         client_testing::AddQueueMethods(&queue_, cluster_.world(),
                                                                         methods, executor);
                                       }};
  client_testing::FakeQueue queue_;
  absl::Status failure_;
  std::vector<Job> jobs_;
  std::optional<ShareConsumer> consumer_;
};

TEST_F(ShareConsumerTest, SlowJobsComeFromAllLeadersInTurn) {
  Start(3);
  cluster_.RunFor(Duration::Seconds(1));
  std::vector<int> counts(3);
  for (size_t i = 0; i < 9; ++i) {
    ASSERT_EQ(jobs_.size(), i + 1);
    ++counts[jobs_[i].partition.partition.value()];
    EXPECT_EQ(Accept(jobs_[i].id), v1::NONE);
  }
  EXPECT_EQ(counts, (std::vector{3, 3, 3}));
}

TEST_F(ShareConsumerTest, KeepsItsLockAfterAnExpiredLogin) {
  Start(1);
  queue_.sessions.at(0).stream->Finish(MakeError(v1::LOGIN_EXPIRED, "log in again"));
  cluster_.RunFor(Duration::Milliseconds(200));
  EXPECT_EQ(queue_.sessions.at(1).partition.held_size(), 1);
  EXPECT_EQ(Accept(jobs_.at(0).id), v1::NONE);
  EXPECT_EQ(Accept(jobs_.at(0).id), v1::INVALID_REQUEST);
}

TEST_F(ShareConsumerTest, FollowsANewLeaderWithItsLock) {
  Start(1);
  const int next = jobs_.at(0).leader.value() % 3 + 1;
  cluster_.world().MoveLeader("t", 0, next);
  cluster_.RunFor(Duration::Seconds(6));
  EXPECT_EQ(Accept(jobs_.at(0).id), v1::NONE);
  EXPECT_EQ(jobs_.at(1).leader, BrokerId(next));
}

TEST_F(ShareConsumerTest, WaitsForItsTopicAndJoinsAgain) {
  Start(0);
  queue_.refusal = MakeError(v1::UNKNOWN_MEMBER_ID, "the session has ended");
  cluster_.world().CreateTopic("t", 1);
  cluster_.RunFor(Duration::Seconds(6));
  EXPECT_EQ(jobs_.size(), 1u);
  EXPECT_EQ(std::ranges::count(queue_.epochs, 0), 2);
  EXPECT_EQ(failure_, absl::OkStatus());
}

TEST_F(ShareConsumerTest, ExplainsAnOldCluster) {
  queue_.refusal = absl::UnimplementedError("no such method");
  Start(1);
  EXPECT_EQ(ErrorCodeOf(failure_), v1::UNSUPPORTED_VERSION);
  EXPECT_NE(failure_.message().find("feature level 5"), std::string::npos);
}

TEST_F(ShareConsumerTest, CloseReturnsUnseenRecordsAndLeavesAfterTheResults) {
  Start(1, 1);
  std::vector<std::string> events;
  consumer_->Acknowledge(jobs_.at(0).id, JobOutcome::Reject(),
                         [&](absl::Status status) { events.push_back(Describe(status)); });
  consumer_->Close([&](absl::Status status) { events.push_back("closed " + Describe(status)); });
  cluster_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(events, (std::vector<std::string>{"OK", "closed OK"}));
  EXPECT_EQ(queue_.sessions.at(0).types,
            (std::vector{v1::ACKNOWLEDGE_TYPE_REJECT, v1::ACKNOWLEDGE_TYPE_RETURN}));
  EXPECT_EQ(queue_.epochs.back(), -1);
}

}  // namespace
}  // namespace conclave::client
