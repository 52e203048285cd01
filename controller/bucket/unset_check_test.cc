#include "controller/bucket/unset_check.h"

#include <string>

#include "common/base/types/ids.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/testing.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"
#include "conclave/v1/health.pb.h"
#include "controller/core/health/health.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace conclave::controller {
namespace {

using namespace metadata_testing;

class UnsetCheckTest : public ::testing::Test {
 protected:
  UnsetCheckTest() {
    BatchOf batch;
    batch.Cluster(ClusterId::FromRandom(1, 2));
    v1::FeatureLevelRecord& level = *batch.Add().mutable_feature_level();
    level.set_feature_level(kTierLevel);
    level.set_required_level(kTierLevel);
    Apply(batch);
    Apply(BatchOf().Register(1).Register(2));
    Apply(BatchOf()
              .Fenced(1, 2, false)
              .Fenced(2, 2, false)
              .Topic(id_.topic, "t")
              .Whole(id_.topic, 0, PartitionOn({1, 2})));
    BatchOf with_bucket;
    v1::BucketRecord& bucket = *with_bucket.Add().mutable_bucket();
    bucket.set_url("file:///bucket");
    bucket.set_id(7);
    bucket.set_owner(1);
    bucket.set_quorum_id(image_.history().quorum.ToBytes());
    Apply(with_bucket);
    pointer_.set_owner(1);
    pointer_.set_generation(1);
    pointer_.set_end(10);
    for (const int broker : {1, 2}) {
      v1::DescribeBrokerResponse answer;
      v1::LogDescription& log = *answer.add_logs();
      log.set_topic_id(id_.topic.ToBytes());
      log.set_size_bytes(100);
      log.set_leader(broker == 1);
      answers_.emplace(BrokerId(broker), answer);
    }
  }
  void Apply(const BatchOf& batch) {
    ASSERT_EQ(image_.Apply({image_.position().index + 1, Term(1)}, batch.batch()),
              absl::OkStatus());
  }
  std::string WhyRefused() {
    BatchOf batch;
    *batch.Add().mutable_tier() = ToTierRecord(id_, pointer_);
    Apply(batch);
    return std::string(CheckUnsetLosesNothing(image_, answers_).message());
  }
  v1::LogDescription& LogOn(int broker) { return *answers_.at(BrokerId(broker))->mutable_logs(0); }

  const PartitionId id_{TopicNumber(1), PartitionIndex(0)};
  MetadataImage image_;
  v1::TierPointer pointer_;
  BrokerAnswers answers_;
};

TEST_F(UnsetCheckTest, ABackupIsNeededUntilItsPartitionIsServed) {
  pointer_.set_is_backup(true);
  EXPECT_EQ(WhyRefused(), "");
  LogOn(1).set_leader(false);
  EXPECT_THAT(WhyRefused(), ::testing::HasSubstr("all its partitions are served"));
}

TEST_F(UnsetCheckTest, NamesAReplicaThatHasMoreRecordsThanAnother) {
  EXPECT_THAT(WhyRefused(), ::testing::EndsWith("--allow-deletion"));
  LogOn(1).set_size_bytes(30);
  EXPECT_THAT(WhyRefused(), ::testing::HasSubstr("Broker 2 has 70 bytes more"));
}

TEST_F(UnsetCheckTest, DoesNotAdviseAMoveThatAnIncompleteBucketForbids) {
  LogOn(1).set_size_bytes(30);
  EXPECT_THAT(WhyRefused(), ::testing::HasSubstr("first make that broker the only replica"));
  BatchOf upgrade;
  v1::FeatureLevelRecord& level = *upgrade.Add().mutable_feature_level();
  level.set_feature_level(kCutLevel);
  level.set_required_level(kCutLevel);
  Apply(upgrade);
  BatchOf loss;
  (*loss.Add().mutable_bucket() = image_.bucket().record()).set_is_incomplete(true);
  Apply(loss);
  EXPECT_THAT(std::string(CheckUnsetLosesNothing(image_, answers_).message()),
              ::testing::HasSubstr("first make that broker the leader"));
}

}  // namespace
}  // namespace conclave::controller
