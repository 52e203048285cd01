#include "controller/bucket/bucket_changes.h"

#include <cstdint>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/bucket_state.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/testing.h"
#include "common/data/metadata/topic.h"
#include "conclave/internal/bucket_peer.pb.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/internal/tier_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"
#include "conclave/v1/errors.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"
#include "gtest/gtest.h"

namespace conclave::controller {
namespace {

class BucketChangesTest : public ::testing::Test {
 protected:
  BucketChangesTest() {
    v1::MetadataBatch batch;
    batch.add_records()->mutable_cluster()->set_cluster_id(ClusterId::FromRandom(1, 2).ToBytes());
    v1::FeatureLevelRecord& level = *batch.add_records()->mutable_feature_level();
    level.set_feature_level(kTierLevel);
    level.set_required_level(kTierLevel);
    Apply({batch});
    v1::BucketRecord& bucket = *request_.mutable_bucket();
    bucket.set_url("file:///bucket");
    bucket.set_id(7);
    bucket.set_owner(1);
    bucket.set_quorum_id(image_.history().quorum.ToBytes());
  }

  void Apply(const Batches& batches) {
    for (const v1::MetadataBatch& batch : batches)
      ASSERT_TRUE(image_.Apply({image_.position().index + 1, Term(1)}, batch).ok());
  }
  void RaiseToCutLevel() {
    v1::MetadataBatch batch;
    v1::FeatureLevelRecord& level = *batch.add_records()->mutable_feature_level();
    level.set_feature_level(kCutLevel);
    level.set_required_level(kCutLevel);
    Apply({batch});
  }
  absl::StatusOr<Batches> Report() {
    const auto change = ReportBucket(image_, reports_, request_, {});
    if (!change.ok()) return change.status();
    return change->batches;
  }

