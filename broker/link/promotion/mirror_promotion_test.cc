#include "broker/link/promotion/mirror_promotion.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>

#include "broker/link/testing/destination_fixture.h"
#include "broker/link/testing/memory_source.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/link_state.h"
#include "glog/logging.h"

namespace conclave::link {
namespace {

using testing::Contains;
using testing::HasSubstr;

class MirrorPromotionTest : public DestinationFixture {
 protected:
  template <class Response, class Request>
  Response Attempt(Future<absl::StatusOr<Response>> (MirrorPromotion::*method)(Request),
                   const Request& request) {
    absl::StatusOr<std::unique_ptr<SourceClient>> client = source_.NewClient();
    if (!has_login_) client = MakeError(v1::NOT_READY, "no login");
    MirrorPromotion promotion(link_, std::move(client), *this, source_.executor);
    auto response = (promotion.*method)(request);
    while (!response.is_ready()) CHECK(source_.scheduler.RunOne());
    return response.Take().value();
  }
  v1::PromoteLinkResponse Promote() { return Attempt(&MirrorPromotion::Promote, request_); }

  // Adds a topic to the source, and its complete copy to this cluster.
  void AddCopy(int number, const std::string& name, bool is_promoted = false) {
    using namespace metadata_testing;
    source_.topics.push_back(name);
    BatchOf batch;
    batch.Topic(TopicNumber(number), name).Whole(TopicNumber(number), 0, PartitionOn({1}));
    v1::LinkedTopicRecord& topic = *batch.Add().mutable_linked_topic();
    topic.set_topic_id(TopicNumber(number).ToBytes());
    topic.set_link_id(link_.id());
    if (is_promoted) {
      topic.set_is_promoted(true);
      topic.add_promoted_ends(3);
      link_.add_promoted_topics(name);
    }
    Replay(batch);
  }
  void SetDeadLetterTopicHere(const std::string& group, const std::string& topic) {
    metadata_testing::BatchOf batch;
    auto& record = *batch.Add().mutable_config();
    record.set_resource(v1::CONFIG_RESOURCE_GROUP);
    record.set_resource_name(group);
    record.set_key("errors.deadletterqueue.topic.name");
    record.set_value(topic);
    Replay(batch);
  }

