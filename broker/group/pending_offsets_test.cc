#include "broker/group/pending_offsets.h"

#include <gtest/gtest.h>

namespace conclave::group {
namespace {

class PendingOffsetsTest : public testing::Test {
 protected:
  void Add(int producer, int number, int offset) {
    StoredOffset stored;
    stored.offset = Offset(offset);
    stored.topic = "t";
    AddPendingOffset(writer_, "g", {partition_, ProducerId(producer)}, stored, number);
  }
  void End(int producer, int number, bool commit) {
    EndPendingOffsets(writer_, "g", ProducerId(producer), number, commit);
  }
  bool IsPending() {
    return image_.Find("g") != nullptr && HasPendingOffset(*image_.Find("g"), partition_);
  }
  Offset Committed() { return image_.Find("g")->offsets.at(partition_).offset; }

  const PartitionId partition_{TopicId::FromRandom(1, 2), PartitionIndex(0)};
  GroupImage image_;
  GroupRecordWriter writer_{image_, WallTime()};
};

TEST_F(PendingOffsetsTest, OnlyTheCommitOfItsOwnTransactionStoresAnOffset) {
  Add(1, 5, 100);
  End(1, 4, true);
  EXPECT_TRUE(IsPending());
  End(1, 5, true);
  Add(1, 6, 200);
  End(1, 6, false);
  EXPECT_FALSE(IsPending());
  EXPECT_EQ(Committed(), Offset(100));
}

TEST_F(PendingOffsetsTest, TheOffsetThatWasWrittenLastWins) {
  Add(2, 1, 100);
  Add(1, 1, 200);
  End(1, 1, true);
  End(2, 1, true);
  EXPECT_EQ(Committed(), Offset(200));
}

}  // namespace

}  // namespace conclave::group
