#include "broker/server/bucket/cut_uploader.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/bucket/cut_objects.h"
#include "broker/server/bucket/tier_writer_registry.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/testing.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/ownership.h"
#include "common/network/bucket/testing/bucket_world.h"

namespace conclave::broker {
namespace {

class CutUploaderTest : public testing::Test {
 protected:
  static constexpr Duration kUploadInterval = Duration::Seconds(40);

  CutUploaderTest() {
    metadata_testing::BatchOf first;
    v1::FeatureLevelRecord& level =
        *first.Cluster(ClusterId::FromRandom(1, 2)).Add().mutable_feature_level();
    level.set_feature_level(kCutLevel);
    level.set_required_level(kCutLevel);
    EXPECT_EQ(image_.Apply({LogIndex(1), Term(1)}, first.batch()), absl::OkStatus());
    metadata_testing::BatchOf second;
    v1::BucketRecord& record = *second.Add().mutable_bucket();
    record.set_url("file:///bucket");
    record.set_id(7);
    record.set_owner(1);
    record.set_quorum_id(image_.history().quorum.ToBytes());
    EXPECT_EQ(image_.Apply({LogIndex(2), Term(1)}, second.batch()), absl::OkStatus());
    EXPECT_EQ(world_.Wait(bucket::ClaimBucket(world_.client, OwnerIn(image_))), absl::OkStatus());
  }

  // Returns the keys of the stored cuts afterwards.
  std::vector<std::string> RunIntervals(int count) {
    for (int i = 0; i < 4 * count; ++i) {
      world_.scheduler.RunFor(kUploadInterval / 4);
      EXPECT_EQ(world_.Wait(uploader_.Update(kUploadInterval)), absl::OkStatus());
    }
    return world_.Wait(bucket::ListCuts(world_.client, bucket::OwnerNumber(1))).value();
  }
  v1::CutReport Report() const {
    v1::BucketReport report;
    uploader_.AddTo(report, kUploadInterval);
    return report.cut();
  }
  Future<absl::StatusOr<v1::BackupCut>> Read() { co_return cut_; }

  bucket::BucketWorld world_;
  MetadataImage image_;
  absl::StatusOr<v1::BackupCut> cut_ = v1::BackupCut();
  MetadataUploader metadata_{image_, world_.client, Random(1)};
  CutUploader uploader_{image_, world_.client, metadata_, [this](bool) { return Read(); },
                        Random(2)};
};

TEST_F(CutUploaderTest, ReplacesACutOnlyIfItHasChangedOrIsLost) {
  const auto first = RunIntervals(1);
  EXPECT_EQ(RunIntervals(5), first);
  EXPECT_FALSE(Report().is_behind());
  cut_->add_topics()->add_groups()->set_group("g");
  const auto second = RunIntervals(1);
  ASSERT_EQ(second.size(), 1u);
  EXPECT_NE(second, first);
  world_.store.objects().erase(second[0]);
  EXPECT_EQ(RunIntervals(5).size(), 1u);
}

TEST_F(CutUploaderTest, AnotherBrokerMayDeleteACutAfterTheListing) {
  Random random(3);
  const std::string other =
      world_.Wait(bucket::StoreCut(world_.client, bucket::OwnerNumber(1), *cut_, random)).value();
  world_.store.SetFilter([this, other](const bucket::BucketRequest& request) {
    if (request.key == other) world_.store.objects().erase(other);
    return absl::OkStatus();
  });
  const auto kept = RunIntervals(1);
  ASSERT_EQ(kept.size(), 1u);
  EXPECT_NE(kept[0], other);
}

TEST_F(CutUploaderTest, KeepsTheLastCutAndNamesWhatItCannotRead) {
  const auto first = RunIntervals(1);
  cut_ = absl::UnavailableError("__consumer_offsets-3");
  EXPECT_EQ(RunIntervals(4), first);
  EXPECT_TRUE(Report().is_behind());
  EXPECT_EQ(Report().held_back_by(), "__consumer_offsets-3");
}

}  // namespace
}  // namespace conclave::broker
