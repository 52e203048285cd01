#include "controller/link/link_changes.h"

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/delta.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/testing.h"
#include "conclave/internal/link_records.pb.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/internal/security_records.pb.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/link_reports.pb.h"
#include "conclave/v1/security_types.pb.h"
#include "controller/core/recovery/recovered_metadata.h"
#include "controller/core/topics/topic_changes.h"
#include "controller/link/copied_acls.h"
#include "controller/link/link_status.h"
#include "controller/link/linked_topics.h"
#include "gmock/gmock.h"

namespace conclave::controller {
namespace {

class LinkChangesTest : public ::testing::Test {
 protected:
  LinkChangesTest() {
    v1::MetadataBatch batch;
    auto& level = *batch.add_records()->mutable_feature_level();
    level.set_feature_level(kLinkLevel);
    level.set_required_level(kLinkLevel);
    batch.MergeFrom(
        metadata_testing::BatchOf()
            .Register(1)
            .Fenced(1, 1, false)
            .Topic(metadata_testing::TopicNumber(1), "own")
            .Whole(metadata_testing::TopicNumber(1), 0, metadata_testing::PartitionOn({1}))
            .batch());
    Apply({batch});
    v1::UpdateLinkRequest request;
    request.mutable_created()->set_id(7);
    request.mutable_created()->set_name("old");
    request.mutable_created()->add_bootstrap("kafka:9092");
    EXPECT_EQ(Update(request), v1::NONE);
    EXPECT_EQ(Follow("t"), v1::NONE);
    id_.topic = image_.FindTopic("t")->id;
  }

  // Also checks that a snapshot has the whole state.
  void Apply(const Batches& batches) {
    for (const auto& batch : batches)
      ASSERT_EQ(image_.Apply({image_.position().index + 1, Term(1)}, batch), absl::OkStatus());
    EXPECT_TRUE(MetadataImage::FromProto(image_.contents().ToSnapshot().image(), image_.position())
                    ->links() == image_.links());
  }
  v1::ErrorCode Update(v1::UpdateLinkRequest request) {
    request.set_link_id(7);
    const auto change = UpdateLink(image_, {}, request, {});
    if (!change.ok()) return ErrorCodeOf(change.status());
    Apply(change->batches);
    return change->response.results().empty() ? v1::NONE : change->response.results(0).code();
  }
  v1::ErrorCode Follow(const std::string& topic) {
    v1::UpdateLinkRequest request;
    request.add_topics()->set_name(topic);
    request.mutable_topics(0)->set_partitions(1);
    return Update(request);
  }
  v1::ErrorCode SetState(v1::CopyState state, int32_t leader_epoch, bool rewinds = false) {
    v1::UpdateLinkRequest request;
    request.add_partitions()->set_leader_epoch(leader_epoch);
    auto& next = *request.mutable_partitions(0)->mutable_next() = image_.links().CopyOf(id_);
    next.set_topic_id(id_.topic.ToBytes());
    next.set_version(next.version() + 1);
    next.set_state(state);
    next.set_problem(IsStopped(state) ? "why" : "");
    if (rewinds) next.mutable_rewind()->Clear();
    return Update(request);
  }
  v1::ErrorCode Promote(int32_t leader_epoch) {
    v1::UpdateLinkRequest request;
    request.mutable_promotion()->add_topic_ids(id_.topic.ToBytes());
    v1::CopyReport& report = *request.mutable_promotion()->add_partitions();
    report.set_topic_id(id_.topic.ToBytes());
    report.set_leader_epoch(leader_epoch);
    return Update(request);
  }
  v1::ErrorCode CopyAcls(const std::string& topic, const std::vector<v1::Acl>& acls) {
    v1::UpdateLinkRequest request;
    request.add_resources()->set_type(v1::RESOURCE_TYPE_TOPIC);
    request.mutable_resources(0)->set_name(topic);
    request.mutable_resources(0)->mutable_acls()->Add(acls.begin(), acls.end());
    return Update(request);
  }

