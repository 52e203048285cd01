#include "broker/partition/disk/journal_bypass_threshold.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>

namespace conclave::broker {
namespace {

constexpr uint64_t kUsual = 64 << 10;

class JournalBypassThresholdTest : public testing::Test {
 protected:
  JournalBypassThresholdTest() { Write(4 << 10, /*ms=*/1); }

  void Write(uint64_t bytes, int64_t ms) {
    limit_.MaxBytes(now_);
    limit_.JournalWritten(bytes, now_, now_ + Duration::Milliseconds(ms));
    now_ = now_ + Duration::Milliseconds(ms);
  }
  // Writes again and again while the journal has its usual limit, but for at most `seconds`.
  // Returns the time that this has taken.
  double UseJournal(uint64_t bytes, int64_t ms, int64_t seconds = 300, int64_t pause_ms = 0) {
    const MonotonicTime start = now_;
    while (limit_.MaxBytes(now_) == kUsual && now_ < start + Duration::Seconds(seconds)) {
      Write(bytes, ms);
      now_ = now_ + Duration::Milliseconds(pause_ms);
    }
    return (now_ - start).seconds();
  }
  // Syncs segments until the journal has its usual limit. Returns the time that this has taken.
  double UseSegments(uint64_t bytes) {
    const MonotonicTime start = now_;
    for (; limit_.MaxBytes(now_) != kUsual; now_ = now_ + Duration::Milliseconds(10))
      limit_.SegmentsSynced(bytes);
    return (now_ - start).seconds();
  }

  MonotonicTime now_ = MonotonicTime() + Duration::Seconds(1000);
  JournalBypassThreshold limit_{kUsual};
};

TEST_F(JournalBypassThresholdTest, ADiskThatIsShortOfOperationsKeepsTheJournal) {
  EXPECT_GE(UseJournal(16 << 10, /*ms=*/50), 300);
}

TEST_F(JournalBypassThresholdTest, LargeWritesThatAreFastKeepTheJournal) {
  EXPECT_GE(UseJournal(1 << 20, /*ms=*/2), 300);
}

TEST_F(JournalBypassThresholdTest, ADiskThatIsMostlyIdleKeepsTheJournal) {
  EXPECT_GE(UseJournal(1 << 20, /*ms=*/25, 300, /*pause_ms=*/200), 300);
}

TEST_F(JournalBypassThresholdTest, ADiskThatIsShortOfBandwidthUsesTheSegments) {
  EXPECT_LE(UseJournal(1 << 20, /*ms=*/25), 1);
  EXPECT_EQ(limit_.MaxBytes(now_), JournalBypassThreshold::kTinyBytes);
  EXPECT_TRUE(limit_.IsShortOfBandwidth());
}

TEST_F(JournalBypassThresholdTest, TheJournalGetsItsTurnLessAndLessOften) {
  for (const double seconds : {10, 20, 40, 80, 80}) {
    EXPECT_LE(UseJournal(1 << 20, /*ms=*/25), 1);
    EXPECT_NEAR(UseSegments(200 << 10), seconds, 0.1);
  }
}

TEST_F(JournalBypassThresholdTest, TheJournalReturnsWhenTheLoadFalls) {
  UseJournal(1 << 20, /*ms=*/25);
  limit_.SegmentsSynced(200 << 10);
  now_ = now_ + Duration::Seconds(2);
  EXPECT_EQ(limit_.MaxBytes(now_), JournalBypassThreshold::kTinyBytes);
  EXPECT_NEAR(UseSegments(8 << 10), 2, 0.1);
  EXPECT_LE(UseJournal(1 << 20, /*ms=*/25), 1) << "the segments have not failed";
}

TEST_F(JournalBypassThresholdTest, SegmentsWithSmallSyncsAreTriedLessAndLessOften) {
  UseJournal(1 << 20, /*ms=*/25);
  for (const double seconds : {10, 20, 40, 80, 80}) {
    EXPECT_NEAR(UseSegments(8 << 10), 2, 0.1);
    EXPECT_NEAR(UseJournal(1 << 20, /*ms=*/25), seconds, 0.6);
  }
}

}  // namespace
}  // namespace conclave::broker
