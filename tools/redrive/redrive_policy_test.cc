#include "tools/redrive/redrive_policy.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "common/base/types/ids.h"

namespace conclave::tools {
namespace {

// The group "g" reads the topics "t" and "unnamed". The operator has named only the first.
class RedrivePolicyTest : public testing::Test {
 protected:
  RedrivePolicyTest() {
    for (const char* topic : {"t", "unnamed"}) progress_.add_partitions()->set_topic(topic);
    EXPECT_TRUE(policy_.SetProgress(progress_).ok());
  }
  v1::ErrorCode Select(const char* group, const char* topic, const char* key = "key") {
    v1::Record record;
    const std::map<std::string, std::string> headers = {
        {"topic", topic}, {"partition", "0"}, {"offset", "7"}, {"group", group}};
    for (const auto& [name, text] : headers) {
      v1::RecordHeader& header = *record.add_headers();
      header.set_key("__dlq.errors." + name);
      header.set_value(text);
    }
    if (has_copy_) record.set_value("copy");
    const DeadLetter letter(record);
    auto originals = policy_.OriginsOf({letter});
    for (auto& [origin, original] : originals) {
      original->emplace().set_value("job");
      (*original)->set_key(key);
      if (!read_error_.ok()) original = read_error_;
    }
    return ErrorCodeOf(policy_.Select({"dead", PartitionIndex(0)}, letter, originals, records_));
  }

  RedrivePolicy::Options options_{"g", "dead", {"t"}, "progress"};
  v1::DescribeShareOffsetsResponse progress_;
  RedrivePolicy policy_{options_};
  std::vector<client::ProducerRecord> records_;
  absl::Status read_error_;
  bool has_copy_ = false;
};

TEST_F(RedrivePolicyTest, SendsEachLetterOfTheGroupOnce) {
  for (const char* group : {"other", "g", "g"}) EXPECT_EQ(Select(group, "t"), v1::NONE);
  ASSERT_EQ(records_.size(), 1U);
  EXPECT_EQ(records_[0].value, "job");
  EXPECT_EQ(policy_.counts().duplicates, 1);
}

// If a topic is deleted and created again, its new jobs reuse the offsets of the old ones.
TEST_F(RedrivePolicyTest, JobsWithTheSameOffsetAndValueButOtherKeysAreNoDuplicates) {
  for (const char* key : {"a", "b"}) EXPECT_EQ(Select("g", "t", key), v1::NONE);
  EXPECT_EQ(records_.size(), 2U);
}

TEST_F(RedrivePolicyTest, NeverSendsToATopicThatTheOperatorHasNotNamed) {
  EXPECT_EQ(Select("g", "unnamed"), v1::INVALID_RECORD);
  options_.skips_invalid = true;
  EXPECT_EQ(Select("g", "unnamed"), v1::NONE);
  EXPECT_TRUE(records_.empty());
}

TEST_F(RedrivePolicyTest, RefusesATopicThatTheGroupDoesNotRead) {
  options_.destinations = {"typo"};
  EXPECT_EQ(ErrorCodeOf(policy_.SetProgress(progress_)), v1::INVALID_REQUEST);
}

TEST_F(RedrivePolicyTest, SkipsOnlyRecordsThatTheTopicRefusesForGood) {
  const absl::Status too_large = MakeError(v1::MESSAGE_TOO_LARGE, "too large");
  EXPECT_FALSE(policy_.OnSent("t", too_large).ok());
  options_.skips_invalid = true;
  EXPECT_TRUE(policy_.OnSent("t", too_large).ok());
  EXPECT_FALSE(policy_.OnSent("t", MakeError(v1::REQUEST_TIMED_OUT, "slow")).ok());
  EXPECT_TRUE(policy_.counts().sent.empty());
}

TEST_F(RedrivePolicyTest, OnlyATrustedCopyReplacesAnUnreadableOriginal) {
  read_error_ = MakeError(v1::REQUEST_TIMED_OUT, "the object is lost");
  EXPECT_FALSE(policy_.OnUnreadable(read_error_).ok());
  has_copy_ = true;
  EXPECT_EQ(Select("g", "t"), v1::INVALID_RECORD);
  options_.trusts_copies = true;
  EXPECT_TRUE(policy_.OnUnreadable(read_error_).ok());
  EXPECT_FALSE(policy_.OnUnreadable(MakeError(v1::POLICY_VIOLATION, "refused")).ok());
  EXPECT_EQ(Select("g", "t"), v1::NONE);
  has_copy_ = false;
  EXPECT_EQ(Select("g", "t"), v1::INVALID_RECORD);
  ASSERT_EQ(records_.size(), 1U);
  EXPECT_EQ(records_[0].value, "copy");
}

}  // namespace
}  // namespace conclave::tools
