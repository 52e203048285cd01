#include "broker/share/record_acquisition.h"

#include <gmock/gmock.h>

#include "broker/share/testing.h"

namespace conclave::share {
namespace {

class RecordAcquisitionTest : public ::testing::Test {
 protected:
  RecordAcquisition Begin() { return {records_, end_, read_, SessionId(1), AtMs(1).mono}; }

  UnfinishedRecords records_;
  LogPosition end_;
  // The offset 10 is a marker, and compaction has removed 11 to 19 and 30 to 39.
  std::vector<LogBatch> read_{{Offsets(0, 10), LeaderEpoch(1)},
                              {Offsets(10, 11), LeaderEpoch(1), false},
                              {Offsets(11, 20), LeaderEpoch(1), false},
                              {Offsets(20, 30), LeaderEpoch(2)},
                              {Offsets(30, 40), LeaderEpoch(2), false}};
};

TEST_F(RecordAcquisitionTest, SkipsMarkersAndGaps) {
  EXPECT_EQ(TextOf(Begin().LockRecords({12, false, 100})), "0-9x1 20-21x1");
  EXPECT_EQ(end_, (LogPosition{Offset(22), LeaderEpoch(2)}));
  EXPECT_EQ(TextOf(Begin().LockRecords({12, false, 100})), "22-29x1");
  EXPECT_EQ(end_.offset, Offset(40));
}

TEST_F(RecordAcquisitionTest, CompletesABatchOnlyWithinTheLimitOfUnfinishedRecords) {
  EXPECT_EQ(TextOf(Begin().LockRecords({1, true, 13})), "0-9x1");
  EXPECT_EQ(TextOf(Begin().LockRecords({1, true, 13})), "20-22x1");
  EXPECT_EQ(TextOf(Begin().LockRecords({1, true, 5})), "");
  EXPECT_EQ(end_.offset, Offset(23));
}

TEST_F(RecordAcquisitionTest, RetriesOnlyTheRecordsThatTheLogStillHas) {
  records_.Put(Offsets(15, 45), {Stage::kAvailable, 1});
  end_.offset = Offset(45);
  EXPECT_EQ(Begin().DropMissingRecords(), 15);
  EXPECT_EQ(TextOf(Begin().LockRecords({100, false, 100})), "20-29x2");
  EXPECT_EQ(records_.Find(Stage::kAvailable)->offsets, Offsets(40, 45));
}

TEST_F(RecordAcquisitionTest, AnIncompleteReadSkipsNoRecord) {
  read_ = {{Offsets(0, 2)}, {Offsets(5, 9)}};
  EXPECT_EQ(TextOf(Begin().LockRecords({100, false, 100})), "0-1x1");
  EXPECT_EQ(end_.offset, Offset(2));
}

}  // namespace
}  // namespace conclave::share
