#include "broker/partition/replica/log_trimmer.h"

#include <gtest/gtest.h>

#include <cstdint>

#include "broker/partition/replica/replica.h"
#include "broker/partition/replica/replica_metadata.h"
#include "broker/partition/testing/partition_world.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition_tier.h"

namespace conclave::broker {
namespace {

class LogTrimmerTest : public testing::Test {
 protected:
  LogTrimmerTest() { world_.AppendCommitted(replica_, 5); }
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
};

TEST_F(LogTrimmerTest, ARequestWaitsUntilTheTierHasDeletedTheRecords) {
  SetTier(0, 5);
  replica_.trimmer().RequestStart(Offset(3));
  Run();
  EXPECT_EQ(replica_.log().log_start(), Offset(0));
  EXPECT_EQ(replica_.trimmer().requested_start(), Offset(3));
  SetTier(3, 5);
  Run();
  EXPECT_EQ(replica_.log().log_start(), Offset(3));
}

TEST_F(LogTrimmerTest, ARequestEndsWithItsLeaderEpoch) {
  SetTier(0, 5);
  replica_.trimmer().RequestStart(Offset(3));
  world_.Lead(replica_, LeaderEpoch(2));
  EXPECT_EQ(replica_.trimmer().requested_start(), Offset(0));
}

}  // namespace
}  // namespace conclave::broker
