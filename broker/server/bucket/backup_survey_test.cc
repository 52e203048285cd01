#include "broker/server/bucket/backup_survey.h"

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/bucket/format/object_name.h"
#include "broker/bucket/testing/tier_world.h"
#include "common/base/error/error.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/bucket_peer.pb.h"
#include "conclave/internal/tier_records.pb.h"
#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/errors.pb.h"
#include "gtest/gtest.h"

namespace conclave::broker {
namespace {

class BackupSurveyTest : public testing::Test {
 protected:
  BackupSurveyTest() {
    world_.Fill(3);
    topic_.mutable_topic()->set_name("t");
    topic_.mutable_topic()->set_topic_id(world_.partition.topic.ToBytes());
    topic_.set_partitions(4);
  }

  absl::StatusOr<v1::SetBucketResponse> Survey() {
    return world_.Wait(SurveyBackup(world_.client, image_, request_));
  }

  bucket::TierWorld world_;
  const MetadataImage image_;
  v1::ReportBucketRequest request_;
  v1::TopicBackup& topic_ = *request_.mutable_backup()->add_topics();
};

TEST_F(BackupSurveyTest, FindsTheNewestTierOfEachPartition) {
  const auto found = Survey();
  ASSERT_EQ(found.status(), absl::OkStatus());
  EXPECT_FALSE(found->topics(0).partitions(0).is_in_bucket());
  EXPECT_EQ(found->topics(0).partitions(3).log_end_offset(), world_.pointer.end());
  ASSERT_EQ(request_.tiers_size(), 1);
  EXPECT_EQ(world_.Compare(request_.tiers(0).pointer()), absl::OkStatus());
}

TEST_F(BackupSurveyTest, NamesThePartitionOfADamagedRoot) {
  for (const std::string& key : world_.Keys(bucket::ObjectKind::kRoot))
    world_.store.objects()[key] = "damage";
  EXPECT_EQ(Survey().status().message().find("cannot restore t-3: "), 0u);
}

TEST_F(BackupSurveyTest, RefusesAnAbsurdNumberOfPartitions) {
  topic_.set_partitions(2'000'000'000);
  EXPECT_EQ(ErrorCodeOf(Survey().status()), v1::CORRUPT_MESSAGE);
}

TEST_F(BackupSurveyTest, RefusesALostRootAndReportsAnUnfinishedFirstUpload) {
  for (const std::string& key : world_.Keys(bucket::ObjectKind::kRoot))
    world_.store.objects().erase(key);
  EXPECT_EQ(Survey().status().message().find("cannot restore t-3: "), 0u);

  for (int i = 0; i < 2; ++i)
    world_.store.objects().erase(world_.Keys(bucket::ObjectKind::kRecords).back());
  const auto found = Survey();
  ASSERT_EQ(found.status(), absl::OkStatus());
  EXPECT_FALSE(found->topics(0).partitions(0).has_unlisted_records());
  EXPECT_TRUE(found->topics(0).partitions(3).has_unlisted_records());
}

}  // namespace
}  // namespace conclave::broker
