#include "broker/partition/retention.h"

#include <gtest/gtest.h>

#include <cstdint>

#include "broker/log/testing/log_testing.h"
#include "broker/partition/replica/replica_metadata.h"
#include "broker/partition/testing/partition_world.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/partition_tier.h"

namespace conclave::broker {
namespace {

// Each of the four records is too much for the topic, and has a segment of its own.
class RetentionTest : public testing::Test {
 protected:
  RetentionTest() {
    world_.Lead(replica_, LeaderEpoch(1));
    SetTopicConfig(replica_,
                   ResolveTopicConfig({{"segment.bytes", "1024"}, {"retention.bytes", "1"}}, 1));
    const Buffer batch = log_testing::MakeBatch({.value_bytes = 800});
    for (int i = 0; i < 4; ++i)
      EXPECT_TRUE(replica_.appender().AppendAsLeader(batch, log_testing::HeaderOf(batch)).ok());
    world_.Sync(replica_);
  }
  void SetTier(int64_t start, int64_t end) {
    ReplicaMetadata metadata = replica_.metadata();
    metadata.tier.mode = TierMode::kTiered;
    metadata.tier.pointer.set_log_start(start);
    metadata.tier.pointer.set_end(end);
    replica_.SetMetadata(metadata);
  }
  void Run(Duration time = Duration::Milliseconds(1)) {
    world_.pending.Add(replica_);
    world_.RunFor(time);
  }

  PartitionWorld world_;
  Replica& replica_ = world_.Create(0);
  // The image does not have the topic, as after its deletion.
  const MetadataImage image_;
};

TEST_F(RetentionTest, SkipsADeletedTopic) {
  EXPECT_FALSE(ApplyRetention(replica_, image_, world_.lease));
}

TEST_F(RetentionTest, WaitsWhileTheSettingsMayBeOutdated) {
  MetadataImage image;
  const TopicId topic = replica_.id().topic;
  using metadata_testing::BatchOf;
  const auto apply = [&](const BatchOf& batch) {
    EXPECT_EQ(image.Apply({image.position().index + 1, Term(1)}, batch.batch()), absl::OkStatus());
  };
  apply(BatchOf().Cluster(ClusterId::FromRandom(7, 7)));
  apply(BatchOf().Register(1));
  apply(BatchOf().Fenced(1, 2, false));
  apply(BatchOf().Topic(topic, "t").Whole(topic, 0, metadata_testing::PartitionOn({1})));
  world_.lease.Renew(world_.clock.Now(), Duration::Seconds(6));
  Run(Duration::Seconds(7));
  EXPECT_FALSE(ApplyRetention(replica_, image, world_.lease));
  world_.lease.Renew(world_.clock.Now(), Duration::Seconds(6));
  EXPECT_TRUE(ApplyRetention(replica_, image, world_.lease));
}

TEST_F(RetentionTest, DeletesOnlyUploadedRecordsOfATieredTopic) {
  SetTier(0, 2);
  FreeUploadedSegment(replica_);
  Run();
  EXPECT_EQ(replica_.log().log_start(), Offset(1));
  EXPECT_TRUE(ApplyRetention(replica_, image_, world_.lease));
  Run();
  EXPECT_EQ(replica_.log().log_start(), Offset(2));
  FreeUploadedSegment(replica_);
  Run();
  EXPECT_EQ(replica_.log().log_start(), Offset(2));
}

}  // namespace
}  // namespace conclave::broker
