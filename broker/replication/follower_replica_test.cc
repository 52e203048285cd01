#include "broker/replication/follower_replica.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "broker/replication/types.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "conclave/internal/replication.pb.h"
#include "gtest/gtest.h"

namespace conclave::replication {
namespace {

// Each record is one byte: its leader epoch as a digit.
class FakeFollowerLog : public FollowerLog {
 public:
  LogPosition position() const override {
    return {Offset(static_cast<int64_t>(epochs.size())), Offset(durable)};
  }
  LeaderEpoch last_epoch() const override {
    return epochs.empty() ? kNoEpoch : LeaderEpoch(epochs.back() - '0');
  }
  EpochEnd EndOfEpoch(LeaderEpoch epoch) const override {
    EpochEnd found{kNoEpoch, Offset(0)};
    for (size_t i = 0; i < epochs.size(); ++i) {
      if (LeaderEpoch(epochs[i] - '0') <= epoch) {
        found = {LeaderEpoch(epochs[i] - '0'), Offset(static_cast<int64_t>(i + 1))};
      }
    }
    return found;
  }
  Offset log_start() const override { return start; }
  bool needs_full_copy() const override { return damaged; }
  bool counts_unsynced() const override { return unsynced_counts; }
  void BeginTruncation(Offset end) override {
    epochs.resize(static_cast<size_t>(end.value()));
    durable = std::min(durable, end.value());
  }
  void BeginReset(Offset offset, const v1::RememberedProducers& producers,
                  std::optional<LeaderEpoch>) override {
    remembered = producers.producers_size();
    epochs = std::string(static_cast<size_t>(offset.value()), '0');
    durable = offset.value();
    start = offset;
  }
  void RemoveBefore(Offset offset) override { start = std::max(start, offset); }
  absl::Status ExpectRemovedTombstones(Offset offset) override {
    removed_below = offset;
    return absl::OkStatus();
  }
  absl::Status Append(const Buffer& batches) override {
    if (fails) return MakeError(v1::STORAGE_ERROR, "the disk is gone");
    epochs += batches.ToString();
    return absl::OkStatus();
  }

  std::string epochs;
  int64_t durable = 0;
  Offset start;
  Offset removed_below;
  int remembered = 0;
  bool fails = false;
  bool damaged = false;
  bool unsynced_counts = true;
};

class FollowerReplicaTest : public ::testing::Test {
 protected:
  FollowerReplica::Data Data(const std::string& batches, int64_t high_watermark) {
    return {Buffer(batches), Offset(high_watermark), Offset(0)};
  }
  FollowerReplica Make(const std::string& epochs, int64_t high_watermark = 0) {
    log_.epochs = epochs;
    log_.durable = static_cast<int64_t>(epochs.size());
    return FollowerReplica(LeaderEpoch(5), FetchSession(7), Offset(high_watermark), log_);
  }

