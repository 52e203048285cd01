#include "broker/share/unfinished_records.h"

#include <gmock/gmock.h>

#include "broker/share/testing.h"

namespace conclave::share {
namespace {

TEST(UnfinishedRecordsTest, SplitsAndJoinsRanges) {
  UnfinishedRecords records;
  records.Put(Offsets(0, 10), {});
  records.Put(Offsets(3, 5), {Stage::kLocked, 1, SessionId(7), AtMs(9).mono});
  EXPECT_EQ(records.Within(Offsets(0, 10)).size(), 3U);
  EXPECT_EQ(records.CountHeldBy(SessionId(7)), 2);
  EXPECT_EQ(records.NextDue()->offsets, Offsets(3, 5));
  EXPECT_EQ(records.Find(Stage::kAvailable, Offset(3))->offsets, Offsets(5, 10));
  EXPECT_EQ(records.Find(Stage::kAvailable, Offset(6))->offsets, Offsets(6, 10));
  records.Put(Offsets(3, 5), {});
  EXPECT_EQ(records.Find(Stage::kAvailable)->offsets, Offsets(0, 10));
  EXPECT_EQ(records.CountHeldBy(SessionId(7)), 0);
  EXPECT_EQ(records.Count(Stage::kAvailable), 10);
  EXPECT_FALSE(records.NextDue());
}

TEST(UnfinishedRecordsTest, ReportsOnlyThePagesWhoseRecordsHaveChanged) {
  UnfinishedRecords records;
  records.Put(Offsets(1000, 2048), {});
  EXPECT_THAT(records.TakeChangedPages(), ::testing::ElementsAre(0, 1));
  records.Erase(Offsets(1024, INT64_MAX));
  EXPECT_THAT(records.TakeChangedPages(), ::testing::ElementsAre(1));
  EXPECT_EQ(records.size(), 24);
}

TEST(UnfinishedRecordsTest, ARecordCannotPassDirectlyToAnotherSession) {
  UnfinishedRecords records;
  records.Put(Offsets(0, 2), {Stage::kLocked, 1, SessionId(7)});
  EXPECT_DEATH(records.Put(Offsets(1, 3), {Stage::kLocked, 1, SessionId(8)}), "invalid change");
}

}  // namespace
}  // namespace conclave::share
