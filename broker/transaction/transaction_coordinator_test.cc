#include "broker/transaction/transaction_coordinator.h"

#include <gtest/gtest.h>

#include <string>
#include <variant>
#include <vector>

#include "common/base/error/error.h"
#include "conclave/internal/transaction_peer.pb.h"

namespace conclave::transaction {
namespace {

class TransactionCoordinatorTest : public testing::Test {
 protected:
  explicit TransactionCoordinatorTest(bool is_empty = true) {
    if (is_empty) coordinator_.Load({}, Offset(0), now_);
  }

  // Executes the actions, and commits the appends, until nothing is left to do.
  void Drive() {
    for (auto actions = coordinator_.TakeActions(); !actions.empty();
         actions = coordinator_.TakeActions()) {
      for (auto& action : actions) Execute(action);
    }
  }
  void Execute(RuntimeTypes::Action& action) {
    if (const auto* append = std::get_if<coordinator::Append>(&action)) {
      largest_batch_ = std::max(largest_batch_, append->records.size());
      if (fails_)
        return coordinator_.AppendFailed(append->ticket,
                                         MakeError(v1::COORDINATOR_NOT_AVAILABLE, "full"), now_);
      coordinator_.Appended(append->ticket, ++end_);
      if (commits_) coordinator_.HighWatermark(end_, now_);
    }
    if (const auto* check = std::get_if<coordinator::ConfirmLeadership>(&action); check && leads_)
      coordinator_.LeadershipConfirmed(check->round);
    if (const auto* reply = std::get_if<Reply>(&action))
      replies_.push_back(ErrorCodeOf(reply->status));
    if (const auto* markers = std::get_if<WriteMarkers>(&action))
      markers_.push_back(markers->marker);
  }
  void Pass(Duration time) {
    now_ = {now_.mono + time,
            WallTime::FromUnixMillis(now_.wall.unix_millis() + time.milliseconds())};
    coordinator_.Tick(now_);
    Drive();
  }
  template <class Request>
  void Send(Request request, const std::string& id = "id") {
    request.set_transactional_id(id);
    if (const Transaction* known = coordinator_.speculative().Find(id)) {
      request.set_producer_id(known->producer.id.value());
      request.set_producer_epoch(known->producer.epoch.value());
    }
    replies_.clear();
    coordinator_.Handle(++last_request_, TransactionCoordinator::Change(request), now_);
    Drive();
  }
  void Init(const std::string& id = "id") {
    v1::InitTransactionsRequest request;
    request.set_timeout_ms(5'000);
    Send(request, id);
  }
  void Add() {
    v1::VerifyTransactionRequest request;
    request.add_groups("g");
    request.set_adds(true);
    Send(request);
  }
  void Commit() {
    v1::EndTransactionRequest request;
    request.set_commit(true);
    Send(request);
  }

  using Codes = std::vector<v1::ErrorCode>;
  TransactionCoordinator::Counters counters_;
  TransactionCoordinator coordinator_{TransactionConfig(), counters_};
  Now now_;
  Offset end_;
  RequestId last_request_;
  bool commits_ = true;
  bool fails_ = false;
  // A test sets this to false to simulate a coordinator that has been replaced without knowing it.
  // The replicas then do not confirm its leadership.
  bool leads_ = true;
  size_t largest_batch_ = 0;
  Codes replies_;
  std::vector<TransactionMarker> markers_;
};

TEST_F(TransactionCoordinatorTest, AnswersAndWritesMarkersOnlyAfterTheDecisionIsCommitted) {
  Init();
  Add();
  commits_ = false;
  Commit();
  Pass(Duration::Seconds(1));
  EXPECT_TRUE(replies_.empty() && markers_.empty());
  coordinator_.HighWatermark(end_, now_);
  Drive();
  EXPECT_EQ(replies_, Codes{v1::NONE});
  ASSERT_EQ(markers_.size(), 1u);
  EXPECT_TRUE(markers_[0].is_commit);
  EXPECT_EQ(counters_.committed, 1u);
}

TEST_F(TransactionCoordinatorTest, TheNextTransactionWaitsForTheMarkers) {
  Init();
  Add();
  Commit();
  Add();
  Pass(Duration::Seconds(3));
  EXPECT_EQ(replies_, Codes{v1::CONCURRENT_TRANSACTIONS});
  Add();
  EXPECT_TRUE(replies_.empty());
  coordinator_.MarkersWritten("id", markers_.at(0).number, now_);
  Drive();
  EXPECT_EQ(replies_, Codes{v1::NONE});
}

// In Kafka's first transaction protocol, all transactions of a producer have the same epoch. The
// request that commits the next transaction therefore looks like a retry of the previous commit.
TEST_F(TransactionCoordinatorTest, AFormerCoordinatorDoesNotAcknowledgeARepeatedEnd) {
  Init();
  Add();
  v1::EndTransactionRequest commit;
  commit.set_commit(true);
  commit.set_keeps_epoch(true);
  Send(commit);
  Send(commit);
  EXPECT_EQ(replies_, Codes{v1::NONE});
  leads_ = false;
  Send(commit);
  EXPECT_EQ(replies_, Codes());
}

TEST_F(TransactionCoordinatorTest, AFormerCoordinatorDoesNotAcknowledgeARepeatedAddition) {
  Init();
  v1::VerifyTransactionRequest add;
  add.add_partitions()->set_topic_id(TopicId::FromRandom(1, 1).ToBytes());
  add.set_adds(true);
  Send(add);
  Send(add);
  EXPECT_EQ(replies_, Codes{v1::NONE});
  leads_ = false;
  Send(add);
  EXPECT_EQ(replies_, Codes());
}

TEST_F(TransactionCoordinatorTest, AFailedAbortUsesUpNoEpochAndIsRepeated) {
  Init();
  Add();
  fails_ = true;
  for (int i = 0; i < 3; ++i) Pass(Duration::Seconds(5));
  EXPECT_TRUE(markers_.empty());
  fails_ = false;
  Pass(Duration::Seconds(1));
  ASSERT_EQ(markers_.size(), 1u);
  EXPECT_EQ(markers_[0].producer_epoch, ProducerEpoch(1));
  EXPECT_EQ(counters_.timed_out, 1u);
}

TEST_F(TransactionCoordinatorTest, IdsExpireInLimitedBatchesAlsoAfterAFailure) {
  for (int i = 0; i < 1'500; ++i) Init(std::to_string(i));
  fails_ = true;
  Pass(TransactionConfig().id_expiration);
  fails_ = false;
  Pass(Duration::Seconds(1));
  Pass(Duration::Seconds(1));
  EXPECT_TRUE(coordinator_.committed().all().empty());
  EXPECT_EQ(largest_batch_, 1'000u);
}

// Version 0.2.0 has given one producer id to the transactional ids "id" and "twin".
class SharedIdTest : public TransactionCoordinatorTest {
 protected:
  SharedIdTest() : TransactionCoordinatorTest(/*is_empty=*/false) {}

  void Load(v1::TransactionState own, v1::TransactionState twin) {
    TransactionImage image;
    for (const auto& [id, state] : {std::pair("id", own), {"twin", twin}}) {
      Transaction transaction;
      transaction.producer = shared_;
      transaction.timeout = Duration::Seconds(60);
      transaction.state = state;
      if (state == v1::TRANSACTION_STATE_PREPARE_COMMIT) transaction.marker = shared_;
      image.Apply(RecordOf(id, transaction));
    }
    coordinator_.Load(image, Offset(0), now_);
    Drive();
  }
  v1::ErrorCode CommitAsBefore(const std::string& id) { return EndAsBefore(id, /*commit=*/true); }
  v1::ErrorCode EndAsBefore(const std::string& id, bool commit) {
    v1::EndTransactionRequest request;
    request.set_transactional_id(id);
    request.set_producer_id(shared_.id.value());
    request.set_commit(commit);
    request.set_keeps_epoch(true);
    replies_.clear();
    coordinator_.Handle(++last_request_, TransactionCoordinator::Change(request), now_);
    Drive();
    return replies_.at(0);
  }
  ProducerId IdOf(const std::string& id) { return coordinator_.committed().Find(id)->producer.id; }

  const Producer shared_{ProducerId(kFirstTransactionalProducerId), ProducerEpoch(0)};
};

TEST_F(SharedIdTest, EachGetsANewIdBeforeItsNextTransaction) {
  Load(v1::TRANSACTION_STATE_COMPLETE_COMMIT, v1::TRANSACTION_STATE_EMPTY);
  Init("twin");
  EXPECT_EQ(CommitAsBefore("id"), v1::NONE);
  Add();
  EXPECT_EQ(replies_, Codes{v1::INVALID_PRODUCER_ID_MAPPING});
  Init();
  Add();
  EXPECT_EQ(replies_, Codes{v1::NONE});
  EXPECT_EQ((std::set{IdOf("id"), IdOf("twin"), shared_.id}).size(), 3u);
  EXPECT_EQ(CommitAsBefore("id"), v1::PRODUCER_FENCED);
}

TEST_F(SharedIdTest, AnAbortWithoutATransactionMakesTheProducerAskForANewId) {
  Load(v1::TRANSACTION_STATE_COMPLETE_COMMIT, v1::TRANSACTION_STATE_EMPTY);
  EXPECT_EQ(EndAsBefore("id", /*commit=*/false), v1::INVALID_PRODUCER_ID_MAPPING);
  EXPECT_EQ(EndAsBefore("twin", /*commit=*/false), v1::INVALID_PRODUCER_ID_MAPPING);
}

TEST_F(SharedIdTest, BothDecidedCommitsGetTheirMarkers) {
  Load(v1::TRANSACTION_STATE_PREPARE_COMMIT, v1::TRANSACTION_STATE_PREPARE_COMMIT);
  EXPECT_EQ(markers_, std::vector(2, TransactionMarker{shared_.id, shared_.epoch, 0, true}));
}

TEST_F(SharedIdTest, AnOpenTransactionAbortsOnlyAfterTheMarkersOfADecidedCommit) {
  Load(v1::TRANSACTION_STATE_ONGOING, v1::TRANSACTION_STATE_PREPARE_COMMIT);
  Pass(Duration::Seconds(1));
  ASSERT_EQ(markers_.size(), 1u);
  EXPECT_TRUE(markers_[0].is_commit);
  coordinator_.MarkersWritten("twin", 0, now_);
  Pass(Duration::Seconds(1));
  EXPECT_EQ(markers_.at(1), (TransactionMarker{shared_.id, ProducerEpoch(1), 0, false}));
  EXPECT_EQ(CommitAsBefore("twin"), v1::NONE);
  EXPECT_EQ(CommitAsBefore("id"), v1::TRANSACTION_ABORTED);
}

TEST_F(SharedIdTest, AFailedAbortDoesNotLetTheTransactionCommit) {
  fails_ = true;
  Load(v1::TRANSACTION_STATE_ONGOING, v1::TRANSACTION_STATE_COMPLETE_COMMIT);
  fails_ = false;
  EXPECT_EQ(CommitAsBefore("id"), v1::TRANSACTION_ABORTED);
}

}  // namespace

}  // namespace conclave::transaction
