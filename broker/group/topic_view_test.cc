#include "broker/group/topic_view.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::group {
namespace {

TEST(TopicViewTest, MatchesFollowCreationAndDeletion) {
  TopicView topics;
  topics.Set("a1", TopicInfo{TopicId::FromRandom(1, 1), 1});
  EXPECT_EQ(topics.Matching("a."), std::set<std::string>{"a1"});
  topics.Set("a2", TopicInfo{TopicId::FromRandom(1, 2), 1});
  topics.Set("a1", std::nullopt);
  EXPECT_EQ(topics.Matching("a."), std::set<std::string>{"a2"});
  EXPECT_TRUE(topics.Matching("a").empty());
  EXPECT_TRUE(topics.Matching("(").empty());
}

TEST(TopicViewTest, KeepsAPatternCompiledWhileItIsUsed) {
  TopicView topics;
  topics.Matching("a.");
  topics.Matching("b.");
  topics.Set("a1", TopicInfo{TopicId::FromRandom(1, 1), 1});
  EXPECT_EQ(topics.pattern_count(), 2u);
  topics.KeepPatterns({"a."});
  EXPECT_EQ(topics.Matching("a."), std::set<std::string>{"a1"});
  EXPECT_EQ(topics.pattern_count(), 1u);
}

}  // namespace

}  // namespace conclave::group
