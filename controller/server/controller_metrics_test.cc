#include "controller/server/controller_metrics.h"

#include <gtest/gtest.h>

#include <string>

#include "common/data/metadata/testing.h"

namespace conclave::controller {
namespace {

using metadata_testing::BatchOf;
using metadata_testing::PartitionOn;
using metadata_testing::TopicNumber;

class ControllerMetricsTest : public testing::Test {
 protected:
  ControllerMetricsTest() {
    BatchOf batch;
    batch.Register(1).Register(2).Register(3);
    Apply(batch.batch());
    for (int broker = 1; broker <= 3; ++broker) Apply(BatchOf().Fenced(broker, 1, false).batch());
    Apply(BatchOf().Topic(kTopic, "t").Whole(kTopic, 0, PartitionOn({1, 2, 3})).batch());
  }

  void Apply(const v1::MetadataBatch& batch) {
    elections_.Count(image_, batch);
    ++index_;
    const absl::Status applied = image_.Apply({LogIndex(index_), Term(1)}, batch);
    ASSERT_TRUE(applied.ok()) << applied;
  }

  // Applies a new leader, and a note if the election was unclean.
  void Elect(int broker, const std::string& note) {
    Partition partition = *image_.FindPartition({kTopic, PartitionIndex(0)});
    partition.leader = BrokerId(broker);
    partition.leader_epoch = partition.leader_epoch + 1;
    partition.partition_epoch = partition.partition_epoch + 1;
    partition.note = note;
    Apply(BatchOf().Change(kTopic, 0, partition).batch());
  }

  std::string Text(bool is_active) const {
    MetricSamples samples;
    AddControllerMetrics(image_, is_active, elections_, samples);
    return samples.ToText();
  }

  static inline const TopicId kTopic = TopicNumber(1);
  MetadataImage image_;
  ElectionCounter elections_;
  uint64_t index_ = 0;
};

TEST_F(ControllerMetricsTest, CountsElectionsByKind) {
  EXPECT_EQ(elections_.clean(), 0u) << "a new partition was not elected";
  Elect(2, "");
  Elect(3, "possible loss of acknowledged records");
  Elect(1, "");
  EXPECT_EQ(elections_.preferred(), 1u);
  EXPECT_EQ(elections_.clean(), 1u);
  EXPECT_EQ(elections_.unclean(), 1u);
}

TEST_F(ControllerMetricsTest, ANewEpochOfTheSameLeaderCountsOnlyWithANewNote) {
  Elect(1, "");
  EXPECT_EQ(elections_.clean(), 0u);
  Elect(1, "possible loss of acknowledged records");
  Elect(1, "possible loss of acknowledged records");
  EXPECT_EQ(elections_.unclean(), 1u);
}

TEST_F(ControllerMetricsTest, OnlyTheActiveControllerReportsPartitions) {
  const std::string active = Text(true);
  EXPECT_NE(active.find("conclave_controller_active 1\n"), std::string::npos);
  EXPECT_NE(active.find("conclave_partitions 1\n"), std::string::npos);
  EXPECT_NE(active.find("conclave_partitions_offline 0\n"), std::string::npos);
  EXPECT_NE(active.find("conclave_brokers{state=\"active\"} 3\n"), std::string::npos) << active;
  const std::string other = Text(false);
  EXPECT_NE(other.find("conclave_controller_active 0\n"), std::string::npos);
  EXPECT_EQ(other.find("conclave_partitions"), std::string::npos) << other;
}

}  // namespace
}  // namespace conclave::controller
