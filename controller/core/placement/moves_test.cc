#include "controller/core/placement/moves.h"

#include <gtest/gtest.h>

#include "absl/status/status.h"
#include "common/base/types/ids.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/testing.h"
#include "controller/core/placement/reassignment.h"

namespace conclave::controller {
namespace {

TEST(MovesTest, NoLogIsRemovedWhileTheBucketLacksObjects) {
  using metadata_testing::BatchOf;
  const PartitionId id{metadata_testing::TopicNumber(1), PartitionIndex(0)};
  MetadataImage image;
  const auto apply = [&image](const BatchOf& batch) {
    return image.Apply({image.position().index + 1, Term(1)}, batch.batch());
  };
  BatchOf first;
  first.Cluster(ClusterId::FromRandom(1, 2));
  v1::FeatureLevelRecord& level = *first.Add().mutable_feature_level();
  level.set_feature_level(kCutLevel);
  level.set_required_level(kCutLevel);
  ASSERT_EQ(apply(first), absl::OkStatus());
  ASSERT_EQ(apply(BatchOf().Register(1).Register(2)), absl::OkStatus());
  Partition before = metadata_testing::PartitionOn({1, 2});
  before.isr = {BrokerId(1)};
  ASSERT_EQ(apply(BatchOf().Fenced(1, 2, false).Topic(id.topic, "t").Whole(id.topic, 0, before)),
            absl::OkStatus());
  const Partition without_stopped =
      BeginMove(image, before, {before.replicas.front()}, v1::MOVE_REASON_OPERATOR);
  const Partition in_other_directory = BeginDirectoryMove(
      before, {BrokerId(1), DirectoryId::FromRandom(77, 78)}, v1::MOVE_REASON_OPERATOR);
  EXPECT_FALSE(MayRemoveLastCopy(image, id, without_stopped));
  EXPECT_FALSE(MayRemoveLastCopy(image, id, in_other_directory));

  ASSERT_EQ(apply(BatchOf().Tiered(id.topic, 100, /*is_incomplete=*/true)), absl::OkStatus());
  EXPECT_TRUE(MayRemoveLastCopy(image, id, without_stopped));
  EXPECT_TRUE(MayRemoveLastCopy(image, id, in_other_directory));
  EXPECT_FALSE(MayRemoveLastCopy(image, id, before));

  // Moves that have begun earlier keep the old logs, too.
  Partition running = BeginReassignment(before, {before.replicas.front()}, kCutLevel);
  MaybeFinishMove(image, id, running);
  EXPECT_EQ(running.replicas, before.replicas);
  Partition copied = in_other_directory;
  EndDirectoryMove(image, id, copied);
  EXPECT_EQ(copied.replicas, before.replicas);
  EXPECT_FALSE(copied.IsMoving());
}

}  // namespace
}  // namespace conclave::controller
