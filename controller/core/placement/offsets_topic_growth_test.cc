#include "controller/core/placement/offsets_topic_growth.h"

#include <gtest/gtest.h>

#include <string>

#include "common/data/metadata/offsets_topic.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/broker_records.h"
#include "controller/core/core_harness.h"

namespace conclave::controller {

namespace {

class ReplicaCountTest : public CoreHarness, public testing::Test {
 protected:
  TopicId CreateWithDefaults(const std::string& name) {
    v1::CreateTopicsRequest request;
    request.add_topics()->set_name(name);
    request.mutable_topics(0)->set_partitions(3);
    const auto response = Do(core.CreateTopics(request, Requester::kCluster, now));
    Commit();
    return TopicId::FromBytes(response.topics(0).topic_id()).value();
  }
};

TEST_F(ReplicaCountTest, TheOffsetsTopicGrowsToThreeReplicasWhenBrokersArrive) {
  Start(1);
  const TopicId offsets = CreateWithDefaults(kConsumerOffsetsTopic);
  const TopicId other = CreateWithDefaults("t");
  for (const int broker : {2, 3, 4}) {
    Start(broker);
    Beat(broker);
    for (const int partition : {0, 1, 2}) {
      EXPECT_EQ(std::ssize(P(offsets, partition).replicas), broker == 2 ? 2 : 3);
      EXPECT_EQ(P(offsets, partition).isr.size(), 1u);
    }
  }
  EXPECT_EQ(P(other).replicas.size(), 1u);
}

TEST_F(ReplicaCountTest, ABrokerThatIsBeingDecommissionedDoesNotCount) {
  for (const int broker : {1, 3}) Start(broker);
  const TopicId offsets = CreateWithDefaults(kConsumerOffsetsTopic);
  BalanceState state;
  state.decommissions.push_back({BrokerId(3)});
  BatchBuilder builder(now.wall);
  builder.Add(RecordOf(state));
  Append(builder.Take());
  Commit();
  Start(2);
  Beat(2);
  for (const int partition : {0, 1, 2}) EXPECT_EQ(P(offsets, partition).replicas.size(), 2u);
}

TEST_F(ReplicaCountTest, TheGrowthWaitsForALeader) {
  Start(1);
  const TopicId offsets = CreateWithDefaults(kConsumerOffsetsTopic);
  Break(1);
  Wait(300);
  Tick();
  Start(2);
  Beat(2);
  EXPECT_EQ(P(offsets).replicas.size(), 1u);
  Start(1, /*incarnation=*/2);
  Beat(1);
  EXPECT_EQ(P(offsets).replicas.size(), 2u);
}

TEST_F(ReplicaCountTest, ANewTopicGetsAReplicaOutsideTheIsrOnABrokerThatIsDown) {
  for (const int broker : {1, 2, 3}) Start(broker);
  Break(2);
  Wait(300);
  Tick();
  const TopicId topic = CreateWithDefaults("t");
  for (const int partition : {0, 1, 2}) {
    EXPECT_EQ(P(topic, partition).replicas.size(), 3u);
    EXPECT_EQ(P(topic, partition).isr.size(), 2u);
    EXPECT_FALSE(P(topic, partition).InIsr(BrokerId(2)));
  }
  Start(4);
  const TopicId later = CreateWithDefaults("later");
  for (const int partition : {0, 1, 2}) EXPECT_FALSE(P(later, partition).HasReplica(BrokerId(2)));
}

}  // namespace

}  // namespace conclave::controller