  v1::LinkRecord link_ = MemorySource::Link();
  bool has_login_ = true;
  v1::PromoteLinkRequest request_;
};

TEST_F(MirrorPromotionTest, NamesATieredTopicIfTheBucketLacksObjects) {
  Replay(metadata_testing::BatchOf().Tiered(metadata_testing::TopicNumber(1), 3,
                                            /*is_incomplete=*/true));
  EXPECT_THAT(Promote().obstacles(), Contains(HasSubstr("topic t may lack old records")));
  request_.set_force(true);
  EXPECT_THAT(Promote().warnings(), Contains(HasSubstr("topic t may lack old records")));
  EXPECT_TRUE(promoted_);
}

TEST_F(MirrorPromotionTest, ARehearsalDoesNotOwnTheRecordsInItsBucket) {
  Replay(metadata_testing::BatchOf().Tiered(metadata_testing::TopicNumber(1), 3));
  metadata_testing::BatchOf batch;
  (*batch.Add().mutable_bucket() = image_.bucket().record()).set_is_rehearsal(true);
  Replay(batch);
  EXPECT_THAT(Promote().obstacles(), Contains(HasSubstr("only rehearses a restore")));
  EXPECT_FALSE(promoted_);
  request_.set_force(true);
  EXPECT_THAT(Promote().warnings(), Contains(HasSubstr("only rehearses a restore")));
}

TEST_F(MirrorPromotionTest, PromotesACompleteMirrorUnlessItOnlyValidates) {
  request_.set_validate_only(true);
  EXPECT_THAT(Promote().obstacles(), testing::IsEmpty());
  EXPECT_FALSE(promoted_);
  request_.set_validate_only(false);
  EXPECT_THAT(Promote().topics(), testing::ElementsAre("t"));
  EXPECT_EQ(promoted_.value().partitions(0).copied_end(), 3);
}

TEST_F(MirrorPromotionTest, WaitsForTheProducersAndThenForTheirLastRecords) {
  source_.executor.PostAfter(Duration::Seconds(1), [this] { source_.values += "d"; });
  EXPECT_THAT(Promote().obstacles(), Contains(HasSubstr("producers still write")));
  EXPECT_THAT(Promote().obstacles(), Contains(HasSubstr("the source at offset 4")));
  EXPECT_FALSE(promoted_);
}

TEST_F(MirrorPromotionTest, OnlyAForcedPromotionNeedsNoSource) {
  has_login_ = false;
  EXPECT_THAT(Promote().obstacles(), Contains("no login"));
  EXPECT_FALSE(promoted_);
  request_.set_force(true);
  EXPECT_FALSE(Promote().warnings().empty());
  EXPECT_TRUE(promoted_.value().is_forced());
}

TEST_F(MirrorPromotionTest, TopicsAndGroupsWaitForANewTopicOfTheSource) {
  source_.topics.push_back("u");
  EXPECT_THAT(Promote().obstacles(), Contains(HasSubstr("topic u is new")));
  v1::MoveLinkGroupsRequest move;
  move.add_groups("g");
  EXPECT_THAT(Attempt(&MirrorPromotion::MoveGroups, move).obstacles(),
              Contains(HasSubstr("topic u is new")));
}

TEST_F(MirrorPromotionTest, RemembersOnlyCommittedTransactionsAndOnlyWithoutForce) {
  source_.transactions = {
      {"good", "CompleteCommit"}, {"bad", "CompleteAbort"}, {"open", "Ongoing"}};
  Promote();
  EXPECT_THAT(promoted_.value().source_commits(), testing::ElementsAre(CommitDigest("good", 7, 1)));
  request_.set_force(true);
  Promote();
  EXPECT_THAT(promoted_.value().source_commits(), testing::IsEmpty());
}

TEST_F(MirrorPromotionTest, APauseOfAProducerIsNotEnough) {
  request_.set_quiet_ms(15'000);
  report_.set_quiet_ms(3'000);
  EXPECT_THAT(Promote().obstacles(), Contains(HasSubstr("may only be pausing")));
}

TEST_F(MirrorPromotionTest, APauseBetweenTheCommitsOfAConsumerIsNotEnough) {
  const auto waits = Contains(HasSubstr("group g: a consumer that assigns its own partitions"));
  v1::MoveLinkGroupsRequest move;
  move.add_groups("g");
  move.set_group_quiet_ms(15'000);
  request_.set_group_quiet_ms(15'000);
  source_.groups["g"] = 2;
  group_quiet_ms_ = 3'000;
  EXPECT_THAT(Promote().obstacles(), waits);
  EXPECT_THAT(Attempt(&MirrorPromotion::MoveGroups, move).obstacles(), waits);
  group_quiet_ms_ = MakeError(v1::NOT_READY, "no answer");
  EXPECT_THAT(Promote().obstacles(), waits);
  EXPECT_FALSE(promoted_);
  group_quiet_ms_ = 15'000;
  EXPECT_THAT(Attempt(&MirrorPromotion::MoveGroups, move).obstacles(), testing::IsEmpty());
  EXPECT_THAT(Promote().obstacles(), testing::IsEmpty());
}

TEST_F(MirrorPromotionTest, AConsumerAtTheEndDelaysItsGroupButNoPromotion) {
  source_.groups["g"] = 3;
  v1::MoveLinkGroupsRequest move;
  move.add_groups("g");
  move.set_group_quiet_ms(15'000);
  EXPECT_THAT(Attempt(&MirrorPromotion::MoveGroups, move).obstacles(),
              Contains(HasSubstr("may still run")));
  request_.set_group_quiet_ms(15'000);
  EXPECT_THAT(Promote().obstacles(), testing::IsEmpty());
}

TEST_F(MirrorPromotionTest, AnOffsetBeyondItsLeaderEpochWaitsForTheOperator) {
  source_.groups["g"] = 3;
  report_.set_agreed_source_epoch(source_.leader_epoch = 1);
  source_.end_of_first_epoch = 1;
  const auto names_both =
      Contains(HasSubstr("offset 3 in t-0 with a leader epoch that ends at offset 1"));
  EXPECT_THAT(Promote().obstacles(), names_both);
  v1::MoveLinkGroupsRequest move;
  move.add_groups("g");
  EXPECT_THAT(Attempt(&MirrorPromotion::MoveGroups, move).obstacles(), names_both);
  EXPECT_FALSE(promoted_);
}

TEST_F(MirrorPromotionTest, WaitsUntilTheBucketHasTheDeletionsOfTheSource) {
  Replay(metadata_testing::BatchOf().Tiered(metadata_testing::TopicNumber(1), 3));
  report_.set_source_start(source_.log_start = 2);
  report_.set_copied_start(0);
  EXPECT_THAT(Promote().obstacles(), Contains(HasSubstr("still has the records before offset 2")));
  EXPECT_FALSE(promoted_);
  report_.set_copied_start(2);
  EXPECT_THAT(Promote().obstacles(), testing::IsEmpty());
}

TEST_F(MirrorPromotionTest, AQueueAndItsDeadLettersMoveOnlyTogether) {
  AddCopy(2, "dead");
  AddCopy(3, "other");
  source_.queues["q"] = "dead";
  SetDeadLetterTopicHere("q", "dead");
  request_.add_topics("dead");
  EXPECT_THAT(Promote().obstacles(), Contains(testing::EndsWith("topics to the command: t")));
  request_.set_topics(0, "t");
  EXPECT_THAT(Promote().obstacles(), Contains(testing::EndsWith("topics to the command: dead")));
  request_.add_ignored_groups("q");
  EXPECT_THAT(Promote().obstacles(), Contains(HasSubstr("move only together")));
  v1::MoveLinkGroupsRequest move;
  move.add_groups("q");
  EXPECT_THAT(Attempt(&MirrorPromotion::MoveGroups, move).obstacles(),
              Contains(HasSubstr("cannot write its dead letters here")));
  EXPECT_FALSE(promoted_);
  request_.clear_ignored_groups();
  request_.set_topics(0, "other");
  EXPECT_THAT(Promote().obstacles(), testing::IsEmpty());
  request_.set_topics(0, "t");
  request_.add_topics("dead");
  EXPECT_THAT(Promote().obstacles(), testing::IsEmpty());
}

TEST_F(MirrorPromotionTest, ARefusedAttemptLeavesTheOffsetsAtTheCut) {
  source_.groups["g"] = 3;
  offsets_["g"] = 1;
  source_.topics.push_back("u");
  EXPECT_THAT(Promote().obstacles(), Contains(HasSubstr("topic u is new")));
  EXPECT_EQ(offsets_.at("g"), 1);
  v1::MoveLinkGroupsRequest move;
  move.add_groups("g");
  EXPECT_THAT(Attempt(&MirrorPromotion::MoveGroups, move).obstacles(),
              Contains(HasSubstr("topic u is new")));
  EXPECT_EQ(offsets_.at("g"), 1);
  source_.topics.pop_back();
  EXPECT_THAT(Attempt(&MirrorPromotion::MoveGroups, move).obstacles(), testing::IsEmpty());
  EXPECT_EQ(offsets_.at("g"), 3);
}

TEST_F(MirrorPromotionTest, GroupsMoveOnlyAfterTheirResultsAreCopied) {
  const auto waits = testing::ElementsAre(HasSubstr("the copy of results-0 is behind"));
  AddCopy(2, "results");
  lagging_topic_ = metadata_testing::TopicNumber(2);
  request_.add_topics("t");
  request_.set_validate_only(true);
  EXPECT_THAT(Promote().obstacles(), testing::IsEmpty()) << "no group moves with the topic";
  request_.set_validate_only(false);
  source_.groups["g"] = 3;
  offsets_["g"] = 1;
  v1::MoveLinkGroupsRequest move;
  move.add_groups("g");
  EXPECT_THAT(Attempt(&MirrorPromotion::MoveGroups, move).obstacles(), waits);
  EXPECT_THAT(Promote().obstacles(), waits);
  EXPECT_EQ(offsets_.at("g"), 1);
  EXPECT_FALSE(promoted_);

  link_.mutable_settings()->mutable_cut()->add_excluded("results");
  const v1::PromoteLinkResponse response = Promote();
  EXPECT_THAT(response.obstacles(), testing::IsEmpty());
  EXPECT_THAT(response.warnings(), Contains(HasSubstr("still writes its results to the source")));
  EXPECT_EQ(offsets_.at("g"), 3);
}

TEST_F(MirrorPromotionTest, NeitherAMovedGroupNorADeletedTopicMakesAPromotionWait) {
  AddCopy(2, "results");
  lagging_topic_ = metadata_testing::TopicNumber(2);
  request_.add_topics("t");
  source_.groups["g"] = offsets_["g"] = 3;
  has_moved_ = true;
  EXPECT_THAT(Promote().obstacles(), testing::IsEmpty());
  has_moved_ = false;
  source_.topics.pop_back();
  EXPECT_THAT(Promote().obstacles(), testing::IsEmpty());
}

TEST_F(MirrorPromotionTest, OnlyAPromotionThatTakesPlaceStoresTheFinalOffsets) {
  source_.groups["g"] = 3;
  offsets_["g"] = 1;
  request_.set_validate_only(true);
  EXPECT_THAT(Promote().obstacles(), testing::IsEmpty());
  EXPECT_EQ(offsets_.at("g"), 1);
  request_.set_validate_only(false);
  EXPECT_THAT(Promote().obstacles(), testing::IsEmpty());
  EXPECT_EQ(offsets_.at("g"), 3);
}

TEST_F(MirrorPromotionTest, ADamagedBucketLeavesTheOffsetsAtTheCut) {
  Replay(metadata_testing::BatchOf().Tiered(metadata_testing::TopicNumber(1), 3,
                                            /*is_incomplete=*/true));
  source_.groups["g"] = 3;
  offsets_["g"] = 1;
  EXPECT_THAT(Promote().obstacles(), Contains(HasSubstr("topic t may lack old records")));
  EXPECT_EQ(offsets_.at("g"), 1);
}

TEST_F(MirrorPromotionTest, NeitherATrialNorIgnoringLetsAQueueDiscardJobs) {
  const auto discards = Contains(HasSubstr("would discard failed jobs"));
  source_.queues["q"] = "dead";
  EXPECT_THAT(Promote().obstacles(), discards);
  has_moved_ = true;
  EXPECT_THAT(Promote().obstacles(), discards);
  // These texts also go to the status of the link, and to the health of the cluster.
  EXPECT_THAT(Promote().warnings(), discards);
  request_.add_ignored_groups("q");
  EXPECT_THAT(Promote().obstacles(), discards);
  EXPECT_FALSE(promoted_);
  SetDeadLetterTopicHere("q", "own");
  EXPECT_THAT(Promote().warnings(), Contains(HasSubstr("no link copies topic dead")));
  EXPECT_TRUE(promoted_);
}

TEST_F(MirrorPromotionTest, AQueueWithUnreadableSettingsBlocksUnlessItIsIgnored) {
  const auto is_unknown = Contains(HasSubstr("unknown whether share group q would keep"));
  source_.queues["q"] = std::nullopt;
  EXPECT_THAT(Promote().obstacles(), is_unknown);
  EXPECT_FALSE(promoted_);
  request_.add_ignored_groups("q");
  EXPECT_THAT(Promote().warnings(), is_unknown);
  EXPECT_TRUE(promoted_);
}

TEST_F(MirrorPromotionTest, NamesAnEarlierPromotedTopicThatMayLackResults) {
  const auto names_it = Contains(HasSubstr("topic results was promoted earlier"));
  AddCopy(2, "results", /*is_promoted=*/true);
  EXPECT_THAT(Promote().warnings(), testing::Not(names_it));
  source_.values += "d";
  report_.set_copied_end(4);
  EXPECT_THAT(Promote().warnings(), names_it);
  request_.set_force(true);
  EXPECT_THAT(Promote().warnings(), Contains(HasSubstr("groups skip that work: results")));
}

TEST_F(MirrorPromotionTest, NamesAGroupThatHasLostItsOffsetsWithADeletedTopic) {
  using namespace metadata_testing;
  const TopicId old = TopicNumber(9);
  Replay(BatchOf().Topic(old, "u").Whole(old, 0, PartitionOn({1})));
  Replay(BatchOf().DeleteTopic(old, "u"));
  AddCopy(2, "u");
  link_.add_topics_to_take_over(old.ToBytes());
  local_groups_["audit"].partitions = {{old, PartitionIndex(0)}};
  local_groups_["copied"].partitions = {{old, PartitionIndex(0)},
                                        {TopicNumber(2), PartitionIndex(0)}};
  for (const bool is_forced : {false, true}) {
    request_.set_force(is_forced);
    const auto warnings = Promote().warnings();
    EXPECT_THAT(warnings, Contains(HasSubstr("group audit has lost its offsets in u,")));
    EXPECT_THAT(warnings, testing::Not(Contains(HasSubstr("group copied has lost"))));
  }
  Replay(BatchOf().RemoveTopic(old));
  EXPECT_THAT(Promote().warnings(), Contains(HasSubstr("was deleted and purged here")));
}

TEST_F(MirrorPromotionTest, AForcedPromotionNamesAQueueThatWouldDiscardJobs) {
  const auto discards = Contains(HasSubstr("would discard failed jobs"));
  has_login_ = false;
  request_.set_force(true);
  local_groups_["q"].partitions = {{metadata_testing::TopicNumber(1), PartitionIndex(0)}};
  EXPECT_THAT(Promote().warnings(), testing::Not(discards));
  local_groups_["q"].is_share_group = true;
  EXPECT_THAT(Promote().warnings(), discards);
  SetDeadLetterTopicHere("q", "dead");
  EXPECT_THAT(Promote().warnings(), testing::Not(discards));
}

}  // namespace
}  // namespace conclave::link
