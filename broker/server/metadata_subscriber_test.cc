#include "broker/server/metadata_subscriber.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <optional>

#include "broker/server/testing/fake_controller.h"
#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "common/data/metadata/testing.h"
#include "common/network/transport/memory_transport.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::broker {
namespace {

using metadata_testing::BatchOf;
using metadata_testing::TopicNumber;

const ClusterId kCluster = ClusterId::FromRandom(7, 7);

// A watch response with one batch at `index`, in term 1.
v1::WatchMetadataResponse Committed(uint64_t index, const BatchOf& batch) {
  v1::WatchMetadataResponse response;
  v1::CommittedBatch& committed = *response.add_batches();
  committed.mutable_position()->set_index(index);
  committed.mutable_position()->set_term(1);
  *committed.mutable_batch() = batch.batch();
  return response;
}

class MetadataSubscriberTest : public ::testing::Test {
 protected:
  MetadataSubscriberTest() {
    follower_ = std::make_unique<MetadataSubscriber>(
        MetadataSubscriber::Options{.cluster_id = kCluster,
                                    .broker_id = BrokerId(4),
                                    .controllers = {c1_.endpoint, c2_.endpoint}},
        MetadataSubscriber::Events{
            .on_change = [this](const MetadataDelta&) { ++changes_; },
            .on_corrupt = [this](const absl::Status& why) { corrupt_ = why; }},
        *transport_, executor_, Random(1));
    follower_->Start();
    Run(Duration::Milliseconds(1));
  }

  void Run(Duration duration) { scheduler_.RunFor(duration); }
  // Runs for a while in which the controller sends a message every second.
  void RunWithSignsOfLife(FakeController& controller, int seconds) {
    for (int i = 0; i < seconds; ++i) {
      controller.watch.Send(v1::WatchMetadataResponse());
      Run(Duration::Seconds(1));
    }
  }
  LogIndex index() const { return follower_->image().position().index; }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  SimExecutor controller_executor_{scheduler_, clock_};
  MemoryNetwork network_;
  std::unique_ptr<Transport> transport_ = network_.Join("broker");
  FakeController c1_{network_, "c1", controller_executor_};
  FakeController c2_{network_, "c2", controller_executor_};
  int changes_ = 0;
  std::optional<absl::Status> corrupt_;
  std::unique_ptr<MetadataSubscriber> follower_;
};

TEST_F(MetadataSubscriberTest, AppliesWhatTheControllerSends) {
  ASSERT_EQ(c1_.watch.received.size(), 1u);
  EXPECT_EQ(c1_.watch.received[0].broker_id(), 4);
  EXPECT_EQ(c1_.watch.received[0].cluster_id(), kCluster.ToBytes());
  EXPECT_EQ(c1_.watch.received[0].position().index(), 0u);

  c1_.watch.Send(Committed(1, BatchOf().Cluster(kCluster)));
  c1_.watch.Send(Committed(2, BatchOf().Register(4)));
  c1_.watch.Send(v1::WatchMetadataResponse());
  Run(Duration::Milliseconds(1));
  EXPECT_EQ(index(), LogIndex(2));
  EXPECT_NE(follower_->image().FindBroker(BrokerId(4)), nullptr);
  EXPECT_EQ(changes_, 2);
}

TEST_F(MetadataSubscriberTest, ANewWatchResumesAtThePositionOfTheImage) {
  c1_.watch.Send(Committed(1, BatchOf().Cluster(kCluster)));
  c1_.watch.Send(Committed(5, BatchOf().Register(4)));
  Run(Duration::Milliseconds(1));
  c1_.watch.Finish(MakeError(v1::NOT_READY, "stopped by the test"));
  Run(Duration::Milliseconds(50));
  ASSERT_EQ(c2_.watch.received.size(), 1u);
  EXPECT_EQ(c2_.watch.received[0].position().index(), 5u);
  EXPECT_EQ(c2_.watch.received[0].position().term(), 1u);

  // The controller may repeat batches that the broker has applied already.
  c2_.watch.Send(Committed(5, BatchOf().Register(4)));
  Run(Duration::Milliseconds(1));
  EXPECT_EQ(changes_, 2);
}

TEST_F(MetadataSubscriberTest, LeavesAControllerThatSendsAnOlderImage) {
  c1_.watch.Send(Committed(5, BatchOf().Cluster(kCluster)));
  Run(Duration::Milliseconds(1));
  v1::WatchMetadataResponse older;
  *older.mutable_image() = follower_->image().ToProto();
  older.mutable_image_position()->set_index(3);
  older.mutable_image_position()->set_term(1);
  c1_.watch.Send(older);
  Run(Duration::Milliseconds(50));
  EXPECT_EQ(index(), LogIndex(5));
  EXPECT_EQ(c2_.watch.opened, 1);
  EXPECT_FALSE(corrupt_);
}

TEST_F(MetadataSubscriberTest, LeavesASilentController) {
  RunWithSignsOfLife(c1_, 10);
  EXPECT_EQ(c2_.watch.opened, 0);
  Run(MetadataSubscriber::kSilenceLimit);
  EXPECT_EQ(c2_.watch.opened, 1);
}

TEST_F(MetadataSubscriberTest, LeavesAControllerThatStaysBehindTheActiveOne) {
  c1_.watch.Send(Committed(5, BatchOf().Cluster(kCluster)));
  Run(Duration::Milliseconds(1));
  follower_->SetActiveCommitIndex(LogIndex(5));
  RunWithSignsOfLife(c1_, 2);
  EXPECT_EQ(c2_.watch.opened, 0);

  // The controller catches up in time.
  follower_->SetActiveCommitIndex(LogIndex(6));
  Run(Duration::Milliseconds(900));
  c1_.watch.Send(Committed(6, BatchOf().Register(4)));
  RunWithSignsOfLife(c1_, 2);
  EXPECT_EQ(c2_.watch.opened, 0);

  follower_->SetActiveCommitIndex(LogIndex(7));
  RunWithSignsOfLife(c1_, 1);
  Run(Duration::Milliseconds(50));
  EXPECT_EQ(c2_.watch.opened, 1);
}

TEST_F(MetadataSubscriberTest, SwitchesToAControllerUnlessItWatchesItAlready) {
  for (int i = 0; i < 2; ++i) {
    follower_->SwitchTo(c2_.endpoint);
    Run(Duration::Milliseconds(50));
  }
  EXPECT_EQ(c1_.watch.opened, 1);
  EXPECT_EQ(c2_.watch.opened, 1);
}

TEST_F(MetadataSubscriberTest, ReportsMetadataThatContradictsTheImage) {
  c1_.watch.Send(Committed(1, BatchOf().Cluster(kCluster)));
  c1_.watch.Send(Committed(2, BatchOf().RemoveTopic(TopicNumber(1))));
  Run(Duration::Milliseconds(1));
  ASSERT_TRUE(corrupt_);
  EXPECT_EQ(ErrorCodeOf(*corrupt_), v1::CORRUPT_MESSAGE);
  EXPECT_EQ(index(), LogIndex(1));
}

}  // namespace
}  // namespace conclave::broker