  MetadataImage image_;
  PartitionId id_;
};

TEST_F(LinkChangesTest, ALinkTakesNoTopicOverInARehearsal) {
  const TopicId own = metadata_testing::TopicNumber(1);
  Apply({metadata_testing::BatchOf().Tiered(own, 3).batch()});
  v1::UpdateLinkRequest request;
  request.set_link_id(8);
  v1::LinkRecord& link = *request.mutable_created();
  link.set_id(8);
  link.set_name("seed");
  link.add_bootstrap("kafka:9092");
  link.add_topics_to_take_over(own.ToBytes());
  const auto create = [&] { return ErrorCodeOf(UpdateLink(image_, {}, request, {}).status()); };
  EXPECT_EQ(create(), v1::NONE);
  v1::MetadataBatch batch;
  (*batch.add_records()->mutable_bucket() = image_.bucket().record()).set_is_rehearsal(true);
  Apply({batch});
  EXPECT_EQ(create(), v1::POLICY_VIOLATION);
  link.clear_topics_to_take_over();
  EXPECT_EQ(create(), v1::NONE);
}

TEST_F(LinkChangesTest, ATieredCopyOfACompactedTopicKeepsAllRecords) {
  const auto follow = [this](const std::string& policy) {
    v1::UpdateLinkRequest request;
    request.add_topics()->set_name("t");
    request.mutable_topics(0)->set_partitions(1);
    auto& configs = *request.mutable_topics(0)->mutable_configs();
    configs["cleanup.policy"] = policy;
    configs["retention.ms"] = "60000";
    return Update(request);
  };
  ASSERT_EQ(follow("delete"), v1::NONE);
  Apply({metadata_testing::BatchOf().Tiered(id_.topic, 100).batch()});
  EXPECT_EQ(follow("compact"), v1::INVALID_CONFIG);
  EXPECT_EQ(image_.FindTopic("t")->configs.at("retention.ms"), "-1");
  EXPECT_EQ(follow("delete"), v1::NONE);
  EXPECT_EQ(image_.FindTopic("t")->configs.at("retention.ms"), "60000");
}

TEST_F(LinkChangesTest, ATopicThatIsCopiedAgainStaysInTheBucket) {
  Apply({metadata_testing::BatchOf().Tiered(id_.topic, 100).batch()});
  v1::AlterConfigsRequest alter;
  alter.set_resource(v1::CONFIG_RESOURCE_TOPIC);
  alter.set_name("t");
  alter.set_allow_deletion(true);
  (*alter.mutable_set())["remote.storage.enable"] = "true";
  const auto altered = AlterConfigs(image_, {}, alter, {});
  ASSERT_EQ(altered.status(), absl::OkStatus());
  Apply(altered->batches);
  Apply({metadata_testing::BatchOf().DeleteTopic(id_.topic, "t").batch()});
  ASSERT_EQ(Follow("t"), v1::NONE);
  EXPECT_NE(image_.FindTopic("t")->id, id_.topic);
  EXPECT_TRUE(image_.FindTopic("t")->own_configs.contains("remote.storage.enable"));
}

TEST_F(LinkChangesTest, ATopicThatIsCopiedAgainKeepsItsReplicasAndItsOwnSettings) {
  Apply({metadata_testing::BatchOf()
             .Register(2)
             .Fenced(2, image_.position().index.value() + 1, false)
             .TopicConfig(id_.topic, "unclean.leader.election.enable", "true")
             .TopicConfig(id_.topic, "segment.bytes", "1000000")
             .batch()});
  Apply({metadata_testing::BatchOf().DeleteTopic(id_.topic, "t").batch()});
  ASSERT_EQ(Follow("t"), v1::NONE);
  const Topic& copy = *image_.FindTopic("t");
  EXPECT_EQ(copy.partitions.front().replicas.size(), 1u);
  EXPECT_TRUE(copy.own_configs.contains("unclean.leader.election.enable"));
  EXPECT_FALSE(copy.own_configs.contains("segment.bytes"));
}

TEST_F(LinkChangesTest, TakesNoTopicOverUnasked) {
  EXPECT_EQ(Follow("own"), v1::TOPIC_ALREADY_EXISTS);
  EXPECT_EQ(Follow("__consumer_offsets"), v1::POLICY_VIOLATION);
  EXPECT_THAT(image_.links().TopicsOf(7), ::testing::ElementsAre(id_.topic));
}

TEST_F(LinkChangesTest, OnlyAnOperatorAllowsARewind) {
  EXPECT_EQ(SetState(v1::COPY_STATE_COPYING, 0), v1::NONE);
  EXPECT_EQ(SetState(v1::COPY_STATE_COPYING, 0, /*rewinds=*/true), v1::INVALID_REQUEST);
  EXPECT_EQ(SetState(v1::COPY_STATE_DIVERGED, 0), v1::NONE);
  EXPECT_EQ(SetState(v1::COPY_STATE_COPYING, 0), v1::INVALID_UPDATE_VERSION);
  EXPECT_EQ(FindLinkProblems(image_, {}).at(0).cause(), "t-0: why");
  v1::RepairLinkRequest repair;
  repair.set_name("old");
  Apply(RepairLink(image_, repair, {})->batches);
  EXPECT_EQ(SetState(v1::COPY_STATE_ALIGNING, 0, /*rewinds=*/true), v1::NONE);
  EXPECT_EQ(image_.links().CopyOf(id_).rewind().leader_epoch(), 1);
  EXPECT_EQ(SetState(v1::COPY_STATE_COPYING, 0), v1::INVALID_UPDATE_VERSION);
  EXPECT_EQ(SetState(v1::COPY_STATE_COPYING, 1), v1::NONE);
}

class RewoundCopyTest : public LinkChangesTest {
 protected:
  RewoundCopyTest() {
    v1::MetadataBatch upgrade;
    auto& level = *upgrade.add_records()->mutable_feature_level();
    level.set_feature_level(kCutLevel);
    level.set_required_level(kCutLevel);
    Apply({upgrade});
    EXPECT_EQ(SetState(v1::COPY_STATE_COPYING, 0, /*rewinds=*/true), v1::NONE);
  }
  int32_t EpochOfRewind() const {
    return image_.links().LastRewoundCopyOf(id_).rewind().leader_epoch();
  }
};

TEST_F(RewoundCopyTest, ARewindOutlastsItsLink) {
  v1::DeleteLinkRequest deletion;
  deletion.set_name("old");
  deletion.set_allow_loss(true);
  Apply(DeleteLink(image_, deletion, {})->batches);
  EXPECT_EQ(image_.links().FindTopic(id_.topic), nullptr);
  EXPECT_EQ(EpochOfRewind(), 1);
}

TEST_F(RewoundCopyTest, ARewindStaysUntilItsTopicIsPurged) {
  Apply({metadata_testing::BatchOf().DeleteTopic(id_.topic, "t").batch()});
  EXPECT_EQ(EpochOfRewind(), 1);
  Apply({metadata_testing::BatchOf().RemoveTopic(id_.topic).batch()});
  EXPECT_EQ(EpochOfRewind(), 0);
}

TEST_F(LinkChangesTest, APromotionNeedsThePresentLeaderAndIsFinal) {
  EXPECT_EQ(Promote(0), v1::INVALID_UPDATE_VERSION);
  SetState(v1::COPY_STATE_COPYING, 0, /*rewinds=*/true);
  EXPECT_EQ(Promote(0), v1::INVALID_UPDATE_VERSION);
  const MetadataImage before = image_;
  EXPECT_EQ(Promote(1), v1::NONE);
  EXPECT_TRUE(DeltaBetween(before, image_).topic_configs.contains(id_.topic));
  EXPECT_EQ(CopyAcls("t", {}), v1::POLICY_VIOLATION);
  Apply({metadata_testing::BatchOf().RemoveTopic(id_.topic).batch()});
  EXPECT_EQ(Follow("t"), v1::POLICY_VIOLATION);
}

TEST_F(LinkChangesTest, ChangesOnlyItsOwnAclsOfItsOwnTopics) {
  const auto read = [](const char* user, const char* topic) {
    return metadata_testing::AclFor(user, v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, topic);
  };
  v1::MetadataBatch by_operator;
  *by_operator.add_records()->mutable_acl()->mutable_acl() = read("a", "t");
  Apply({by_operator});
  EXPECT_EQ(CopyAcls("own", {read("b", "own")}), v1::POLICY_VIOLATION);
  EXPECT_EQ(CopyAcls("t", {read("b", "*")}), v1::INVALID_REQUEST);
  EXPECT_EQ(CopyAcls("t", {read("a", "t"), read("b", "t")}), v1::NONE);
  EXPECT_EQ(image_.security().acls->size(), 2u);
  EXPECT_EQ(CopyAcls("t", {}), v1::NONE);
  EXPECT_TRUE(image_.security().acls->Contains(read("a", "t")));
  EXPECT_FALSE(image_.security().acls->Contains(read("b", "t")));
}

TEST_F(LinkChangesTest, AfterATakeOverRevokesAPermissionThatBothClustersHad) {
  const v1::Acl acl =
      metadata_testing::AclFor("*", v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, "t");
  v1::MetadataBatch batch;
  *batch.add_records()->mutable_acl()->mutable_acl() = acl;
  v1::LinkRecord& link = *batch.add_records()->mutable_link();
  link = *image_.links().Find(7);
  link.add_topics_to_take_over(id_.topic.ToBytes());
  Apply({batch});
  EXPECT_EQ(CopyAcls("t", {acl}), v1::NONE);
  EXPECT_TRUE(image_.security().acls->Contains(acl));
  EXPECT_EQ(CopyAcls("t", {}), v1::NONE);
  EXPECT_FALSE(image_.security().acls->Contains(acl));
}

TEST_F(LinkChangesTest, ClientsCannotChangeWhatFollowsTheSource) {
  v1::AlterConfigsRequest alter;
  alter.set_name("t");
  (*alter.mutable_set())["min.insync.replicas"] = "1";
  EXPECT_TRUE(CheckNotFollowed(image_, alter).ok());
  (*alter.mutable_set())["cleanup.policy"] = "compact";
  EXPECT_EQ(ErrorCodeOf(CheckNotFollowed(image_, alter)), v1::POLICY_VIOLATION);
  v1::DeleteLinkRequest deletion;
  deletion.set_name("old");
  EXPECT_EQ(CauseOf(DeleteLink(image_, deletion, {}).status()), v1::Error::LOSS_NOT_ALLOWED);
  deletion.set_allow_loss(true);
  Apply(DeleteLink(image_, deletion, {})->batches);
  EXPECT_TRUE(CheckNotFollowed(image_, alter).ok());
}

TEST_F(LinkChangesTest, ARecoveryOfTheQuorumPausesTheLink) {
  const auto recovered =
      RecoverMetadata(image_, QuorumId::FromRandom(1, 1), {LogIndex(100), Term(2)}, WallTime());
  EXPECT_TRUE(recovered->links.Find(7)->settings().is_paused());
}

TEST_F(LinkChangesTest, APermissionThatAnOperatorHasRemovedStaysRemoved) {
  const v1::Acl acl =
      metadata_testing::AclFor("m", v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, "t");
  v1::MetadataBatch upgrade;
  auto& level = *upgrade.add_records()->mutable_feature_level();
  level.set_feature_level(kCutLevel);
  level.set_required_level(kCutLevel);
  Apply({upgrade});
  ASSERT_EQ(CopyAcls("t", {acl}), v1::NONE);
  Batches removal(1);
  v1::AclRecord& record = *removal[0].add_records()->mutable_acl();
  *record.mutable_acl() = acl;
  record.set_removed(true);
  RememberRemovedPermissions(image_, removal);
  Apply(removal);
  EXPECT_EQ(CopyAcls("t", {acl}), v1::NONE);
  EXPECT_FALSE(image_.security().acls->Contains(acl));
  EXPECT_EQ(CopyAcls("t", {}), v1::NONE);
  EXPECT_EQ(CopyAcls("t", {acl}), v1::NONE);
  EXPECT_TRUE(image_.security().acls->Contains(acl)) << "the source has granted it anew";
}

}  // namespace
}  // namespace conclave::controller