  FakeFollowerLog log_;
};

TEST_F(FollowerReplicaTest, ResetsALogThatHasMissedTombstones) {
  FollowerReplica follower = Make("333", 3);
  FollowerReplica::BeginAt begin{.first_batch = Offset(0), .tombstones_removed_below = Offset(4)};
  follower.OnBeginAt(follower.Begin().session, LeaderEpoch(5), begin, {});
  follower.OnTruncated();
  EXPECT_EQ(log_.epochs, "");
  EXPECT_EQ(follower.high_watermark(), Offset(0));
  FollowerReplica::Data data = Data("3", 9);
  data.tombstones_removed_below = Offset(4);
  follower.OnData(follower.Begin().session, LeaderEpoch(5), data);
  EXPECT_EQ(log_.removed_below, Offset(4));
}

TEST_F(FollowerReplicaTest, AppendsAndAcknowledgesWhatIsDurable) {
  FollowerReplica follower = Make("33");
  const auto position = follower.Begin();
  EXPECT_EQ(position.session, FetchSession(8));
  EXPECT_EQ(position.log.end, Offset(2));
  EXPECT_EQ(position.last_epoch, LeaderEpoch(3));
  EXPECT_FALSE(follower.TakeAck());  // The leader has not confirmed yet that the logs agree.
  follower.OnData(FetchSession(8), LeaderEpoch(5), Data("55", 3));
  EXPECT_EQ(follower.high_watermark(), Offset(3));
  auto ack = follower.TakeAck();
  ASSERT_TRUE(ack);
  EXPECT_EQ(ack->log, (LogPosition{Offset(4), Offset(2)}));
  EXPECT_FALSE(follower.TakeAck());
  log_.durable = 4;
  EXPECT_EQ(follower.TakeAck()->log.durable, Offset(4));
}

TEST_F(FollowerReplicaTest, IgnoresMessagesOfAnotherSessionOrEpoch) {
  FollowerReplica follower = Make("3");
  follower.Begin();
  follower.Begin();
  follower.OnData(FetchSession(8), LeaderEpoch(5), Data("4", 1));
  follower.OnData(FetchSession(9), LeaderEpoch(4), Data("4", 1));
  follower.OnDivergence(FetchSession(8), LeaderEpoch(5), {LeaderEpoch(2), Offset(0)});
  EXPECT_EQ(log_.epochs, "3");
  EXPECT_EQ(follower.high_watermark(), Offset(0));
}

TEST_F(FollowerReplicaTest, R14_TruncatesToTheSmallerEndOfTheEpochAndAsksAgain) {
  // The leader's epoch 3 ends earlier than the follower's.
  FollowerReplica follower = Make("3333", 2);
  follower.Begin();
  auto next = follower.OnDivergence(FetchSession(8), LeaderEpoch(5), {LeaderEpoch(3), Offset(3)});
  ASSERT_TRUE(std::holds_alternative<FollowerReplica::Truncating>(next));
  follower.OnData(FetchSession(8), LeaderEpoch(5), Data("5", 3));
  EXPECT_FALSE(follower.TakeAck());
  follower.OnTruncated();
  EXPECT_EQ(follower.Begin().session, FetchSession(9));
  EXPECT_EQ(log_.epochs, "333");
  EXPECT_EQ(follower.high_watermark(), Offset(2));
}

// kafka#13230: the high watermark must never include records that the leader does not have.
TEST_F(FollowerReplicaTest, R16_TheHighWatermarkAdvancesOnlyAfterTheLogsAgree) {
  FollowerReplica follower = Make("3344", 2);
  follower.Begin();
  // A message of the previous session, in which the logs were not known to agree.
  follower.OnData(FetchSession(7), LeaderEpoch(5), Data("", 4));
  EXPECT_EQ(follower.high_watermark(), Offset(2));
  follower.OnDivergence(FetchSession(8), LeaderEpoch(5), {LeaderEpoch(3), Offset(3)});
  follower.OnTruncated();
  follower.Begin();
  EXPECT_EQ(log_.epochs, "33");
  EXPECT_EQ(follower.high_watermark(), Offset(2));
  follower.OnData(FetchSession(9), LeaderEpoch(5), Data("5", 4));
  EXPECT_EQ(log_.epochs, "335");
  EXPECT_EQ(follower.high_watermark(), Offset(3)) << "no further than its own log";
}

TEST_F(FollowerReplicaTest, R15_TruncatesToTheFollowersOwnEndOfTheEpoch) {
  // The leader's epoch 2 ends at 9 and the follower's at 2. The follower's epoch 4 comes from a
  // leader that this leader has never seen.
  FollowerReplica follower = Make("2244");
  follower.Begin();
  follower.OnDivergence(FetchSession(8), LeaderEpoch(5), {LeaderEpoch(2), Offset(9)});
  EXPECT_EQ(log_.epochs, "22");
  // The follower has no records of this epoch, so it truncates to the end of the epoch before.
  FollowerReplica other = Make("1144");
  other.Begin();
  other.OnDivergence(FetchSession(8), LeaderEpoch(5), {LeaderEpoch(3), Offset(9)});
  EXPECT_EQ(log_.epochs, "11");
}

TEST_F(FollowerReplicaTest, AContradictoryMessageStopsTheSession) {
  FollowerReplica follower = Make("33");
  follower.Begin();
  const auto next =
      follower.OnDivergence(FetchSession(8), LeaderEpoch(5), {LeaderEpoch(3), Offset(2)});
  EXPECT_TRUE(std::holds_alternative<FollowerReplica::Stopped>(next));
  EXPECT_EQ(log_.epochs, "33");
}

TEST_F(FollowerReplicaTest, AfterAnErrorOfTheLogNothingIsAppendedOrAcknowledged) {
  FollowerReplica follower = Make("3");
  follower.Begin();
  log_.fails = true;
  const auto next = follower.OnData(FetchSession(8), LeaderEpoch(5), Data("5", 2));
  ASSERT_TRUE(std::holds_alternative<FollowerReplica::Stopped>(next));
  EXPECT_FALSE(follower.TakeAck());
  log_.fails = false;
  follower.OnData(FetchSession(8), LeaderEpoch(5), Data("5", 2));
  EXPECT_EQ(log_.epochs, "3");
  follower.Begin();
  follower.OnData(FetchSession(9), LeaderEpoch(5), Data("5", 2));
  EXPECT_EQ(log_.epochs, "35");
}

// The follower deletes what the leader has deleted, but only records that it knows to be committed.
TEST_F(FollowerReplicaTest, DeletesWhatTheLeaderHasDeleted) {
  FollowerReplica follower = Make("1122", 2);
  follower.Begin();
  FollowerReplica::Data data = Data("5", 3);
  data.log_start = Offset(4);
  follower.OnData(FetchSession(8), LeaderEpoch(5), data);
  EXPECT_EQ(log_.start, Offset(3));
}

// After records were deleted (KIP-107), the leader waits until all followers have confirmed it.
TEST_F(FollowerReplicaTest, AcknowledgesItsLogStart) {
  FollowerReplica follower = Make("1122", 4);
  log_.start = Offset(1);
  EXPECT_EQ(follower.Begin().log_start, Offset(1));
  follower.OnData(FetchSession(8), LeaderEpoch(5), Data("", 4));
  EXPECT_EQ(follower.TakeAck()->log_start, Offset(1));
  EXPECT_FALSE(follower.TakeAck().has_value());
  FollowerReplica::Data data = Data("", 4);
  data.log_start = Offset(3);
  follower.OnData(FetchSession(8), LeaderEpoch(5), data);
  const auto ack = follower.TakeAck();
  ASSERT_TRUE(ack.has_value()) << "nothing but the start has changed";
  EXPECT_EQ(ack->log_start, Offset(3));
  EXPECT_FALSE(follower.TakeAck().has_value());
}

TEST_F(FollowerReplicaTest, ReportsExpiredTombstonesOnlyInTheSameSession) {
  FollowerReplica follower = Make("1122", 4);
  follower.Begin();
  follower.OnData(FetchSession(8), LeaderEpoch(5), Data("", 4));
  follower.TakeAck();
  follower.SetExpiredTombstones(Offset(3));
  EXPECT_EQ(follower.TakeAck().value().tombstones_expired_below, Offset(3));
  EXPECT_FALSE(follower.TakeAck().has_value());
  follower.Begin();
  follower.OnData(FetchSession(9), LeaderEpoch(5), Data("", 4));
  EXPECT_EQ(follower.TakeAck().value().tombstones_expired_below, Offset(0));
}

TEST_F(FollowerReplicaTest, ALogThatEndsBeforeTheLeadersStartIsReset) {
  FollowerReplica follower = Make("1122", 2);
  follower.Begin();
  EXPECT_TRUE(std::holds_alternative<FollowerReplica::Dropped>(
      follower.OnBeginAt(FetchSession(7), LeaderEpoch(5), {Offset(9)}, {})));
  v1::RememberedProducers producers;
  producers.add_producers()->set_id(7);
  const auto next = follower.OnBeginAt(FetchSession(8), LeaderEpoch(5), {Offset(9)}, producers);
  ASSERT_TRUE(std::holds_alternative<FollowerReplica::Truncating>(next));
  follower.OnTruncated();
  EXPECT_EQ(follower.Begin().log.end, Offset(9));
  EXPECT_EQ(follower.high_watermark(), Offset(9));
  EXPECT_EQ(log_.start, Offset(9));
  EXPECT_EQ(log_.remembered, 1);
}

// Only a truncation sets records aside, so a reset must never remove committed ones.
TEST_F(FollowerReplicaTest, CommittedRecordsAfterTheStartOfAnUncleanLeaderAreTruncated) {
  FollowerReplica follower = Make("1122", 4);
  const FollowerReplica::BeginAt begin{Offset(3), Offset(3),
                                       /*tombstones_removed_below=*/Offset(4)};
  follower.OnBeginAt(follower.Begin().session, LeaderEpoch(5), begin, {});
  follower.OnTruncated();
  EXPECT_EQ(log_.position().end, Offset(0));
  follower.OnBeginAt(follower.Begin().session, LeaderEpoch(5), begin, {});
  EXPECT_EQ(log_.start, Offset(3));
}

TEST_F(FollowerReplicaTest, CommittedRecordsAfterTheTierOfAnUncleanLeaderAreTruncated) {
  FollowerReplica follower = Make("1122", 4);
  follower.Begin();
  const FollowerReplica::BeginAt begin{Offset(3), Offset(0), Offset(0), LeaderEpoch(5)};
  EXPECT_TRUE(std::holds_alternative<FollowerReplica::Truncating>(
      follower.OnBeginAt(FetchSession(8), LeaderEpoch(5), begin, {})));
  follower.OnTruncated();
  EXPECT_EQ(log_.epochs, "");
  follower.Begin();
  follower.OnBeginAt(FetchSession(9), LeaderEpoch(5), begin, {});
  EXPECT_EQ(log_.start, Offset(3));
}

TEST_F(FollowerReplicaTest, ALogThatHasLostRecordsIsReplacedAfterTheLeaderAgrees) {
  FollowerReplica follower = Make("1122", 2);
  EXPECT_FALSE(follower.Begin().needs_full_copy);
  log_.damaged = true;
  // A message of a session that did not ask for a full copy.
  EXPECT_TRUE(std::holds_alternative<FollowerReplica::Truncating>(
      follower.OnBeginAt(FetchSession(8), LeaderEpoch(5), {Offset(0)}, {})));
  follower.OnTruncated();
  log_.epochs = "1122";
  const auto position = follower.Begin();
  EXPECT_TRUE(position.needs_full_copy);
  EXPECT_EQ(position.log.end, Offset(4));
  EXPECT_TRUE(std::holds_alternative<FollowerReplica::Dropped>(
      follower.OnBeginAt(FetchSession(8), LeaderEpoch(5), {Offset(0)}, {})));
  EXPECT_TRUE(std::holds_alternative<FollowerReplica::Replace>(
      follower.OnBeginAt(FetchSession(9), LeaderEpoch(5), {Offset(0)}, {})));
  EXPECT_EQ(log_.epochs, "1122") << "whoever replaces it sees to the old one";
  EXPECT_FALSE(follower.TakeAck().has_value());
}

TEST_F(FollowerReplicaTest, UnsyncedRecordsAreAcknowledgedWithTheNextSync) {
  FollowerReplica follower = Make("33");
  log_.unsynced_counts = false;
  follower.Begin();
  follower.OnData(FetchSession(8), LeaderEpoch(5), Data("5", 0));
  // The first acknowledgement is always sent, because the leader knows nothing yet.
  ASSERT_TRUE(follower.TakeAck().has_value());
  follower.OnData(FetchSession(8), LeaderEpoch(5), Data("55", 0));
  EXPECT_FALSE(follower.TakeAck().has_value());
  log_.durable = 4;
  auto ack = follower.TakeAck();
  ASSERT_TRUE(ack.has_value());
  EXPECT_EQ(ack->log.durable, Offset(4));
  EXPECT_EQ(ack->log.end, Offset(5));
  // A leadership check is acknowledged at once.
  FollowerReplica::Data data = Data("5", 0);
  data.round = Round(1);
  follower.OnData(FetchSession(8), LeaderEpoch(5), data);
  EXPECT_TRUE(follower.TakeAck().has_value());
  // Unsynced records cause an acknowledgement when they count.
  follower.OnData(FetchSession(8), LeaderEpoch(5), Data("5", 0));
  EXPECT_FALSE(follower.TakeAck().has_value());
  log_.unsynced_counts = true;
  EXPECT_EQ(follower.TakeAck()->log.end, Offset(7));
  // Or when there are many of them.
  log_.unsynced_counts = false;
  follower.OnData(FetchSession(8), LeaderEpoch(5), Data(std::string(1 << 20, '5'), 0));
  EXPECT_TRUE(follower.TakeAck().has_value());
  follower.OnData(FetchSession(8), LeaderEpoch(5), Data("5", 0));
  EXPECT_FALSE(follower.TakeAck().has_value());
}

}  // namespace
}  // namespace conclave::replication
