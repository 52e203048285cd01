#include "broker/link/promotion/mirror_promotion.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>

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
    MirrorPromotion promotion(MemorySource::Link(), std::move(client), *this, source_.executor);
    auto response = (promotion.*method)(request);
    while (!response.is_ready()) CHECK(source_.scheduler.RunOne());
    return response.Take().value();
  }
  v1::PromoteLinkResponse Promote() { return Attempt(&MirrorPromotion::Promote, request_); }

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

}  // namespace
}  // namespace conclave::link
