#include "common/data/metadata/topic_name.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave {
namespace {

TEST(TopicNameTest, R38AcceptsTheNamesThatKafkaAccepts) {
  for (const std::string& name :
       {std::string("a"), std::string("a.b"), std::string("a_b"), std::string("A-9"),
        std::string("..."), std::string("__consumer_offsets"), std::string(249, 'x')}) {
    EXPECT_TRUE(CheckTopicName(name).ok()) << name;
  }
}

TEST(TopicNameTest, R38RefusesOtherNames) {
  for (const std::string& name : {std::string(), std::string("."), std::string(".."),
                                  std::string(250, 'x'), std::string("a/b"), std::string("a\0b", 3),
                                  std::string("größe"), std::string("a b"), std::string("a\n")}) {
    EXPECT_EQ(ErrorCodeOf(CheckTopicName(name)), v1::INVALID_TOPIC) << name;
  }
  EXPECT_NE(CheckTopicName(std::string(5000, 'y')).message().find("5000 characters"),
            std::string::npos);
  EXPECT_LT(CheckTopicName(std::string(5000, 'y')).message().size(), 200u);
}

TEST(TopicNameTest, NamesThatDifferOnlyInDotAndUnderscoreCollide) {
  EXPECT_EQ(CanonicalTopicName("a.b_c"), CanonicalTopicName("a_b.c"));
  EXPECT_NE(CanonicalTopicName("a-b"), CanonicalTopicName("a_b"));
}

TEST(TopicNameTest, OnlyTheClustersOwnTopicsAreInternal) {
  EXPECT_TRUE(IsInternalTopicName("__consumer_offsets"));
  EXPECT_FALSE(IsInternalTopicName("__debezium-heartbeat"));
  EXPECT_FALSE(IsInternalTopicName(""));
}

TEST(TopicNameTest, ReservesTheNamesOfInternalTopicsAndThoseThatCollideWithThem) {
  EXPECT_TRUE(IsReservedTopicName("__consumer.offsets"));
  EXPECT_TRUE(IsReservedTopicName("__transaction_state"));
  EXPECT_TRUE(IsReservedTopicName("._share_group_state"));
  EXPECT_FALSE(IsReservedTopicName("__debezium-heartbeat"));
}

}  // namespace
}  // namespace conclave
