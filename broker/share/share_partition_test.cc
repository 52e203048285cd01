#include "broker/share/share_partition.h"

#include <gmock/gmock.h>

#include <string>

#include "broker/share/progress_rules.h"
#include "broker/share/testing.h"

namespace conclave::share {
namespace {

// The log is one batch. The sessions 1 and 2 are open.
class SharePartitionTest : public ::testing::Test {
 protected:
  using enum Acknowledgement::Type;
  using enum AcknowledgementResult::Outcome;

  // Starts a new leader with the stored progress.
  void Lead(const ShareConfig& config, int64_t records) {
    log_ = Offsets(0, records);
    ASSERT_TRUE(ClaimProgress(progress_, LeaderEpoch(), progress_.claim + 1));
    partition_.emplace(config, progress_, now_);
    partition_->SetReadable({}, log_.end);
    for (const uint32_t session : {1, 2})
      partition_->OpenSession(SessionId(session), {MemberKey(10 + session), has_workers_}, now_);
    Store();
  }

  void Store() {
    const auto update = partition_->TakeUpdate(now_);
    if (!update) return;
    ASSERT_EQ(ApplyUpdate(progress_, *update), UpdateOutcome::kStored);
    pages_of_last_update_ = update->pages.size();
    partition_->UpdateStored(update->number);
  }

  std::string Get(uint64_t session, int64_t max_records) {
    partition_->Tick(now_);
    const SharePartition::Fetch fetch{SessionId(session), max_records};
    if (!partition_->NextRead(fetch, now_)) return "waits";
    return TextOf(partition_->Acquire(fetch, std::vector<LogBatch>{{log_}}, now_));
  }

  AcknowledgementResult::Outcome Send(uint64_t session, const std::vector<Acknowledgement>& all) {
    partition_->Acknowledge(RequestId(), SessionId(session), all, now_);
    Store();
    return partition_->TakeResults().at(0).outcome;
  }

  void Confirm(uint64_t session, int64_t begin, int64_t end, Acknowledgement::Type type) {
    EXPECT_EQ(Send(session, {{Offsets(begin, end), type}}), kConfirmed);
  }

