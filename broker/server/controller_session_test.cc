#include "broker/server/controller_session.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <vector>

#include "broker/server/testing/fake_controller.h"
#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "common/network/transport/memory_transport.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::broker {
namespace {

absl::Status NotController(const FakeController& active) {
  v1::NodeHint hint;
  hint.set_endpoint(active.endpoint);
  return MakeError(v1::NOT_CONTROLLER, "refused by the test", hint);
}

class ControllerSessionTest : public ::testing::Test {
 protected:
  ControllerSessionTest() {
    ControllerSession::Options options;
    options.registration.set_broker_id(4);
    options.heartbeat_interval = Duration::Milliseconds(500);
    session_ = std::make_unique<ControllerSession>(
        options,
        ControllerSession::Events{
            .metadata_index = [] { return LogIndex(17); },
            .add_directories = [](v1::RegisterBrokerRequest&) {},
            .add_reports =
                [this](v1::BrokerHeartbeat& heartbeat) {
                  heartbeat.add_directories()->set_hangs(disk_hangs_);
                },
            .on_registered = [this](BrokerEpoch epoch) { epochs_.push_back(epoch); },
            .on_reply = [this](const v1::BrokerHeartbeatReply&) { ++replies_; },
            .on_refused = [this](const absl::Status& why) { refused_ = why; }},
        controllers_, *transport_, executor_, Random(1));
  }

