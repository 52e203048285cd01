#include "broker/journal/journal_file_index.h"

#include <gtest/gtest.h>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::journal {
namespace {

PartitionId LogId(int32_t number) { return {TopicId::FromRandom(1, 1), PartitionIndex(number)}; }

TEST(JournalFileIndexTest, TheFileIsNeededUntilAllItsRecordsAreSynced) {
  JournalFileIndex contents;
  EXPECT_FALSE(contents.IsNeeded());
  contents.Add(LogId(0), Offset(10));
  contents.Add(LogId(1), Offset(5));
  contents.Add(LogId(0), Offset(20));
  contents.SegmentsSynced(LogId(0), Offset(19));
  contents.SegmentsSynced(LogId(1), Offset(5));
  EXPECT_TRUE(contents.IsNeeded());
  contents.SegmentsSynced(LogId(0), Offset(20));
  EXPECT_FALSE(contents.IsNeeded());
  EXPECT_EQ(contents.logs(), 2u);
}

TEST(JournalFileIndexTest, SyncedRecordsAreStillInTheFile) {
  JournalFileIndex contents;
  contents.Add(LogId(0), Offset(10));
  contents.SegmentsSynced(LogId(0), Offset(10));
  EXPECT_TRUE(contents.HasRecordsFrom(LogId(0), Offset(9)));
  EXPECT_FALSE(contents.HasRecordsFrom(LogId(0), Offset(10)));
  EXPECT_FALSE(contents.HasRecordsFrom(LogId(1), Offset(0)));
  contents.Clear();
  EXPECT_FALSE(contents.HasRecordsFrom(LogId(0), Offset(0)));
}

TEST(JournalFileIndexTest, AfterATruncationOnlyTheRestMustBeSynced) {
  JournalFileIndex contents;
  contents.Add(LogId(0), Offset(10));
  contents.Truncated(LogId(0), Offset(6));
  EXPECT_TRUE(contents.IsNeeded());
  EXPECT_FALSE(contents.HasRecordsFrom(LogId(0), Offset(6)));
  contents.SegmentsSynced(LogId(0), Offset(6));
  EXPECT_FALSE(contents.IsNeeded());
}

TEST(JournalFileIndexTest, ALogWithoutRecordsDoesNotNeedTheFile) {
  JournalFileIndex contents;
  contents.Add(LogId(0), Offset(10));
  contents.Truncated(LogId(0), Offset(0));
  EXPECT_FALSE(contents.IsNeeded());
}

TEST(JournalFileIndexTest, SpreadsTheSyncsOverTheShare) {
  JournalFileIndex contents;
  for (int i = 0; i < 10; ++i) contents.Add(LogId(i), Offset(1));
  EXPECT_EQ(contents.NextToSync(0.05), std::nullopt);
  EXPECT_EQ(contents.NextToSync(0.25), LogId(0));
  EXPECT_EQ(contents.NextToSync(0.25), LogId(1));
  EXPECT_EQ(contents.NextToSync(0.25), std::nullopt);
  // Logs that were synced for another reason are skipped.
  contents.SegmentsSynced(LogId(2), Offset(1));
  EXPECT_EQ(contents.NextToSync(0.4), LogId(3));
  EXPECT_EQ(contents.NextToSync(0.4), std::nullopt);
}

TEST(JournalFileIndexTest, RequestsLogsAgainWhoseSyncHasFailed) {
  JournalFileIndex contents;
  for (int i = 0; i < 2; ++i) contents.Add(LogId(i), Offset(1));
  EXPECT_EQ(contents.NextToSync(1), LogId(0));
  EXPECT_EQ(contents.NextToSync(1), LogId(1));
  contents.SegmentsSynced(LogId(0), Offset(1));
  EXPECT_EQ(contents.NextToSync(1), LogId(1));
  contents.SegmentsSynced(LogId(1), Offset(1));
  EXPECT_EQ(contents.NextToSync(1), std::nullopt);
}

}  // namespace
}  // namespace conclave::journal
