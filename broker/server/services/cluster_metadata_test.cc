#include "broker/server/services/cluster_metadata.h"

#include <gtest/gtest.h>

#include <vector>

#include "common/base/error/error.h"
#include "common/data/metadata/testing.h"

namespace conclave::broker {
namespace {

using metadata_testing::BatchOf;
using metadata_testing::PartitionOn;
using metadata_testing::TopicNumber;

const ClusterId kCluster = ClusterId::FromRandom(7, 7);

// The cluster has brokers 1 to 3; broker 3 is fenced. Topic "a" has two partitions, topic "b" one.
class ClusterMetadataTest : public ::testing::Test {
 protected:
  ClusterMetadataTest() {
    Apply(BatchOf().Cluster(kCluster));
    Apply(BatchOf().Register(1).Register(2).Register(3));
    Apply(BatchOf().Fenced(1, 2, false).Fenced(2, 2, false));
    Partition shrunk = PartitionOn({2, 1, 3});
    shrunk.isr = {BrokerId(1), BrokerId(2)};
    shrunk.leader_epoch = LeaderEpoch(7);
    Apply(BatchOf()
              .Topic(TopicNumber(1), "a")
              .Whole(TopicNumber(1), 0, PartitionOn({1, 2}))
              .Whole(TopicNumber(1), 1, shrunk)
              .Topic(TopicNumber(2), "b")
              .Whole(TopicNumber(2), 0, PartitionOn({2})));
  }

  void Apply(const BatchOf& batch) {
    const LogIndex next(image_.position().index.value() + 1);
    const absl::Status status = image_.Apply({next, Term(1)}, batch.batch());
    ASSERT_TRUE(status.ok()) << status;
  }

  MetadataImage image_;
};

TEST_F(ClusterMetadataTest, ListsTheBrokersThatAreNotFenced) {
  const v1::GetMetadataResponse response = ClusterMetadata(image_, {});
  EXPECT_EQ(response.cluster_id(), kCluster.ToBytes());
  EXPECT_EQ(response.metadata_index(), 4u);
  ASSERT_EQ(response.brokers_size(), 2);
  EXPECT_EQ(response.brokers(0).broker_id(), 1);
  EXPECT_EQ(response.brokers(0).endpoint(), "host1:7400");
  EXPECT_EQ(response.brokers(1).broker_id(), 2);
  EXPECT_EQ(response.topics_size(), 0);
}

TEST_F(ClusterMetadataTest, DescribesTheRequestedTopics) {
  v1::GetMetadataRequest request;
  request.add_topics("nosuch");
  request.add_topics("a");
  const v1::GetMetadataResponse response = ClusterMetadata(image_, request);
  ASSERT_EQ(response.topics_size(), 2);
  EXPECT_EQ(response.topics(0).name(), "nosuch");
  EXPECT_EQ(response.topics(0).error().code(), v1::UNKNOWN_TOPIC_OR_PARTITION);
  const v1::TopicMetadata& topic = response.topics(1);
  EXPECT_EQ(topic.name(), "a");
  EXPECT_EQ(topic.topic_id(), TopicNumber(1).ToBytes());
  EXPECT_FALSE(topic.has_error());
  ASSERT_EQ(topic.partitions_size(), 2);
  const v1::PartitionMetadata& partition = topic.partitions(1);
  EXPECT_EQ(partition.partition(), 1);
  EXPECT_EQ(partition.leader(), 2);
  EXPECT_EQ(partition.leader_epoch(), 7);
  EXPECT_EQ(std::vector<int>(partition.replicas().begin(), partition.replicas().end()),
            (std::vector<int>{2, 1, 3}));
  EXPECT_EQ(std::vector<int>(partition.isr().begin(), partition.isr().end()),
            (std::vector<int>{1, 2}));
}

TEST_F(ClusterMetadataTest, DescribesAllTopics) {
  v1::GetMetadataRequest request;
  request.set_all_topics(true);
  const v1::GetMetadataResponse response = ClusterMetadata(image_, request);
  ASSERT_EQ(response.topics_size(), 2);
  EXPECT_EQ(response.topics(0).name(), "a");
  EXPECT_EQ(response.topics(1).name(), "b");
}

TEST_F(ClusterMetadataTest, ABrokerThatIsCutOffDescribesOnlyTopicsThatItServes) {
  v1::GetMetadataRequest request;
  for (const char* name : {"a", "b", "new"}) request.add_topics(name);
  const BrokerConnectivity contact{BrokerId(2), {{TopicNumber(1), PartitionIndex(1)}}, false};
  const v1::GetMetadataResponse response = ClusterMetadata(image_, request, contact);
  EXPECT_EQ(response.topics(0).error().code(), v1::NOT_READY);
  EXPECT_EQ(response.topics(1).partitions(0).leader(), 2);
  EXPECT_EQ(response.topics(2).error().code(), v1::NOT_READY);
  EXPECT_EQ(response.brokers_size(), 2);
}

TEST_F(ClusterMetadataTest, ABrokerWhoseFollowersConfirmALeadershipIsNotCutOff) {
  EXPECT_FALSE(IsCutOff(image_, {BrokerId(1), {}, /*misses_leaders=*/true}));
  EXPECT_TRUE(IsCutOff(image_, {BrokerId(1), {{TopicNumber(1), PartitionIndex(0)}}, false}));
  EXPECT_FALSE(IsCutOff(image_, {BrokerId(3), {}, /*misses_leaders=*/false}));
  EXPECT_TRUE(IsCutOff(image_, {BrokerId(3), {}, /*misses_leaders=*/true}));
}

}  // namespace
}  // namespace conclave::broker
