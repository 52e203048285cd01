#include "tools/inspect/group_progress.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

constexpr char kId[] = "0123456789abcdef";

class GroupProgressTest : public testing::Test {
 protected:
  void Commit(int partition, int64_t offset) {
    v1::CommittedOffset& committed = *group_.add_offsets();
    committed.set_topic("t");
    committed.set_topic_id(kId);
    committed.set_partition(partition);
    committed.set_offset(offset);
  }

  void Assign(int partition) {
    v1::GroupTopicPartitions& topic = *group_.add_members()->add_assignment();
    topic.set_topic("t");
    topic.set_topic_id(kId);
    topic.add_partitions(partition);
  }

  // Adds a partition. Its leader answers if `high_watermark` is not negative.
  void AddLog(int64_t start, int64_t high_watermark) {
    topics_["t"].set_topic_id(kId);
    v1::PartitionDescription& partition = *topics_["t"].add_partitions();
    partition.set_partition(topics_["t"].partitions_size() - 1);
    if (high_watermark < 0) return;
    partition.set_log_start_offset(start);
    partition.set_high_watermark(high_watermark);
  }

  GroupProgress Progress() const {
    GroupProgress progress;
    progress.AddCommitted(group_.offsets());
    progress.AddAssigned(group_);
    progress.AddLogBounds(topics_);
    return progress;
  }

  v1::GroupDescription group_;
  GroupProgress::Topics topics_;
};

TEST_F(GroupProgressTest, CountsTheRecordsThatReplaceTruncatedOnes) {
  for (const int partition : {0, 1}) {
    Commit(partition, 30);
    AddLog(0, 35);
    (*topics_["t"].mutable_partitions(partition)->mutable_epoch_starts())[2] = 10;
    group_.mutable_offsets(partition)->set_leader_epoch(partition + 1);
  }
  EXPECT_EQ(Progress().lag(), 25 + 5);
  EXPECT_TRUE(Progress().Note().starts_with("counts from a truncation of the log"));
}

TEST_F(GroupProgressTest, SumsTheLagWithoutDeletedRecords) {
  Commit(0, 10);
  Commit(1, 10);
  AddLog(0, 15);
  AddLog(40, 100);
  const GroupProgress progress = Progress();
  EXPECT_EQ(progress.committed(), 2);
  EXPECT_EQ(progress.lag(), 65);
  EXPECT_EQ(progress.LagText(), "65");
  EXPECT_EQ(progress.Note(), "");
}

TEST_F(GroupProgressTest, SaysWhichPartitionsTheSumLacks) {
  Commit(0, 10);
  Commit(1, 10);
  AddLog(0, 15);
  AddLog(0, -1);
  AddLog(0, 7);
  const GroupProgress progress = Progress();
  EXPECT_EQ(progress.LagText(), ">=5");
  EXPECT_EQ(progress.Note(),
            "1 partition without a committed offset, 1 partition whose leader does not answer");
}

TEST_F(GroupProgressTest, TheCompleteLagIsUnknownWhileALeaderIsSilent) {
  Commit(0, 10);
  Commit(1, 10);
  AddLog(0, 10);
  AddLog(0, -1);
  EXPECT_EQ(Progress().CompleteLag(), std::nullopt);
}

TEST_F(GroupProgressTest, TheCompleteLagNeedsAnOffsetInEachPartitionWithRecords) {
  Commit(0, 10);
  AddLog(0, 15);
  AddLog(3, 3);
  EXPECT_EQ(Progress().CompleteLag(), 5);
  AddLog(0, 1);
  EXPECT_EQ(Progress().CompleteLag(), std::nullopt);
}

TEST_F(GroupProgressTest, AGroupWithoutCommitsHasNoKnownLag) {
  Assign(0);
  AddLog(0, 15);
  const GroupProgress progress = Progress();
  EXPECT_EQ(progress.partitions().size(), 1u);
  EXPECT_EQ(progress.lag(), std::nullopt);
  EXPECT_EQ(progress.LagText(), "-");
  EXPECT_EQ(progress.Note(), "no committed offsets");
}

TEST_F(GroupProgressTest, IgnoresANewTopicWithTheSameName) {
  Commit(0, 10);
  AddLog(0, 15);
  topics_["t"].set_topic_id("fedcba9876543210");
  EXPECT_EQ(Progress().lag(), std::nullopt);
}

}  // namespace
}  // namespace conclave::tools
