#include "tools/storage/lost_changes.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <utility>

#include "common/data/metadata/image.h"

namespace conclave::tools {
namespace {

// Broker 1 has stored the topic "t" with three partitions and unlimited retention.
class LostChangesTest : public testing::Test {
 protected:
  void SetUp() override {
    Broker broker;
    broker.id = BrokerId(1);
    broker.epoch = BrokerEpoch(1);
    broker.incarnation = IncarnationId::FromRandom(1, 2);
    broker.directories = {{DirectoryId::FromRandom(1, 3)}};
    broker.endpoint = "b1:7400";
    Partition partition;
    partition.replicas = {{broker.id, broker.directories[0].id}};
    partition.leader = kNoBroker;
    partition.elr = {broker.id};
    partition.note = "no leader: broker 1 is down";
    const TopicId id = TopicId::FromRandom(1, 4);
    MetadataContents contents;
    contents.cluster_id = ClusterId::FromRandom(1, 1);
    contents.brokers[broker.id] = broker;
    Topic topic{id, "t", {}, {}, {{"retention.ms", "-1"}}};
    contents.broker_configs[""] = {{"log.retention.ms", "999999999"},
                                   {"offsets.retention.minutes", "90000"}};
    for (int i = 0; i < 3; ++i) topic.partitions.push_back(partition);
    contents.topics.Edit().emplace(id, topic);
    auto image = MetadataImage::FromProto(contents.ToProto(), {LogIndex(5), Term(1)});
    ASSERT_TRUE(image.ok()) << image.status();
    stored_ = *std::move(image);
    topic_.set_name("t");
    topic_.set_topic_id(id.ToBytes());
  }
  void AddPartitionOn(int32_t broker) {
    v1::PartitionDescription& partition = *topic_.add_partitions();
    partition.set_partition(topic_.partitions_size() - 1);
    partition.add_replicas()->set_broker_id(broker);
  }

  MetadataImage stored_;
  v1::DescribeTopicsResponse topics_;
  v1::TopicDescription& topic_ = *topics_.add_topics();
};

TEST_F(LostChangesTest, NamesTheCommandUntilTheSettingIsRestored) {
  EXPECT_EQ(CommandsToKeepRecords(stored_, topics_),
            "  conclave topic alter t --set retention.ms=-1\n");
  v1::ConfigEntry& entry = *topic_.add_configs();
  entry.set_key("retention.ms");
  entry.set_value("-1");
  EXPECT_EQ(CommandsToKeepRecords(stored_, topics_), "");
}

TEST_F(LostChangesTest, NamesTheCommandForLostDefaults) {
  v1::DescribeSettingsResponse settings;
  EXPECT_EQ(CommandsToKeepDefaults(stored_, BrokerId(1), settings),
            "  conclave config set log.retention.ms=999999999 offsets.retention.minutes=90000\n");
  for (const auto& [key, value] : stored_.ClusterConfigs()) {
    v1::SettingDescription& setting = *settings.add_settings();
    setting.set_key(key);
    setting.set_cluster_value(value);
  }
  EXPECT_EQ(CommandsToKeepDefaults(stored_, BrokerId(1), settings), "");
}

TEST_F(LostChangesTest, FindsMovedAndAddedPartitions) {
  AddPartitionOn(2);
  AddPartitionOn(1);
  EXPECT_EQ(UnassignedReplicas(stored_, BrokerId(1), topics_), "  topic t, partitions: 0, 2\n");
  EXPECT_EQ(UnassignedReplicas(stored_, BrokerId(2), topics_), "");
}

TEST_F(LostChangesTest, AnEarlierTopicWithTheSameNameIsAnotherTopic) {
  AddPartitionOn(1);
  topic_.set_topic_id(TopicId::FromRandom(9, 9).ToBytes());
  EXPECT_EQ(UnassignedReplicas(stored_, BrokerId(1), topics_), "  topic t, partitions: 0, 1, 2\n");
  EXPECT_EQ(CommandsToKeepRecords(stored_, topics_), "");
}

}  // namespace
}  // namespace conclave::tools
