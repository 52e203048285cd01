#include "tests/simulation/operator/partition_model.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::operator_sim {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// The records 0 to 2 have these offsets, too. Record 2 deletes the key of record 0.
class PartitionModelTest : public testing::Test {
 protected:
  PartitionModelTest() {
    for (const SentRecord& record :
         {SentRecord{0, "a"}, SentRecord{1, "b"}, SentRecord{2, "a", true}}) {
      model_.Sent(record);
      model_.Acknowledged(record.number, record.number);
    }
  }

  std::string CompareWith(const std::vector<int64_t>& numbers) {
    PartitionContents contents{{}, 3, 3};
    for (const int64_t number : numbers) contents.numbers[number] = number;
    return model_.Compare(contents, /*may_have_duplicates=*/false);
  }

  PartitionModel model_;
};

TEST_F(PartitionModelTest, RecordsGoOnlyAsFarAsAllowed) {
  model_.Apply(TopicRules::Of({}, {}), MonotonicTime());
  EXPECT_THAT(CompareWith({1, 2}), HasSubstr("record 0 at offset 0 is gone"));
  model_.AllowDeletionBelow(1);
  EXPECT_EQ(CompareWith({1, 2}), "");
  EXPECT_THAT(CompareWith({2}), HasSubstr("record 1 at offset 1 is gone"));
}

TEST_F(PartitionModelTest, ADefaultOfTheClusterAppliesUnlessTheTopicHasAValue) {
  const ConfigMap cluster = {{"log.retention.ms", "1000"}};
  const MonotonicTime later = MonotonicTime() + Duration::Seconds(2);
  model_.Apply(TopicRules::Of({{"retention.ms", "-1"}}, cluster), later);
  EXPECT_NE(CompareWith({}), "");
  model_.Apply(TopicRules::Of({}, cluster), later);
  EXPECT_EQ(CompareWith({}), "");
}

TEST_F(PartitionModelTest, CompactionKeepsEachKeyAndBringsNoneBack) {
  model_.Apply({.compacts = true}, MonotonicTime());
  EXPECT_EQ(CompareWith({1}), "");
  EXPECT_THAT(CompareWith({2}), HasSubstr("nothing allows its deletion"));
  EXPECT_THAT(CompareWith({0, 1}), HasSubstr("an older value again"));
}

TEST_F(PartitionModelTest, ARecordThatHasSurvivedALossMustStay) {
  model_.AllowLoss();
  EXPECT_EQ(CompareWith({0}), "");
  EXPECT_NE(CompareWith({}), "");
}

TEST_F(PartitionModelTest, AResetExcusesOnlyItsGroupAndThePresentRecords) {
  model_.AllowSkip("g", 10);
  model_.Sent({3, "c"});
  model_.Acknowledged(3, 3);
  EXPECT_THAT(model_.OwedTo("g"), ElementsAre(3));
  EXPECT_THAT(model_.OwedTo("h"), ElementsAre(0, 1, 2, 3));
}

}  // namespace
}  // namespace conclave::operator_sim
