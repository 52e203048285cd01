#include "broker/server/bucket/metadata_uploader.h"

#include <cstdint>

#include "absl/status/status.h"
#include "broker/bucket/metadata_backups.h"
#include "broker/server/bucket/tier_writer_registry.h"
#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/testing.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/ownership.h"
#include "common/network/bucket/testing/bucket_world.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"
#include "conclave/v1/errors.pb.h"
#include "gtest/gtest.h"

namespace conclave::broker {
namespace {

constexpr Duration kInterval = Duration::Seconds(160);

class MetadataUploaderTest : public testing::Test {
 protected:
  MetadataUploaderTest() {
    metadata_testing::BatchOf batch;
    v1::FeatureLevelRecord& level =
        *batch.Cluster(ClusterId::FromRandom(1, 2)).Add().mutable_feature_level();
    level.set_feature_level(kTierLevel);
    level.set_required_level(kTierLevel);
    Apply(batch);
    SetFlushes(0);
    EXPECT_EQ(world_.Wait(bucket::ClaimBucket(world_.client, OwnerIn(image_))), absl::OkStatus());
    EXPECT_EQ(Update(), absl::OkStatus());
  }

  void Apply(const metadata_testing::BatchOf& batch) {
    ASSERT_EQ(image_.Apply({image_.position().index + 1, Term(1)}, batch.batch()),
              absl::OkStatus());
  }
  void SetFlushes(int64_t flushes) {
    metadata_testing::BatchOf batch;
    v1::BucketRecord& record = *batch.Add().mutable_bucket();
    record.set_url("file:///bucket");
    record.set_id(7);
    record.set_owner(1);
    record.set_quorum_id(image_.history().quorum.ToBytes());
    record.set_flushes(flushes);
    Apply(batch);
  }
  absl::Status Update() { return world_.Wait(uploader_.Update(kInterval)); }
  int64_t StoredProducerId() {
    return world_.Wait(bucket::LoadMetadataBackup(world_.client)).value()->next_producer_id();
  }

  bucket::BucketWorld world_;
  MetadataImage image_;
  MetadataUploader uploader_{image_, world_.client, Random(1)};
};

TEST_F(MetadataUploaderTest, UploadsAChangeSoonAndNothingWithoutOne) {
  Apply(metadata_testing::BatchOf().ProducerIds(1'000));
  world_.scheduler.RunFor(kInterval / 16);
  EXPECT_EQ(Update(), absl::OkStatus());
  EXPECT_EQ(StoredProducerId(), 1'000);
  const auto requests = world_.client.counters().requests;
  Apply(metadata_testing::BatchOf().Register(1));
  world_.scheduler.RunFor(kInterval);
  EXPECT_EQ(Update(), absl::OkStatus());
  EXPECT_EQ(world_.client.counters().requests, requests);
}

TEST_F(MetadataUploaderTest, AFlushIsReportedOnlyAfterItsUpload) {
  Apply(metadata_testing::BatchOf().ProducerIds(1'000));
  SetFlushes(1);
  world_.store.SetFilter([](const bucket::BucketRequest&) {
    return bucket::BucketError(bucket::Failure::kUnavailable, "the store is down");
  });
  EXPECT_FALSE(Update().ok());
  EXPECT_EQ(uploader_.Report(kInterval).flushes(), 0);
  EXPECT_GT(uploader_.Report(kInterval).lag_ms(), 0);
  world_.store.SetFilter(nullptr);
  EXPECT_EQ(Update(), absl::OkStatus());
  EXPECT_EQ(uploader_.Report(kInterval).flushes(), 1);
  EXPECT_EQ(StoredProducerId(), 1'000);
}

TEST_F(MetadataUploaderTest, AReplacedClusterStoresNoMoreBackups) {
  const bucket::Owner restored = {bucket::OwnerNumber(2), ClusterId::FromRandom(3, 4),
                                  QuorumId::FromRandom(5, 6)};
  ASSERT_EQ(world_.Wait(bucket::ClaimBucket(world_.client, restored)), absl::OkStatus());
  const auto objects = world_.store.objects();
  SetFlushes(1);
  EXPECT_EQ(ErrorCodeOf(Update()), v1::POLICY_VIOLATION);
  EXPECT_EQ(world_.store.objects(), objects);
}

TEST_F(MetadataUploaderTest, NoticesALostBackupAndALostClaim) {
  std::erase_if(world_.store.objects(),
                [](const auto& entry) { return entry.first.starts_with("metadata/"); });
  world_.scheduler.RunFor(MetadataUploader::AuditInterval(kInterval));
  EXPECT_EQ(Update(), absl::OkStatus());
  EXPECT_TRUE(world_.Wait(bucket::LoadMetadataBackup(world_.client)).value());
  world_.store.objects().erase("owners/1");
  world_.scheduler.RunFor(MetadataUploader::AuditInterval(kInterval));
  EXPECT_EQ(ErrorCodeOf(Update()), v1::POLICY_VIOLATION);
}

}  // namespace
}  // namespace conclave::broker
