#include "broker/partition/replica/sync_scheduler.h"

#include <gtest/gtest.h>

#include "broker/log/testing/log_testing.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/testing/partition_world.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/error.h"
#include "common/data/config/topic_config.h"

namespace conclave::broker {
namespace {

class SyncSchedulerTest : public testing::Test {
 protected:
  SyncSchedulerTest() { world_.AppendCommitted(replica_, 2); }
  void Append() {
    const Buffer batch = log_testing::MakeBatch({});
    ASSERT_TRUE(replica_.appender().AppendAsLeader(batch, log_testing::HeaderOf(batch)).ok());
  }

  void Run(Duration time = Duration::Milliseconds(1)) {
    world_.pending.Add(replica_);
    world_.RunFor(time);
  }

  PartitionWorld world_;
  Replica& replica_ = world_.Create(0);
  SyncScheduler& syncs_ = replica_.syncs();
};

TEST_F(SyncSchedulerTest, ASyncForWhichNobodyWaitsStartsAfterTheInterval) {
  EXPECT_FALSE(syncs_.NeedsSync());
  Append();
  EXPECT_TRUE(syncs_.IsSyncDue());
  SetTopicConfig(replica_, ResolveTopicConfig({{"flush.policy", "replicated"}}, 3));
  EXPECT_TRUE(syncs_.NeedsSync());
  EXPECT_FALSE(syncs_.IsSyncDue());
  Run(replica_.config().flush_age);
  EXPECT_TRUE(syncs_.IsSyncDue());
}

TEST_F(SyncSchedulerTest, OnlyASyncThatBeganAfterATruncationMakesItDurable) {
  replica_.EndRole();
  auto earlier = syncs_.BeginSync().value();
  syncs_.Truncated();
  ASSERT_TRUE(syncs_.FinishSync(earlier, earlier.Run()).ok());
  EXPECT_EQ(syncs_.durable_offset(), Offset(0));
  EXPECT_TRUE(syncs_.IsSyncDue());
  world_.Sync(replica_);
  EXPECT_EQ(syncs_.durable_offset(), Offset(2));
}

TEST_F(SyncSchedulerTest, PausesAfterATemporaryError) {
  Append();
  auto sync = syncs_.BeginSync().value();
  EXPECT_FALSE(syncs_.FinishSync(sync, MakeError(v1::OUT_OF_RESOURCES, "too many files")).ok());
  EXPECT_FALSE(syncs_.IsSyncDue());
  Run(kDiskRetryDelay);
  EXPECT_TRUE(syncs_.IsSyncDue());
}

}  // namespace
}  // namespace conclave::broker