  bool has_workers_ = false;
  Now now_;
  OffsetRange log_;
  Progress progress_;
  size_t pages_of_last_update_ = 0;
  std::optional<SharePartition> partition_;
};

TEST_F(SharePartitionTest, ANewLeaderDeliversOnlyTheUnfinishedRecords) {
  Lead({}, 10);
  EXPECT_EQ(Get(1, 6), "0-5x1");
  Confirm(1, 1, 2, kAccept);
  Confirm(1, 2, 3, kRelease);
  Confirm(1, 3, 4, kReject);
  Confirm(1, 4, 5, kGap);
  Confirm(1, 5, 6, kReturn);
  Lead({}, 10);
  EXPECT_EQ(Get(2, 100), "0-0x1 2-2x2 5-9x1");
  EXPECT_EQ(partition_->totals(), (Totals{.accepted = 1, .discarded = 1}));
}

TEST_F(SharePartitionTest, ARefusedRequestChangesNothing) {
  Lead({}, 10);
  Get(1, 5);
  Get(2, 5);
  EXPECT_EQ(Send(1, {{Offsets(0, 2)}, {Offsets(4, 6)}}), kNotHeld);
  EXPECT_EQ(Send(1, {{Offsets(0, INT64_MAX)}}), kNotHeld);
  EXPECT_EQ(Send(1, {{Offsets(0, 1), kAccept, 2}}), kNotHeld);
  EXPECT_EQ(Send(1, {{Offsets(0, 2)}, {Offsets(1, 3)}}), kInvalidRequest);
  EXPECT_EQ(Send(1, {{Offsets(INT64_MIN, 2)}}), kInvalidRequest);
  EXPECT_EQ(partition_->counts().locked, 10);
}

TEST_F(SharePartitionTest, ALockEndsUnlessItsHolderRenewsIt) {
  Lead({}, 2);
  Get(1, 2);
  now_ = AtMs(29'999);
  Confirm(1, 0, 1, kRenew);
  now_ = AtMs(30'000);
  EXPECT_EQ(Send(1, {{Offsets(1, 2)}}), kNotHeld);
  EXPECT_EQ(Get(2, 2), "1-1x2");
  EXPECT_EQ(partition_->NextDeadline(), AtMs(59'999).mono);
}

TEST_F(SharePartitionTest, TheRetryDelayDoublesUpToItsLimitAndSurvivesANewLeader) {
  const ShareConfig config{.retry_delay = Duration::Seconds(1),
                           .max_retry_delay = Duration::Seconds(5)};
  Lead(config, 1);
  for (const int64_t retry_ms : {1000, 3000, 7000, 12'000}) {
    Get(1, 1);
    Confirm(1, 0, 1, kRelease);
    now_ = AtMs(retry_ms - 1);
    Lead(config, 1);
    EXPECT_EQ(Get(1, 1), "waits");
    now_ = AtMs(retry_ms);
  }
  EXPECT_EQ(Get(1, 1), "waits");
  EXPECT_EQ(Get(2, 1), "0-0x5");
  Confirm(2, 0, 1, kRelease);
  EXPECT_EQ(progress_.totals.discarded, 1);
}

TEST_F(SharePartitionTest, ALastAttemptDoesNotWaitForEverForAWorkerThatHangs) {
  has_workers_ = true;
  Lead({.delivery_limit = 2}, 2);
  EXPECT_EQ(Get(1, 1), "0-0x1");
  EXPECT_EQ(Get(2, 1), "1-1x1");
  Confirm(2, 1, 2, kRelease);
  for (int64_t ms = 20'000; ms <= 120'000; ms += 20'000) {
    EXPECT_EQ(Get(2, 1), "waits");
    now_ = AtMs(ms);
    Confirm(1, 0, 1, kRenew);
  }
  EXPECT_EQ(Get(2, 1), "1-1x2");
}

TEST_F(SharePartitionTest, ALowerMaximumShortensAChosenDelayOnlyToThatMaximum) {
  Lead({}, 1);
  Get(1, 1);
  Send(1, {{Offsets(0, 1), kRelease, 1, Duration::Seconds(600)}});
  partition_->SetConfig({.max_retry_delay = Duration::Seconds(1800)}, now_);
  EXPECT_EQ(partition_->NextDeadline(), AtMs(600'000).mono);
  partition_->SetConfig({.max_retry_delay = Duration::Seconds(60)}, now_);
  EXPECT_EQ(partition_->NextDeadline(), AtMs(60'000).mono);
}

TEST_F(SharePartitionTest, AMemberChoosesADelayButAClosedSessionCausesNone) {
  Lead({.retry_delay = Duration::Seconds(1)}, 2);
  Get(1, 2);
  Send(1, {{Offsets(0, 1), kRelease, 1, Duration::Infinite()}});
  partition_->CloseSession(SessionId(1), now_);
  EXPECT_EQ(partition_->NextDeadline(), AtMs(3'600'000).mono);
  EXPECT_EQ(Get(2, 2), "1-1x2");
}

TEST_F(SharePartitionTest, SlowAndDelayedRecordsNeitherStopOthersNorEnlargeTheUpdates) {
  Lead({.retry_delay = Duration::Seconds(60)}, 100'001);
  Get(2, 1);
  for (int64_t next = 1; next < 100'000; next += 100) {
    Get(1, 100);
    ASSERT_EQ(Send(1, {{Offsets(next, next + 1), kRelease}, {Offsets(next + 1, next + 100)}}),
              kConfirmed);
    ASSERT_LE(pages_of_last_update_, 2U);
  }
  EXPECT_EQ(progress_.start_offset(), Offset(0));
  EXPECT_EQ(progress_.totals.accepted, 99'000);
  EXPECT_EQ(partition_->counts().delayed, 1000);
  now_ = AtMs(60'000);
  Lead({}, 100'001);
  EXPECT_EQ(pages_of_last_update_, 0U);
}

TEST_F(SharePartitionTest, MembersGetOnlyRetriesAtTheLimitOfUnfinishedRecords) {
  Lead({.retry_delay = Duration::Seconds(1), .max_unfinished = 4}, 100);
  EXPECT_EQ(Get(1, 100), "0-3x1");
  Confirm(1, 0, 4, kRelease);
  EXPECT_EQ(Get(1, 100), "waits");
  now_ = AtMs(1000);
  EXPECT_EQ(Get(1, 100), "0-3x2");
}

TEST_F(SharePartitionTest, FairSharesDivideTheLocksAndTheWaitingRecords) {
  Lead({.max_locks = 10, .has_fair_shares = true}, 100);
  EXPECT_EQ(Get(1, 100), "0-4x1");
  EXPECT_EQ(Get(1, 100), "waits");
  EXPECT_EQ(Get(2, 100), "5-9x1");
  Lead({.has_fair_shares = true}, 6);
  EXPECT_EQ(Get(1, 100), "0-2x1");
  Lead({.max_unfinished = 4, .has_fair_shares = true}, 100);
  EXPECT_EQ(Get(1, 100), "0-1x1");
}

TEST_F(SharePartitionTest, TheRecordsOfACrashComeOneByOne) {
  has_workers_ = true;
  Lead({.delivery_limit = 1}, 5);
  Get(1, 3);
  partition_->CloseSession(SessionId(1), now_);
  Store();
  Lead({.delivery_limit = 1}, 5);
  EXPECT_EQ(Get(1, 100), "0-0x1");
  EXPECT_EQ(Get(1, 100), "waits");
  EXPECT_EQ(Get(2, 100), "1-1x1");
  Confirm(1, 0, 1, kRunAlone);
  for (const uint64_t session : {1, 2}) partition_->CloseSession(SessionId(session), now_);
  EXPECT_EQ(partition_->totals().discarded, 1);
  EXPECT_EQ(partition_->start_offset(), Offset(1));
}

TEST_F(SharePartitionTest, OnlyItsWorkerGetsALockBackFromANewLeader) {
  has_workers_ = true;
  Lead({}, 2);
  Get(1, 2);
  partition_->Tick(now_ = AtMs(100));
  Store();
  Lead({}, 2);
  EXPECT_EQ(Get(2, 2), "waits");
  EXPECT_EQ(Send(2, {{Offsets(0, 1), kAccept, 1}}), kNotHeld);
  EXPECT_EQ(Send(1, {{Offsets(0, 1), kRenew, 1}}), kConfirmed);
  // Workers refresh their metadata every five seconds.
  now_ = AtMs(10'099);
  EXPECT_EQ(Get(2, 2), "waits");
  now_ = AtMs(10'100);
  EXPECT_EQ(Get(2, 2), "1-1x1");
  EXPECT_EQ(Send(1, {{Offsets(1, 2), kAccept, 1}}), kNotHeld);
  now_ = AtMs(100'000);
  EXPECT_EQ(Send(1, {{Offsets(0, 1), kAccept, 1}}), kConfirmed);
}

TEST_F(SharePartitionTest, NewSettingsApplyToDelayedRecordsWhoseLastAttemptsRunTogether) {
  Lead({.retry_delay = Duration::Seconds(60)}, 3);
  Get(1, 3);
  Confirm(1, 0, 3, kRelease);
  partition_->SetConfig({.delivery_limit = 2}, now_);
  EXPECT_EQ(Get(1, 9), "waits");
  EXPECT_EQ(Get(2, 9), "0-2x2");
}

TEST_F(SharePartitionTest, DeliversNothingWithoutCreditOrBeyondTheHighWatermark) {
  Lead({}, 10);
  EXPECT_EQ(Get(1, 0), "waits");
  const std::vector<LogBatch> read{{Offsets(0, 10)}, {Offsets(10, 20)}};
  EXPECT_EQ(TextOf(partition_->Acquire({SessionId(1), 100}, read, now_)), "0-9x1");
}

TEST_F(SharePartitionTest, ARecordStaysUnfinishedUntilItsDeadLetterIsCommitted) {
  Lead({.has_dead_letters = true}, 3);
  Get(1, 3);
  Confirm(1, 0, 3, kReject);
  Lead({.has_dead_letters = true}, 3);
  EXPECT_EQ(Get(1, 3), "waits");
  const auto letters = partition_->PendingDeadLetters(2).at(0);
  EXPECT_EQ(letters.offsets, Offsets(0, 2));
  EXPECT_EQ(letters.reason, ArchiveReason::kRejected);
  partition_->DeadLettersCommitted(letters.offsets);
  EXPECT_EQ(partition_->start_offset(), Offset(2));
}

TEST_F(SharePartitionTest, CountsTheRecordsThatRetentionDeletesUnfinished) {
  Lead({}, 10);
  Get(1, 3);
  Confirm(1, 0, 1, kRelease);
  partition_->SetReadable({Offset(8), LeaderEpoch(4)}, Offset(10));
  Confirm(1, 1, 2, kAccept);
  Confirm(1, 2, 3, kRelease);
  EXPECT_EQ(progress_.totals, (Totals{.accepted = 1, .deleted = 7}));
  EXPECT_EQ(progress_.end.epoch, LeaderEpoch(4));
  EXPECT_EQ(Get(1, 10), "8-9x1");
}

TEST_F(SharePartitionTest, CountsTheRecordsThatCompactionRemovesBeforeTheirDelivery) {
  Lead({}, 10);
  partition_->SetReadable({}, Offset(10), /*compacted_end=*/Offset(6));
  EXPECT_EQ(Get(1, 0), "waits");
  // Compaction has removed the offsets 0 to 4, and 8 is a transaction marker. The batch that begins
  // at 3 still has records, so a Kafka consumer gets it, and reports 3 and 4 as a gap.
  const std::vector<LogBatch> read{{.offsets = Offsets(0, 3), .is_deliverable = false},
                                   {Offsets(3, 8)},
                                   {.offsets = Offsets(8, 9), .is_deliverable = false},
                                   {Offsets(9, 10)}};
  EXPECT_EQ(TextOf(partition_->Acquire({SessionId(1), 100}, read, now_)), "3-7x1 9-9x1");
  Confirm(1, 3, 5, kGap);
  Confirm(1, 5, 8, kAccept);
  EXPECT_EQ(progress_.totals, (Totals{.accepted = 3, .deleted = 5}));
}

TEST_F(SharePartitionTest, DeliversTheRecordsThatReplaceTruncatedOnes) {
  Lead({}, 10);
  Get(1, 10);
  Confirm(1, 0, 8, kAccept);
  partition_->LogTruncated({Offset(6)});
  Store();
  Lead({}, 10);
  EXPECT_EQ(Get(1, 10), "6-9x1");
}

TEST_F(SharePartitionTest, DeliveriesPauseWhileTheCoordinatorDoesNotAnswer) {
  Lead({}, 10);
  partition_->OpenSession(SessionId(3), {MemberKey(13)}, now_);
  const auto update = partition_->TakeUpdate(now_);
  EXPECT_EQ(Get(3, 1), "waits");
  EXPECT_EQ(Get(1, 1), "0-0x1");
  now_ = AtMs(5000);
  EXPECT_EQ(Get(1, 1), "waits");
  partition_->UpdateStored(update->number);
  EXPECT_EQ(Get(3, 1), "1-1x1");
}

TEST_F(SharePartitionTest, StoresTheLeaderEpochOfAnEndThatHadNone) {
  Lead({}, 10);
  partition_->LogTruncated({Offset(0), LeaderEpoch(7)});
  Store();
  EXPECT_EQ(progress_.end.epoch, LeaderEpoch(7));
}

TEST_F(SharePartitionTest, AWorkerThatContinuesAJobAfterItsLockExpiredGetsFurtherRecords) {
  has_workers_ = true;
  Lead({}, 3);
  Get(1, 1);
  now_ = AtMs(30'000);
  EXPECT_EQ(Get(1, 9), "0-0x1");
  Confirm(1, 0, 1, kRenew);
  EXPECT_EQ(Get(1, 9), "1-2x1");
}

TEST_F(SharePartitionTest, AFailingWorkerGetsNewRecordsBeforeRetries) {
  has_workers_ = true;
  Lead({}, 12);
  Get(1, 11);
  Confirm(1, 0, 11, kRelease);
  EXPECT_EQ(Get(1, 1), "11-11x1");
  EXPECT_EQ(Get(1, 1), "0-0x2");
}

TEST_F(SharePartitionTest, TheDriverCanPassOverRetriesThatItCannotRead) {
  Lead({}, 10);
  EXPECT_EQ(Get(1, 6), "0-5x1");
  Confirm(1, 1, 3, kRelease);
  const SharePartition::Fetch fetch{SessionId(1), 1};
  EXPECT_EQ(partition_->NextRead(fetch, now_), Offset(1));
  EXPECT_EQ(partition_->NextRead(fetch, now_, Offset(2)), Offset(2));
  EXPECT_EQ(partition_->NextRead(fetch, now_, Offset(3)), Offset(6));
  EXPECT_EQ(partition_->FirstRetry(SessionId(1), Offset(2), now_), Offset(2));
  EXPECT_EQ(partition_->FirstRetry(SessionId(1), Offset(3), now_), std::nullopt);
  for (const int64_t offset : {0, 3}) EXPECT_FALSE(partition_->IsWaiting(Offset(offset)));
  for (const int64_t offset : {2, 6}) EXPECT_TRUE(partition_->IsWaiting(Offset(offset)));
}

}  // namespace
}  // namespace conclave::share
