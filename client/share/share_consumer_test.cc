#include "client/share/share_consumer.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "client/testing/fake_cluster.h"
#include "common/base/error/error.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/share_methods.h"

namespace conclave::client {
namespace {

using LeaderStream = TypedServerStream<v1::ShareSessionRequest, v1::ShareSessionResponse>;

// A session at a leader that always has records, and confirms every acknowledgement.
struct EndlessSession : MessageHandler<v1::ShareSessionRequest> {
  void OnMessage(v1::ShareSessionRequest request) override {
    if (request.has_open()) partition = request.added(0);
    v1::ShareSessionResponse response;
    response.set_lock_duration_ms(30'000);
    response.set_credit_has_ended(request.ends_credit());
    for (const auto& each : request.acknowledgements()) {
      response.add_results()->set_id(each.id());
      types.push_back(each.ranges(0).type());
    }
    for (int i = 0; i < request.credit(); ++i) {
      v1::ShareDelivery& delivery = *response.add_deliveries();
      delivery.set_topic_id(partition.topic_id());
      delivery.set_partition(partition.partition());
      delivery.add_records()->set_offset(++offset);
      delivery.add_acquired()->set_last_offset(offset);
    }
    stream->Send(response);
  }
  void OnHalfClose() override { stream->Finish(absl::OkStatus()); }
  void OnClosed(absl::Status) override {}

  std::unique_ptr<LeaderStream> stream;
  v1::ShareSessionPartition partition;
  std::vector<v1::AcknowledgeType> types;
  int64_t offset = 0;
};

class ShareConsumerTest : public testing::Test {
 protected:
  void AddMethods(MethodTable& methods, Executor& executor) {
    methods.Unary(group_methods::kFindCoordinator, executor, [this](auto, auto, auto answer) {
      v1::FindCoordinatorResponse response;
      response.set_endpoint(cluster_.world().endpoints[1]);
      answer(response);
    });
    methods.Unary(share_methods::kShareHeartbeat, executor,
                  [this](auto request, auto, auto answer) {
                    epochs_.push_back(request.member_epoch());
                    if (!refusal_.ok()) return answer(std::exchange(refusal_, absl::OkStatus()));
                    v1::ShareHeartbeatResponse response;
                    response.set_member_epoch(1);
                    response.set_heartbeat_interval_ms(3000);
                    answer(response);
                  });
    methods.Stream<v1::ShareSessionRequest, v1::ShareSessionResponse>(
        share_methods::kShareSession, executor, [this](std::unique_ptr<LeaderStream> stream) {
          EndlessSession& session = sessions_.emplace_back();
          session.stream = std::move(stream);
          session.stream->Start(&session);
        });
  }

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
                                         AddMethods(methods, executor);
                                       }};
  std::deque<EndlessSession> sessions_;
  std::vector<int> epochs_;
  absl::Status refusal_;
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
  sessions_.at(0).stream->Finish(MakeError(v1::LOGIN_EXPIRED, "log in again"));
  cluster_.RunFor(Duration::Milliseconds(200));
  EXPECT_EQ(sessions_.at(1).partition.held_size(), 1);
  EXPECT_EQ(Accept(jobs_.at(0).id), v1::NONE);
  EXPECT_EQ(Accept(jobs_.at(0).id), v1::INVALID_REQUEST);
}

TEST_F(ShareConsumerTest, FollowsANewLeaderAndReportsTheLostLock) {
  Start(1);
  const int next = jobs_.at(0).leader.value() % 3 + 1;
  cluster_.world().MoveLeader("t", 0, next);
  cluster_.RunFor(Duration::Seconds(6));
  EXPECT_EQ(Accept(jobs_.at(0).id), v1::INVALID_RECORD_STATE);
  EXPECT_EQ(jobs_.at(1).leader, BrokerId(next));
}

TEST_F(ShareConsumerTest, WaitsForItsTopicAndJoinsAgain) {
  Start(0);
  refusal_ = MakeError(v1::UNKNOWN_MEMBER_ID, "the session has ended");
  cluster_.world().CreateTopic("t", 1);
  cluster_.RunFor(Duration::Seconds(6));
  EXPECT_EQ(jobs_.size(), 1u);
  EXPECT_EQ(std::ranges::count(epochs_, 0), 2);
  EXPECT_EQ(failure_, absl::OkStatus());
}

TEST_F(ShareConsumerTest, ExplainsAnOldCluster) {
  refusal_ = absl::UnimplementedError("no such method");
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
  EXPECT_EQ(sessions_.at(0).types,
            (std::vector{v1::ACKNOWLEDGE_TYPE_REJECT, v1::ACKNOWLEDGE_TYPE_RETURN}));
  EXPECT_EQ(epochs_.back(), -1);
}

}  // namespace
}  // namespace conclave::client
