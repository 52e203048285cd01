#include "broker/server/liveness/contact_lease_renewer.h"

#include <gtest/gtest.h>

#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::broker {
namespace {

constexpr Duration kLimit = Duration::Seconds(2);

class ContactLeaseRenewerTest : public testing::Test {
 protected:
  ContactLeaseRenewerTest() { Reply(); }

  void Run(int64_t ms) { scheduler_.RunFor(Duration::Milliseconds(ms)); }
  void Reply(uint64_t commit_index = 0, Duration limit = kLimit) {
    v1::BrokerHeartbeatReply reply;
    reply.set_commit_index(commit_index);
    reply.set_silence_limit_ms(limit.milliseconds());
    reply.set_contact_lease_ms(limit.milliseconds());
    keeper_.OnReply(reply, clock_.Now());
    keeper_.OnApplied(LogIndex(0));
  }
  int64_t LeftMs() const { return (leases_.back().ends_at() - clock_.Now()).milliseconds(); }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  std::vector<ContactLease> leases_;
  std::vector<std::function<void(Duration)>> requests_;
  ContactLeaseRenewer keeper_{
      {.witnesses =
           [] {
             return std::vector{BrokerId(2), BrokerId(3), BrokerId(4), BrokerId(5)};
           },
       .ask = [this](BrokerId, Duration, auto granted) { requests_.push_back(granted); },
       .on_lease = [this](const ContactLease& lease) { leases_.push_back(lease); }},
      executor_};
};

TEST_F(ContactLeaseRenewerTest, AsksNoBrokerWhileTheControllerAnswers) {
  for (int i = 0; i < 20; ++i) {
    Run(500);
    Reply();
  }
  EXPECT_EQ(LeftMs(), 2000);
  EXPECT_EQ(leases_.size(), 1u);
  EXPECT_TRUE(requests_.empty());
}

TEST_F(ContactLeaseRenewerTest, AsksAFewBrokersFirstAndAllBeforeTheLeaseEnds) {
  Run(1001);
  EXPECT_EQ(requests_.size(), 3u);
  Run(500);
  EXPECT_EQ(requests_.size(), 7u);
}

TEST_F(ContactLeaseRenewerTest, TheLeaseOfABrokerCountsFromTheRequest) {
  Run(1300);
  requests_.at(0)(kLimit);
  EXPECT_EQ(LeftMs(), 1700);
  Run(5000);
  requests_.at(3)(kLimit);
  requests_.back()(Duration());
  EXPECT_LT(LeftMs(), 0);
  EXPECT_EQ(leases_.size(), 1u);
}

TEST_F(ContactLeaseRenewerTest, AfterAGapANewLeaseBeginsOnceTheMetadataIsApplied) {
  Run(3000);
  Reply(/*commit_index=*/9);
  EXPECT_EQ(leases_.size(), 1u);
  keeper_.OnApplied(LogIndex(9));
  ASSERT_EQ(leases_.size(), 2u);
  EXPECT_LT(leases_.front().ends_at(), clock_.Now());
  EXPECT_EQ(LeftMs(), 2000);
}

TEST_F(ContactLeaseRenewerTest, WithoutALimitTheLeaseNeverEnds) {
  Reply(0, Duration());
  Run(10'000);
  EXPECT_EQ(leases_.back().ends_at(), MonotonicTime::Never());
  EXPECT_TRUE(requests_.empty());
}

}  // namespace
}  // namespace conclave::broker