  MetadataImage image_;
  ReplicaReports reports_;
  v1::ReportBucketRequest request_;
};

TEST_F(BucketChangesTest, AClusterGetsOneBucketOnce) {
  Apply(*Report());
  EXPECT_EQ(BucketOwnerOf(image_), 1);
  EXPECT_TRUE(Report()->empty());
  request_.mutable_bucket()->set_id(8);
  EXPECT_EQ(ErrorCodeOf(Report().status()), v1::POLICY_VIOLATION);
}

TEST_F(BucketChangesTest, RefusesCommitsForAnotherBucket) {
  Apply(*Report());
  v1::CommitTiersRequest commits;
  commits.set_bucket_id(8);
  commits.add_proposals();
  EXPECT_EQ(ErrorCodeOf(CommitTiers(image_, commits, {}).status()), v1::INVALID_UPDATE_VERSION);
  commits.set_bucket_id(7);
  EXPECT_EQ(CommitTiers(image_, commits, {})->response.results(0).code(), v1::FENCED_LEADER_EPOCH);
}

TEST_F(BucketChangesTest, AMissingObjectCountsOnlyIfItsManifestIsCurrent) {
  using namespace metadata_testing;
  RaiseToCutLevel();
  const PartitionId id = {TopicNumber(1), PartitionIndex(0)};
  Apply({BatchOf().Register(1).batch()});
  Apply({BatchOf()
             .Fenced(1, 3, false)
             .Topic(id.topic, "t")
             .Whole(id.topic, 0, PartitionOn({1}))
             .batch(),
         BatchOf().Tiered(id.topic, /*end=*/100).batch()});
  *request_.mutable_bucket() = image_.bucket().record();
  request_.set_is_incomplete(true);
  const v1::TierPointer current = image_.bucket().PointerOf(id);
  v1::TierRecord& manifest = *request_.add_tiers();

  manifest = ToTierRecord(id, v1::TierPointer());
  EXPECT_TRUE(Report().value().empty());
  const PartitionId purged = {TopicNumber(2), PartitionIndex(0)};
  manifest = ToTierRecord(purged, current);
  EXPECT_TRUE(Report().value().empty());
  manifest = ToTierRecord(id, current);
  Apply(Report().value());
  EXPECT_TRUE(image_.bucket().record().is_incomplete());
}

TEST_F(BucketChangesTest, ACheckClearsTheMarkOnlyIfNoLossWasReportedMeanwhile) {
  RaiseToCutLevel();
  Apply(Report().value());
  const auto report = [this](v1::BucketRecord seen, bool is_incomplete) {
    *request_.mutable_bucket() = std::move(seen);
    request_.set_is_incomplete(is_incomplete);
    Apply(Report().value());
    return image_.bucket().record().is_incomplete();
  };
  const v1::BucketRecord before_any_loss = image_.bucket().record();
  ASSERT_TRUE(report(before_any_loss, true));
  const v1::BucketRecord after_first_loss = image_.bucket().record();
  ASSERT_TRUE(report(before_any_loss, true));

  EXPECT_TRUE(report(after_first_loss, false));
  EXPECT_FALSE(report(image_.bucket().record(), false));
}

TEST_F(BucketChangesTest, RestoresATopicWithMorePartitionsThanOneRequestMayCreate) {
  Apply({metadata_testing::BatchOf().Register(1).batch()});
  Apply({metadata_testing::BatchOf().Fenced(1, 2, false).batch()});
  request_.mutable_bucket()->set_owner(2);
  v1::TopicBackup& topic = *request_.mutable_backup()->add_topics();
  topic.mutable_topic()->set_name("t");
  topic.mutable_topic()->set_topic_id(metadata_testing::TopicNumber(1).ToBytes());
  topic.set_partitions(11'500);
  topic.set_replication_factor(1);
  const PartitionId uploaded = {metadata_testing::TopicNumber(1), PartitionIndex(7)};
  v1::TierPointer pointer;
  pointer.set_owner(1);
  pointer.set_end(42);
  *request_.add_tiers() = ToTierRecord(uploaded, pointer);
  const absl::StatusOr<Batches> batches = Report();
  ASSERT_EQ(batches.status(), absl::OkStatus());
  Apply(*batches);
  const Topic& restored = *image_.FindTopicIncludingDeleted(metadata_testing::TopicNumber(1));
  ASSERT_EQ(restored.partitions.size(), 11'500u);
  EXPECT_EQ(restored.partitions[11'499].leader_epoch, restored.partitions[0].leader_epoch);
  EXPECT_EQ(image_.bucket().RestoredEndOf(uploaded)->offset, Offset(42));
  EXPECT_EQ(image_.bucket().RestoredEndOf(uploaded)->restore_epoch,
            restored.partitions[0].leader_epoch);
  for (const int32_t empty : {8, 20'000})
    EXPECT_EQ(image_.bucket().RestoredEndOf({uploaded.topic, PartitionIndex(empty)})->offset,
              Offset(0));
}

TEST_F(BucketChangesTest, TheRestoredEndsOfATopicAreInSnapshotsUntilItIsPurged) {
  Apply({metadata_testing::BatchOf().Register(1).batch()});
  Apply({metadata_testing::BatchOf().Fenced(1, 2, false).batch()});
  request_.mutable_bucket()->set_owner(2);
  const PartitionId id = {metadata_testing::TopicNumber(1), PartitionIndex(0)};
  v1::TopicBackup& topic = *request_.mutable_backup()->add_topics();
  topic.mutable_topic()->set_name("t");
  topic.mutable_topic()->set_topic_id(id.topic.ToBytes());
  topic.set_partitions(1);
  topic.set_replication_factor(1);
  Apply(*Report());
  for (const bool exists : {true, false}) {
    if (!exists) Apply({metadata_testing::BatchOf().RemoveTopic(id.topic).batch()});
    const auto loaded = MetadataImage::FromProto(image_.ToProto(), image_.position());
    ASSERT_EQ(loaded.status(), absl::OkStatus());
    EXPECT_EQ(loaded->bucket().RestoredEndOf(id).has_value(), exists);
  }
}

TEST_F(BucketChangesTest, AnExistingUserKeepsItsPasswordAndGetsItsRestoredRoles) {
  const auto user = [](char key, const char* role) {
    v1::User ada;
    ada.set_name("ada");
    ada.add_roles(role);
    auto& credential = *ada.add_credentials();
    credential.set_mechanism(v1::SCRAM_MECHANISM_SHA_256);
    credential.set_iterations(4096);
    credential.set_salt(std::string(16, key));
    credential.set_stored_key(std::string(32, key));
    credential.set_server_key(std::string(32, key));
    return ada;
  };
  v1::MetadataBatch batch;
  *batch.add_records()->mutable_user() = user('n', "staff");
  Apply({batch});
  request_.mutable_bucket()->set_owner(2);
  *request_.mutable_backup()->add_users() = user('o', "guest");
  Apply(*Report());
  v1::User expected = user('n', "guest");
  expected.add_roles("staff");
  EXPECT_EQ(image_.security().users->Find("ada")->SerializeAsString(),
            expected.SerializeAsString());
}

TEST_F(BucketChangesTest, AnInterruptedRestoreWritesNothingAndCanBeRepeated) {
  request_.mutable_bucket()->set_owner(2);
  request_.mutable_backup()->set_next_producer_id(5);
  Batches batches = *Report();
  batches.pop_back();
  Apply(batches);
  EXPECT_EQ(BucketOwnerOf(image_), 0);
  Apply(*Report());
  EXPECT_EQ(BucketOwnerOf(image_), 2);
  EXPECT_GT(image_.next_producer_id(), ProducerId(5));
  EXPECT_TRUE(Report()->empty());
}

TEST_F(BucketChangesTest, ARestorePurgesNoProtectedTopic) {
  using metadata_testing::BatchOf;
  const TopicId id = metadata_testing::TopicNumber(1);
  Apply({BatchOf().Register(1).batch()});
  Apply({BatchOf()
             .Fenced(1, 2, false)
             .Topic(id, "t")
             .Whole(id, 0, metadata_testing::PartitionOn({1}))
             .batch()});
  request_.mutable_bucket()->set_owner(2);
  request_.mutable_backup()->set_next_producer_id(5);
  request_.set_allow_deletion(true);
  EXPECT_EQ(Report().status(), absl::OkStatus());
  Apply({BatchOf().TopicConfig(id, "deletion.protection", "true").batch()});
  EXPECT_EQ(ErrorCodeOf(Report().status()), v1::POLICY_VIOLATION);
}

}  // namespace
}  // namespace conclave::controller
