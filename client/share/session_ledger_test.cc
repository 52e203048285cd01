#include "client/share/session_ledger.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::client {
namespace {

class SessionLedgerTest : public testing::Test {
 protected:
  SessionLedgerTest() {
    ledger_.SetPartitions({{{topic_, PartitionIndex(0)}, "t"}});
    ledger_.TakeRequest(3, now_);
    Deliver(10);
    Deliver(11);
  }

  void Deliver(int64_t offset, v1::ErrorCode error = v1::NONE) {
    v1::ShareSessionResponse response;
    response.set_lock_duration_ms(3000);
    v1::ShareDelivery& delivery = *response.add_deliveries();
    delivery.set_topic_id(topic_.ToBytes());
    delivery.mutable_error()->set_code(error);
    delivery.add_records()->set_offset(offset);
    delivery.add_acquired()->set_last_offset(offset);
    ledger_.Apply(response, now_);
  }
  void Accept(int id) {
    ledger_.Acknowledge(JobId(id), JobOutcome::Accept(), now_ + Duration::Seconds(30),
                        [](absl::Status) {});
  }
  void Answer(const v1::ShareAcknowledgements& sent, v1::ErrorCode code) {
    v1::ShareSessionResponse response;
    response.set_lock_duration_ms(3000);
    response.add_results()->set_id(sent.id());
    response.mutable_results(0)->mutable_error()->set_code(code);
    ledger_.Apply(response, now_);
  }
  std::vector<v1::ErrorCode> Results() const {
    std::vector<v1::ErrorCode> codes;
    for (const auto& [done, status] : output_.results) codes.push_back(ErrorCodeOf(status));
    return codes;
  }

  const TopicId topic_ = TopicId::FromRandom(1, 2);
  const MonotonicTime now_ = {};
  SessionLedger::Output output_;
  SessionLedger ledger_{BrokerId(1), output_};
};

TEST_F(SessionLedgerTest, OneMessageHasTheCreditAndIndependentAcknowledgements) {
  Accept(1);
  Accept(2);
  const auto request = ledger_.TakeRequest(3, now_).value();
  EXPECT_EQ(request.credit(), 2);
  ASSERT_EQ(request.acknowledgements_size(), 2);
  Answer(request.acknowledgements(0), v1::INVALID_RECORD_STATE);
  Answer(request.acknowledgements(1), v1::NONE);
  EXPECT_EQ(Results(), (std::vector{v1::INVALID_RECORD_STATE, v1::NONE}));
}

TEST_F(SessionLedgerTest, GrantsNoCreditUntilTheOldOneHasEnded) {
  EXPECT_TRUE(ledger_.TakeRequest(std::nullopt, now_).value().ends_credit());
  EXPECT_FALSE(ledger_.TakeRequest(5, now_));
  v1::ShareSessionResponse response;
  response.set_credit_has_ended(true);
  ledger_.Apply(response, now_);
  EXPECT_EQ(ledger_.TakeRequest(5, now_).value().credit(), 5);
}

TEST_F(SessionLedgerTest, ARefusedRepetitionHasAnUnknownOutcome) {
  Accept(1);
  ledger_.TakeRequest(0, now_);
  ledger_.StreamEnded();
  const auto request = ledger_.TakeRequest(0, now_).value();
  EXPECT_EQ(request.added(0).held_size(), 2);
  Answer(request.acknowledgements(0), v1::INVALID_RECORD_STATE);
  EXPECT_EQ(Results(), std::vector{v1::NETWORK_EXCEPTION});
}

TEST_F(SessionLedgerTest, DoesNotRepeatAReturnAfterTheNextDelivery) {
  ledger_.Acknowledge(JobId(1), JobOutcome::Return(), MonotonicTime::Never(), nullptr);
  ledger_.TakeRequest(0, now_);
  Deliver(10);
  ledger_.StreamEnded();
  EXPECT_FALSE(ledger_.Holds(JobId(1)));
  EXPECT_TRUE(ledger_.Holds(JobId(3)));
}

TEST_F(SessionLedgerTest, ItsLocksAndAcknowledgementsMoveToTheNextLeader) {
  Accept(1);
  Answer(ledger_.TakeRequest(0, now_).value().acknowledgements(0), v1::NOT_LEADER_OR_FOLLOWER);
  Deliver(0, v1::NOT_LEADER_OR_FOLLOWER);
  EXPECT_FALSE(ledger_.TakeRequest(0, now_));
  SessionLedger next(BrokerId(2), output_);
  next.SetPartitions({{{topic_, PartitionIndex(0)}, "t"}});
  ledger_.SetPartitions({});
  ledger_.MoveLocks([&](const auto&) { return &next; });
  EXPECT_TRUE(ledger_.is_unused() && Results().empty());
  const auto sent = next.TakeRequest(0, now_).value().acknowledgements();
  EXPECT_EQ(sent.at(0).ranges(0).type(), v1::ACKNOWLEDGE_TYPE_ACCEPT);
  EXPECT_EQ(sent.at(1).ranges(0).type(), v1::ACKNOWLEDGE_TYPE_RENEW);
}

TEST_F(SessionLedgerTest, AJobLearnsThatItsLockIsLost) {
  EXPECT_FALSE(output_.jobs[0].IsLockLost());
  ledger_.Tick(now_ + Duration::Seconds(3));
  const auto sent = ledger_.TakeRequest(0, now_).value().acknowledgements();
  Answer(sent.at(0), v1::NONE);
  Answer(sent.at(1), v1::INVALID_RECORD_STATE);
  EXPECT_FALSE(output_.jobs[0].IsLockLost());
  EXPECT_TRUE(output_.jobs[1].IsLockLost());
}

TEST_F(SessionLedgerTest, RenewsLocksAndFailsOverdueAcknowledgements) {
  Accept(1);
  ledger_.Tick(now_ + Duration::Seconds(30));
  EXPECT_EQ(Results(), std::vector{v1::REQUEST_TIMED_OUT});
  const auto range = ledger_.TakeRequest(0, now_).value().acknowledgements(0).ranges(0);
  EXPECT_EQ(range.type(), v1::ACKNOWLEDGE_TYPE_RENEW);
  EXPECT_EQ(range.records().first_offset(), 11);
}

TEST_F(SessionLedgerTest, DoesNotAcceptAJobWhoseHandlerHasSeenALostLock) {
  ledger_.Tick(now_ + Duration::Seconds(3));
  EXPECT_TRUE(output_.jobs[0].IsLockLost());
  Answer(ledger_.TakeRequest(0, now_).value().acknowledgements(0), v1::NONE);
  Accept(1);
  EXPECT_EQ(Results(), std::vector{v1::INVALID_RECORD_STATE});
  EXPECT_FALSE(ledger_.TakeRequest(0, now_));
}

}  // namespace
}  // namespace conclave::client
