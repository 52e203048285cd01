#include "tools/cli/group/offset_list.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(OffsetListTest, ParsesPairsOfPartitionAndOffset) {
  EXPECT_EQ(ParseOffsetList("0:120,3:0@2"),
            (OffsetList{{PartitionIndex(0), {Offset(120)}},
                        {PartitionIndex(3), {Offset(0), LeaderEpoch(2)}}}));
  for (const char* wrong :
       {"", "5", "0:", "0:1,", "0:1,0:2", "-1:4", "0:-1", "0:1:2", "a:1", "0:1@", "0:1@-1"})
    EXPECT_EQ(ParseOffsetList(wrong), std::nullopt) << wrong;
}

TEST(OffsetListTest, TheUndoRestoresOldOffsetsAndDeletesNewOnes) {
  EXPECT_THAT(UndoCommands("my group", "t", *ParseOffsetList("0:5,1:6,2:9,7:1"),
                           *ParseOffsetList("0:9,1:9,2:9,3:9")),
              testing::ElementsAre("conclave offsets set 'my group' t --to 0:5,1:6",
                                   "conclave offsets delete 'my group' t --partition 3"));
}

TEST(OffsetListTest, TheUndoRestoresLeaderEpochs) {
  EXPECT_THAT(UndoCommands("g", "t", *ParseOffsetList("0:5@0,1:9@1,2:9@2,3:9"),
                           *ParseOffsetList("0:9@2,1:9@2,2:9@2,3:9@2")),
              testing::ElementsAre("conclave offsets set g t --to 0:5@0,1:9@1"));
}

TEST(OffsetListTest, UnchangedOffsetsNeedNoUndo) {
  EXPECT_THAT(UndoCommands("g", "t", *ParseOffsetList("0:5"), *ParseOffsetList("0:5")),
              testing::IsEmpty());
}

}  // namespace
}  // namespace conclave::tools
