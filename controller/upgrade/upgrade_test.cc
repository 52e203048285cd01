#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "common/data/metadata/testing.h"
#include "controller/upgrade/batch_gate.h"
#include "controller/upgrade/upgrade_step.h"
#include "controller/upgrade/version_health.h"

namespace conclave::controller {
namespace {

using ::testing::HasSubstr;

const Release kOld{"0.1.0"};
const Release kNew{"0.2.0", kFirstLevel, 2};

class UpgradeTest : public testing::Test {
 protected:
  v1::UpgradeClusterResponse Step() {
    const auto change = PlanUpgradeStep(image_, nodes_, request_, {});
    EXPECT_TRUE(change.ok()) << change.status();
    for (const v1::MetadataBatch& batch : change->batches) Apply(batch);
    EXPECT_EQ(change->response.feature_level(), image_.feature_level());
    EXPECT_EQ(change->response.required_level(), image_.required_level());
    return change->response;
  }
  void Apply(const v1::MetadataBatch& batch) {
    EXPECT_EQ(image_.Apply({image_.position().index + 1, Term(1)}, batch), absl::OkStatus());
  }

  MetadataImage image_;
  std::vector<NodeVersion> nodes_ = {{"controller 1", true, kNew}, {"broker 1", true, kNew}};
  v1::UpgradeClusterRequest request_;
};

TEST_F(UpgradeTest, NamesTheNodesThatAreOldOrDown) {
  nodes_.push_back({"broker 2", true, kOld});
  nodes_.push_back({"broker 3", false, kOld});
  nodes_.push_back({"controller 2"});
  const v1::UpgradeClusterResponse response = Step();
  EXPECT_EQ(response.wanted_level(), 2);
  EXPECT_EQ(response.required_level(), kFirstLevel);
  EXPECT_EQ(response.nodes(1).obstacle(), "");
  EXPECT_THAT(response.nodes(2).obstacle(), HasSubstr("it runs 0.1.0"));
  EXPECT_THAT(response.nodes(3).obstacle(), HasSubstr("does not answer, and last ran 0.1.0"));
  EXPECT_THAT(response.nodes(4).obstacle(), HasSubstr("does not answer"));
  EXPECT_EQ(FindVersionProblems(image_, nodes_).at(0).cause(),
            "0.1.0 on broker 2, broker 3; 0.2.0 on controller 1, broker 1");
}

TEST_F(UpgradeTest, RaisesTheLevelOnlyAfterAllNodesHaveStoredIt) {
  EXPECT_THAT(FindVersionProblems(image_, nodes_).at(0).cause(),
              HasSubstr("all nodes support level 2"));
  request_.set_validate_only(true);
  EXPECT_EQ(Step().required_level(), kFirstLevel);
  request_.set_validate_only(false);
  EXPECT_EQ(Step().required_level(), 2);
  EXPECT_EQ(ErrorCodeOf(image_.CheckSupportedBy(kOld)), v1::UNSUPPORTED_VERSION);
  EXPECT_THAT(FindVersionProblems(image_, nodes_).at(0).cause(), HasSubstr("has begun"));
  nodes_[0].stored_level = 2;
  nodes_[1].problem = "the disk is full";
  EXPECT_EQ(Step().nodes(1).obstacle(), "it has not stored the level yet: the disk is full");
  EXPECT_EQ(image_.feature_level(), kFirstLevel);
  nodes_[1].stored_level = 2;
  EXPECT_EQ(Step().feature_level(), 2);
  EXPECT_TRUE(FindVersionProblems(image_, nodes_).empty());
  EXPECT_EQ(MetadataImage::FromProto(image_.ToProto(), image_.position())->feature_level(), 2);
  request_.set_feature_level(1);
  EXPECT_EQ(ErrorCodeOf(PlanUpgradeStep(image_, nodes_, request_, {}).status()),
            v1::INVALID_REQUEST);
}

TEST_F(UpgradeTest, TheAnswerOfAnotherProcessDoesNotCount) {
  v1::MetadataBatch batch;
  auto& registration = *batch.add_records()->mutable_register_broker();
  registration = metadata_testing::Registration(BrokerId(1));
  *registration.mutable_release() = kOld.ToProto();
  Apply(batch);
  v1::DescribeBrokerResponse answer;
  answer.set_broker_id(1);
  *answer.mutable_version()->mutable_release() = kNew.ToProto();
  const NodeVersion node = ListNodeVersions(image_, {}, {{BrokerId(1), answer}}, {}).at(0);
  EXPECT_FALSE(node.has_answered);
  EXPECT_EQ(node.release, kOld);
}

TEST_F(UpgradeTest, OnlyTheTestLevelMarksBatches) {
  Batches batches(1);
  EXPECT_EQ(AdmitBatches(batches, kFirstLevel), absl::OkStatus());
  EXPECT_FALSE(batches[0].test_mark());
  EXPECT_EQ(AdmitBatches(batches, kTestLevel), absl::OkStatus());
  EXPECT_TRUE(batches[0].test_mark());
}

TEST(BatchGateTest, AnAclForARoleNeedsItsLevel) {
  Batches batches(1);
  batches[0].add_records()->mutable_acl()->mutable_acl()->set_principal("Role:ops");
  EXPECT_EQ(ErrorCodeOf(AdmitBatches(batches, kRoleLevel - 1)), v1::UNSUPPORTED_VERSION);
  EXPECT_TRUE(AdmitBatches(batches, kRoleLevel).ok());
}

}  // namespace

}  // namespace conclave::controller
