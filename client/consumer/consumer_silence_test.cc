// Tests that a consumer leaves a broker that hangs.
#include <gtest/gtest.h>

#include "client/consumer/consumer.h"
#include "client/testing/fake_broker.h"
#include "client/testing/fake_cluster.h"
#include "common/data/record/batch_builder.h"

namespace conclave::client {
namespace {

TEST(ConsumerSilenceTest, AsksAnotherBrokerWhileAStreamIsSilent) {
  client_testing::FakeCluster cluster;
  client_testing::FakeWorld& world = cluster.world();
  world.CreateTopic("t", 1);
  v1::GetMetadataRequest request;
  request.add_topics("t");
  world.stale_metadata[1] = world.Metadata(request);
  ConsumerOptions options;
  options.bootstrap = {cluster.bootstrap().front()};
  Consumer consumer(options, cluster.transport(), cluster.executor(), Random(5));
  consumer.Assign({{{"t", PartitionIndex(0)}, StartAt::Earliest()}});
  ASSERT_TRUE(cluster.RunUntil([&] { return world.fetch_streams == 1; }));
  cluster.RunFor(Duration::Milliseconds(100));

  // Broker 1 does not learn of the election, so it leaves its stream open.
  client_testing::FakePartition& log = world.At("t", 0);
  log.leader = BrokerId(2);
  ++log.leader_epoch;
  ++world.metadata_index;
  BatchBuilder builder;
  builder.Add(RecordView());
  v1::ProducePartitionResult result;
  log.Append(*builder.Finish(), result);

  size_t partitions = 0;
  consumer.Poll(1, MonotonicTime::Never(),
                [&](Consumer::PollResult read) { partitions = read.value().size(); });
  EXPECT_TRUE(cluster.RunUntil([&] { return partitions == 1; }, Duration::Seconds(3)));
}

}  // namespace
}  // namespace conclave::client
