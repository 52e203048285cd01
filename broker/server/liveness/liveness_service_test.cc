#include "broker/server/liveness/liveness_service.h"

#include <gtest/gtest.h>

#include <memory>

#include "common/data/metadata/testing.h"
#include "common/network/transport/memory_transport.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::broker {
namespace {

using metadata_testing::BatchOf;

// This is broker 1. Broker 2 has epoch 2, and is not fenced.
class LivenessServiceTest : public testing::Test {
 protected:
  LivenessServiceTest() {
    Apply(BatchOf().Cluster(ClusterId::FromRandom(7, 7)).Register(1));
    Apply(BatchOf().Register(2));
    Apply(BatchOf().Fenced(1, 1, false).Fenced(2, 2, false));
    reply_.set_silence_limit_ms(2000);
    reply_.set_contact_lease_ms(2000);
    reply_.set_session_timeout_ms(6000);
    service_.OnReply(reply_, clock_.Now());
  }

  void Apply(const BatchOf& batch) {
    const absl::Status applied =
        image_.Apply({image_.position().index + 1, Term(1)}, batch.batch(), nullptr);
    ASSERT_TRUE(applied.ok()) << applied;
  }
  int64_t LeaseFor(int broker, int64_t epoch) {
    v1::RenewContactRequest request;
    request.set_broker_id(broker);
    request.set_broker_epoch(epoch);
    return service_.Renew(request).contact_lease_ms();
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  MemoryNetwork network_;
  std::unique_ptr<Transport> transport_ = network_.Join("broker");
  MetadataImage image_;
  v1::BrokerHeartbeatReply reply_;
  int heartbeats_ = 0;
  LivenessService service_{
      BrokerId(1),
      image_,
      {.on_lease = [](const ContactLease&) {},
       .measure = [this](BrokerId, auto done) { executor_.Post([done] { done({}); }); },
       .on_confirmed = [this] { ++heartbeats_; }},
      *transport_,
      executor_};
};

TEST_F(LivenessServiceTest, GrantsLeasesOnlyToTheCurrentIncarnationOfAnUnfencedBroker) {
  EXPECT_EQ(LeaseFor(2, 2), 2000);
  EXPECT_EQ(LeaseFor(2, 1), 0);
  EXPECT_EQ(LeaseFor(9, 2), 0);
  Apply(BatchOf().Fenced(2, 2, true));
  EXPECT_EQ(LeaseFor(2, 2), 0);
}

TEST_F(LivenessServiceTest, ConfirmsASuspicionWithoutWaitingForTheNextHeartbeat) {
  scheduler_.RunFor(Duration::Seconds(6));
  reply_.add_suspicions()->set_broker_id(2);
  reply_.mutable_suspicions(0)->set_wait_ms(700);
  service_.OnReply(reply_, clock_.Now());
  scheduler_.RunFor(Duration::Milliseconds(699));
  EXPECT_EQ(heartbeats_, 0);
  scheduler_.RunFor(Duration::Milliseconds(2));
  EXPECT_EQ(heartbeats_, 1);
  v1::BrokerHeartbeat heartbeat;
  service_.AddReports(heartbeat);
  EXPECT_EQ(heartbeat.confirmed_suspicions_size(), 1);
}

}  // namespace
}  // namespace conclave::broker