  const v1::BrokerHeartbeat& LastHeartbeat(const FakeController& controller) {
    return controller.session.received.back();
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  SimExecutor controller_executor_{scheduler_, clock_};
  MemoryNetwork network_;
  std::unique_ptr<Transport> transport_ = network_.Join("broker");
  FakeController c1_{network_, "c1", controller_executor_};
  FakeController c2_{network_, "c2", controller_executor_};
  FakeController c3_{network_, "c3", controller_executor_};
  EndpointChooser controllers_{{c1_.endpoint, c2_.endpoint, c3_.endpoint}};
  std::vector<BrokerEpoch> epochs_;
  int replies_ = 0;
  bool disk_hangs_ = false;
  std::optional<absl::Status> refused_;
  std::unique_ptr<ControllerSession> session_;
};

TEST_F(ControllerSessionTest, RegistersAndSendsHeartbeats) {
  session_->Start();
  scheduler_.RunFor(Duration::Milliseconds(100));
  ASSERT_EQ(c1_.registrations.size(), 1u);
  EXPECT_EQ(c1_.registrations[0].broker_id(), 4);
  EXPECT_EQ(epochs_, std::vector<BrokerEpoch>{BrokerEpoch(1)});
  EXPECT_EQ(session_->epoch(), BrokerEpoch(1));
  ASSERT_EQ(c1_.session.received.size(), 1u);
  EXPECT_EQ(LastHeartbeat(c1_).broker_epoch(), 1);
  EXPECT_EQ(LastHeartbeat(c1_).metadata_index(), 17u);
  EXPECT_FALSE(LastHeartbeat(c1_).ready());

  session_->SetReady();
  session_->RequestShutdown();
  scheduler_.RunFor(Duration::Milliseconds(100));
  EXPECT_EQ(c1_.session.received.size(), 3u);
  EXPECT_FALSE(LastHeartbeat(c1_).directories(0).hangs());
  disk_hangs_ = true;
  scheduler_.RunFor(Duration::Seconds(5));
  EXPECT_TRUE(LastHeartbeat(c1_).directories(0).hangs());
  EXPECT_EQ(c1_.session.received.size(), 13u);
  EXPECT_EQ(replies_, 13);
  EXPECT_TRUE(LastHeartbeat(c1_).ready());
  EXPECT_TRUE(LastHeartbeat(c1_).wants_shutdown());
  EXPECT_EQ(c1_.session.opened, 1);
}

TEST_F(ControllerSessionTest, SendsFourHeartbeatsWithinTheSilenceLimit) {
  c1_.session.on_message = [this] {
    v1::BrokerHeartbeatReply reply;
    reply.set_silence_limit_ms(400);
    c1_.session.Send(reply);
  };
  session_->Start();
  scheduler_.RunFor(Duration::Milliseconds(1050));
  EXPECT_EQ(c1_.session.received.size(), 11u);
}

TEST_F(ControllerSessionTest, RegistersAgainIfTheRegistrationIsInvalid) {
  session_->Start();
  scheduler_.RunFor(Duration::Seconds(1));
  c1_.session.Finish(MakeError(v1::STALE_BROKER_EPOCH, "refused by the test"));
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(epochs_, (std::vector<BrokerEpoch>{BrokerEpoch(1), BrokerEpoch(2)}));
  EXPECT_EQ(c1_.session.opened, 2);
  EXPECT_EQ(LastHeartbeat(c1_).broker_epoch(), 2);
}

TEST_F(ControllerSessionTest, GivesUpIfAnotherProcessHasReplacedThisOne) {
  const absl::Status in_use = MakeError(v1::BROKER_SESSION_ALIVE, "refused by the test");
  session_->Start();
  scheduler_.RunFor(Duration::Seconds(1));
  c1_.error = c2_.error = c3_.error = in_use;
  c1_.session.Finish(MakeError(v1::STALE_BROKER_EPOCH, "refused by the test"));
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(ErrorCodeOf(refused_.value_or(absl::OkStatus())), v1::BROKER_SESSION_ALIVE);
}

TEST_F(ControllerSessionTest, ReturnsToTheSameControllerAfterABrokenStream) {
  session_->Start();
  scheduler_.RunFor(Duration::Seconds(1));
  network_.BreakStreams("broker", "c1");
  scheduler_.RunFor(Duration::Milliseconds(30));
  EXPECT_EQ(c1_.session.opened, 2);
  EXPECT_EQ(epochs_.size(), 1u);
  EXPECT_EQ(controllers_.current(), c1_.endpoint);
}

TEST_F(ControllerSessionTest, FollowsTheHintToTheActiveController) {
  c1_.error = NotController(c3_);
  session_->Start();
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(c3_.session.opened, 1);
  EXPECT_TRUE(c2_.registrations.empty());
  // All other requests of the broker use the same chooser.
  EXPECT_EQ(controllers_.current(), c3_.endpoint);

  c3_.session.Finish(NotController(c2_));
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(c2_.session.opened, 1);
  EXPECT_EQ(epochs_.size(), 1u);
}

TEST_F(ControllerSessionTest, UsesTheControllerThatAnotherCallerHasFound) {
  c1_.error = MakeError(v1::NOT_CONTROLLER, "refused by the test");
  controllers_.Failed(c1_.endpoint, NotController(c3_));
  session_->Start();
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(c3_.session.opened, 1);
  EXPECT_TRUE(c2_.registrations.empty());
}

TEST_F(ControllerSessionTest, LeavesASilentController) {
  session_->Start();
  scheduler_.RunFor(Duration::Seconds(1));
  c1_.answers_heartbeats = false;
  scheduler_.RunFor(Duration::Milliseconds(1400));
  EXPECT_EQ(c2_.session.opened, 0);
  scheduler_.RunFor(Duration::Milliseconds(700));
  EXPECT_EQ(c2_.session.opened, 1);
  EXPECT_EQ(c1_.session.opened, 1);
  EXPECT_EQ(LastHeartbeat(c2_).broker_epoch(), 1);
}

TEST_F(ControllerSessionTest, AFinalErrorEndsTheAttempts) {
  c1_.error = MakeError(v1::DUPLICATE_BROKER_REGISTRATION, "refused by the test");
  session_->Start();
  scheduler_.RunFor(Duration::Seconds(5));
  ASSERT_TRUE(refused_);
  EXPECT_EQ(ErrorCodeOf(*refused_), v1::DUPLICATE_BROKER_REGISTRATION);
  EXPECT_EQ(c1_.registrations.size(), 1u);
  EXPECT_TRUE(c2_.registrations.empty());
}

TEST_F(ControllerSessionTest, NoErrorOfTheTransportEndsTheAttempts) {
  session_->Start();
  scheduler_.RunFor(Duration::Seconds(1));
  for (int code = 1; code <= static_cast<int>(absl::StatusCode::kUnauthenticated); ++code) {
    // After a timeout, the broker continues with another controller.
    for (FakeController* controller : {&c1_, &c2_, &c3_}) {
      if (controller->endpoint != controllers_.current()) continue;
      controller->session.Finish(
          absl::Status(static_cast<absl::StatusCode>(code), "broken by the test"));
    }
    scheduler_.RunFor(Duration::Seconds(5));
    EXPECT_EQ(c1_.session.opened + c2_.session.opened + c3_.session.opened, code + 1);
  }
  EXPECT_FALSE(refused_);
}

TEST_F(ControllerSessionTest, ARegistrationFailsForGoodOnlyByAVerdict) {
  const absl::Status error = MakeError(v1::UNSUPPORTED_VERSION, "refused by the test");
  c1_.error = c2_.error = c3_.error = error;
  session_->Start();
  scheduler_.RunFor(Duration::Seconds(10));
  EXPECT_FALSE(refused_);
  c2_.error = WithCause(error, v1::Error::BROKER_REFUSED);
  scheduler_.RunFor(Duration::Seconds(10));
  EXPECT_TRUE(refused_);
}

TEST_F(ControllerSessionTest, SkipsAnAddressThatBelongsToAnotherCluster) {
  c1_.error = MakeError(v1::INCONSISTENT_CLUSTER_ID, "refused by the test");
  session_->Start();
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_FALSE(refused_);
  EXPECT_EQ(c2_.session.opened, 1);
}

TEST_F(ControllerSessionTest, FailsIfAllAddressesBelongToAnotherCluster) {
  for (FakeController* controller : {&c1_, &c2_, &c3_}) {
    controller->error = MakeError(v1::INCONSISTENT_CLUSTER_ID, "refused by the test");
  }
  session_->Start();
  scheduler_.RunFor(Duration::Seconds(1));
  ASSERT_TRUE(refused_);
  EXPECT_EQ(ErrorCodeOf(*refused_), v1::INCONSISTENT_CLUSTER_ID);
}

}  // namespace
}  // namespace conclave::broker
