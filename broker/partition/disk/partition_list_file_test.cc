#include "broker/partition/disk/partition_list_file.h"

#include <gtest/gtest.h>

#include <vector>

#include "common/base/fs/sim_file_system.h"
#include "common/base/random/random.h"

namespace conclave::broker {
namespace {

using Partitions = std::vector<log::PartitionIdentity>;

const TopicId kFirstTopic = TopicId::FromRandom(1, 2);
const TopicId kSecondTopic = TopicId::FromRandom(3, 4);
const Partitions kBoth = {{"a", kFirstTopic, PartitionIndex(0)},
                          {"b", kSecondTopic, PartitionIndex(3)}};

class PartitionListFileTest : public testing::Test {
 protected:
  PartitionListFileTest() { EXPECT_TRUE(CreateDirectories(fs_, "data").ok()); }

  SimFileSystem fs_;
};

TEST_F(PartitionListFileTest, ANewProcessFindsTheListAfterAPowerLoss) {
  {
    PartitionListFile list(fs_, "data");
    EXPECT_EQ(list.FindTopic("a"), std::nullopt);
    EXPECT_EQ(list.partitions(), Partitions());
    ASSERT_TRUE(list.Add(kBoth).ok());
  }
  Random random(1);
  fs_.Crash(random);
  PartitionListFile list(fs_, "data");
  EXPECT_EQ(list.FindTopic("a"), kFirstTopic);
  EXPECT_EQ(list.FindTopic("b"), kSecondTopic);
  EXPECT_EQ(list.partitions(), kBoth);
}

TEST_F(PartitionListFileTest, ATopicIsKnownBeforeItsPartitionsExist) {
  Partitions both = kBoth;
  ASSERT_TRUE(PartitionListFile(fs_, "data").AddTopics(both).ok());
  PartitionListFile list(fs_, "data");
  EXPECT_EQ(list.FindTopic("a"), kFirstTopic);
  EXPECT_EQ(list.partitions(), Partitions());
}

TEST_F(PartitionListFileTest, ATopicThatIsCreatedAgainHasItsNewId) {
  PartitionListFile list(fs_, "data");
  ASSERT_TRUE(list.Add(Partitions{{"a", kFirstTopic, PartitionIndex(0)}}).ok());
  const Partitions again = {{"a", kSecondTopic, PartitionIndex(1)}};
  ASSERT_TRUE(list.Add(again).ok());
  EXPECT_EQ(PartitionListFile(fs_, "data").FindTopic("a"), kSecondTopic);
  EXPECT_EQ(PartitionListFile(fs_, "data").partitions(), again);
}

TEST_F(PartitionListFileTest, KeepsOnlyTheGivenPartitions) {
  PartitionListFile list(fs_, "data");
  ASSERT_TRUE(list.Add(kBoth).ok());
  ASSERT_TRUE(list.Keep(Partitions{kBoth[1]}).ok());
  EXPECT_EQ(PartitionListFile(fs_, "data").FindTopic("a"), std::nullopt);
  EXPECT_EQ(PartitionListFile(fs_, "data").partitions(), Partitions{kBoth[1]});
}

TEST_F(PartitionListFileTest, ADamagedFileContainsNothing) {
  ASSERT_TRUE(PartitionListFile(fs_, "data").Add(kBoth).ok());
  fs_.FlipBits("data/partitions", 5);
  EXPECT_EQ(PartitionListFile(fs_, "data").FindTopic("a"), std::nullopt);
}

TEST_F(PartitionListFileTest, ForgetsTheTopicsThatAreGoneAndGivesTheirNamesAway) {
  PartitionListFile list(fs_, "data");
  ASSERT_TRUE(list.Add(kBoth).ok());
  Partitions added{{"a", TopicId::FromRandom(8, 9), PartitionIndex(0)}};
  ASSERT_TRUE(list.AddTopics(added, {true, [](TopicId id) { return id == kFirstTopic; }}).ok());
  EXPECT_EQ(added[0].topic, "a");
  EXPECT_EQ(list.partitions(), Partitions{kBoth[1]});
}

TEST_F(PartitionListFileTest, ANewTopicDoesNotTakeTheNameOfATopicThatIsKept) {
  ASSERT_TRUE(PartitionListFile(fs_, "data").Add(kBoth).ok());
  const TopicId id = TopicId::FromRandom(8, 9);
  Partitions added{{"a", id, PartitionIndex(0)}, {"a", id, PartitionIndex(1)}};
  ASSERT_TRUE(PartitionListFile(fs_, "data").AddTopics(added, {.keeps_deleted_topics = true}).ok());
  EXPECT_EQ(added[0].topic, "a~" + id.ToString());
  EXPECT_EQ(added[1].topic, added[0].topic);
  EXPECT_EQ(PartitionListFile(fs_, "data").partitions(), kBoth);
  EXPECT_EQ(PartitionListFile(fs_, "data").FindTopic(added[0].topic), id);
}

TEST_F(PartitionListFileTest, ARenamedTopicKeepsItsStoredName) {
  PartitionListFile list(fs_, "data");
  ASSERT_TRUE(list.Add(kBoth).ok());
  Partitions added{{"renamed", kFirstTopic, PartitionIndex(9)}};
  ASSERT_TRUE(list.AddTopics(added, {.keeps_deleted_topics = true}).ok());
  EXPECT_EQ(added[0].topic, "a");
}

}  // namespace
}  // namespace conclave::broker
