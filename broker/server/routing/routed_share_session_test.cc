#include "broker/server/routing/routed_share_session.h"

#include <gtest/gtest.h>

#include <array>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "broker/server/routing/router.h"
#include "common/base/error/error.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/testing.h"
#include "common/network/rpc/local_stream.h"
#include "common/testing/allow_all_gate.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"

namespace conclave::broker {
namespace {

// A member has a session with two partitions. Partition 0 is on shard 0, and 1 is on shard 1.
class RoutedShareSessionTest : public testing::Test {
 protected:
  using Request = v1::ShareSessionRequest;
  using Response = share_methods::SessionResponse;
  using MemberStream = LocalStream<Request, Response>;

  template <class Message>
  struct Recorder : MessageHandler<Message> {
    void OnMessage(Message message) override { received.push_back(std::move(message)); }
    void OnHalfClose() override { is_half_closed = true; }
    void OnClosed(absl::Status status) override { end = ErrorCodeOf(status); }

    std::vector<Message> received;
    bool is_half_closed = false;
    std::optional<v1::ErrorCode> end;
  };

  struct Shard : Recorder<Request> {
    MethodTable methods{std::make_shared<AllowAllGate>()};
    std::unique_ptr<RoutedShareSession::Stream> stream;
  };

  RoutedShareSessionTest() {
    Request open;
    open.mutable_open()->set_group("g");
    open.mutable_open()->set_member_id("m");
    open.set_credit(5);
    for (const int index : {0, 1}) {
      Shard& shard = shards_[index];
      shard.methods.Stream<Request, Response>(share_methods::kShareSessionWithPayloads, executor_,
                                              [&shard](auto stream) {
                                                shard.stream = std::move(stream);
                                                shard.stream->Start(&shard);
                                              });
      SetPartition(*open.add_added(), index);
    }
    router_.AddMethods(methods_);
    Do([&] {
      router_.SetImage(ImageWithTwoShards());
      stream_.emplace(methods_, share_methods::kShareSessionWithPayloads, RequestContext(),
                      executor_, member_, MemberStream::Pacing::kServer);
      stream_->Send(open);
    });
  }

  static MetadataImage ImageWithTwoShards() {
    using namespace metadata_testing;
    const DirectoryId second_directory = DirectoryOf(BrokerId(1), 1);
    BatchOf batch;
    auto& broker = *batch.Add().mutable_register_broker() = Registration(BrokerId(1));
    broker.add_directories()->set_id(second_directory.ToBytes());
    broker.mutable_directories(1)->set_shards(1);
    Partition second = PartitionOn({1});
    second.replicas = {{BrokerId(1), second_directory}};
    const TopicId topic = TopicNumber(1);
    batch.Fenced(1, /*epoch=*/1, false);
    batch.Topic(topic, "t").Whole(topic, 0, PartitionOn({1})).Whole(topic, 1, second);
    MetadataImage image;
    EXPECT_EQ(image.Apply({LogIndex(1), Term(1)}, batch.batch()), absl::OkStatus());
    return image;
  }

  static void SetPartition(auto& item, int partition) {
    item.set_topic_id(metadata_testing::TopicNumber(1).ToBytes());
    item.set_partition(partition);
  }

  // Runs the action on the executor, and then lets one second of virtual time pass.
  void Do(auto action) {
    executor_.Post(action);
    scheduler_.RunFor(Duration::Seconds(1));
  }

  ShareCredit& CreditAt(int shard) { return *shards_[shard].stream->context().share_credit; }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  std::array<Shard, 2> shards_;
  Router router_{BrokerId(1), {&shards_[0].methods, &shards_[1].methods}, executor_};
  MethodTable methods_{std::make_shared<AllowAllGate>()};
  Recorder<Response> member_;
  std::optional<MemberStream> stream_;
};

TEST_F(RoutedShareSessionTest, EachShardGetsItsPartitionAndBothSpendOneCredit) {
  for (const int shard : {0, 1}) {
    const Request& first = shards_[shard].received.at(0);
    EXPECT_EQ(first.open().group(), "g");
    ASSERT_EQ(first.added_size(), 1);
    EXPECT_EQ(first.added(0).partition(), shard);
  }
  CreditAt(0).Spend([](ShareCredit::Balance& balance) { balance.records -= 2; });
  EXPECT_EQ(CreditAt(1).Left(), 3);
}

TEST_F(RoutedShareSessionTest, TheCreditEndsAfterAllShardsHaveStoppedSpendingIt) {
  Response ended;
  ended.message.set_credit_has_ended(true);
  Do([&] { shards_[0].stream->Send(ended); });
  EXPECT_TRUE(member_.received.empty());
  EXPECT_TRUE(shards_[1].received.back().ends_credit());
  Do([&] { shards_[1].stream->Send(ended); });
  EXPECT_TRUE(member_.received.at(0).message.credit_has_ended());
  EXPECT_EQ(CreditAt(0).Left(), 0);
}

TEST_F(RoutedShareSessionTest, AShardWaitsUntilTheMemberHasTakenItsRecords) {
  Response records;
  SetPartition(*records.message.add_deliveries(), 0);
  Do([&] { shards_[0].stream->Send(records); });
  EXPECT_GT(shards_[0].stream->pending_bytes(), 0u);
  Do([&] { stream_->Resume(); });
  EXPECT_EQ(shards_[0].stream->pending_bytes(), 0u);
}

TEST_F(RoutedShareSessionTest, AClosingSessionWaitsForTheResultsOfAllShards) {
  Request request;
  SetPartition(*request.add_acknowledgements(), 1);
  Do([&] { stream_->Send(request); });
  Do([&] { stream_->HalfClose(); });
  EXPECT_EQ(shards_[0].received.size(), 1u);
  EXPECT_EQ(shards_[1].received.back().acknowledgements_size(), 1);
  EXPECT_TRUE(shards_[0].is_half_closed && shards_[1].is_half_closed);
  Do([&] { shards_[0].stream->Finish(absl::OkStatus()); });
  EXPECT_EQ(member_.end, std::nullopt);
  Response result;
  result.message.add_results();
  Do([&] { shards_[1].stream->Send(result); });
  Do([&] { shards_[1].stream->Finish(absl::OkStatus()); });
  EXPECT_EQ(member_.received.at(0).message.results_size(), 1);
  EXPECT_EQ(member_.end, v1::NONE);
}

TEST_F(RoutedShareSessionTest, AStuckShardEndsTheWholeSession) {
  Do([&] { router_.SetStuck(1, true); });
  EXPECT_EQ(member_.end, v1::REQUEST_TIMED_OUT);
  EXPECT_TRUE(shards_[0].end.has_value());
}

}  // namespace
}  // namespace conclave::broker
