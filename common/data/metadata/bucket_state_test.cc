#include "common/data/metadata/bucket_state.h"

#include <vector>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"
#include "gtest/gtest.h"

namespace conclave {
namespace {

TEST(BucketStateTest, KeepsPointersUntilTheTopicOrTheBucketGoes) {
  const PartitionId id{TopicId::FromRandom(1, 2), PartitionIndex(40)};
  v1::BucketRecord record;
  record.set_url("file:///bucket");
  record.set_id(7);
  v1::TierPointer pointer;
  pointer.set_owner(1);
  BucketState state;
  state.SetRecord(record);
  const BucketState empty = state;
  state.SetPointer(id, pointer);
  EXPECT_EQ(empty.PointerOf(id).owner(), 0);
  EXPECT_FALSE(state == empty);

  record.set_flushes(1);
  state.SetRecord(record);
  std::vector<PartitionId> visited;
  state.ForEachTier(
      [&](const PartitionId& each, const v1::TierPointer&) { visited.push_back(each); });
  EXPECT_EQ(visited, std::vector{id});

  BucketState purged = state;
  purged.PurgeTopic(id.topic);
  EXPECT_FALSE(purged.HasTier(id.topic));
  EXPECT_EQ(purged.record().topics_to_purge(0), id.topic.ToBytes());
  state.SetRecord({});
  EXPECT_TRUE(state == BucketState());
}

}  // namespace
}  // namespace conclave
