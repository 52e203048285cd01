#include "tools/cli/cluster/replica_list.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(ReplicaListTest, AlsoListsReplicasThatTheBrokerDoesNotReport) {
  v1::DescribeTopicsResponse topics;
  v1::TopicDescription& topic = *topics.add_topics();
  for (const char directory : {'b', 'a', 'c'}) {
    v1::PartitionDescription& partition = *topic.add_partitions();
    partition.set_partition(topic.partitions_size() - 1);
    partition.set_leader(directory == 'a' ? 1 : -1);
    v1::Replica& replica = *partition.add_replicas();
    replica.set_broker_id(directory == 'c' ? 2 : 1);
    replica.set_directory_id(std::string(16, directory));
  }
  v1::DescribeBrokerResponse report;
  report.add_directories()->set_id(std::string(16, 'a'));
  report.mutable_directories(0)->set_path("/a");
  report.add_logs()->set_partition(1);
  report.mutable_logs(0)->set_size_bytes(7);
  const std::vector<ListedReplica> listed = ListReplicas(1, topics, report);
  ASSERT_EQ(listed.size(), 2u);
  EXPECT_EQ(listed[0].directory, "/a");
  EXPECT_EQ(listed[0].state, "leader");
  EXPECT_EQ(listed[0].size_bytes, 7u);
  EXPECT_EQ(listed[1].directory, "YmJiYmJiYmJiYmJiYmJiYg");
  EXPECT_EQ(listed[1].size_bytes, std::nullopt);
}

TEST(ReplicaListTest, ListsAFutureReplicaWithItsOwnSize) {
  v1::DescribeTopicsResponse topics;
  v1::PartitionDescription& partition = *topics.add_topics()->add_partitions();
  partition.add_replicas()->set_directory_id("a");
  partition.mutable_move()->mutable_future()->set_directory_id("b");
  v1::DescribeBrokerResponse report;
  for (const std::string id : {"a", "b"}) {
    v1::LogDescription& log = *report.add_logs();
    log.set_directory(report.directories_size());
    log.set_is_future(id == "b");
    log.set_size_bytes(id == "b" ? 3 : 7);
    report.add_directories()->set_id(id);
    report.mutable_directories(log.directory())->set_path("/" + id);
  }
  const std::vector<ListedReplica> listed = ListReplicas(0, topics, report);
  ASSERT_EQ(listed.size(), 2u);
  EXPECT_EQ(listed[0].state, "leader");
  EXPECT_EQ(listed[0].size_bytes, 7u);
  EXPECT_EQ(listed[1].state, "future");
  EXPECT_EQ(listed[1].size_bytes, 3u);
}

}  // namespace

}  // namespace conclave::tools
