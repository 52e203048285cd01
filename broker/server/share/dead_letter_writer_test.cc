#include "broker/server/share/dead_letter_writer.h"

#include "broker/server/share/share_testing.h"
#include "common/base/error/error.h"
#include "common/data/config/topic_config.h"
#include "gmock/gmock.h"

namespace conclave::broker {
namespace {

using DeadLetterWriterTest = ShareTest;

TEST_F(DeadLetterWriterTest, KeepsARecordUntilATopicThatAllowsItHasItsDeadLetter) {
  SetForGroup(kDeadLetterTopic, "dead");
  Append(0, 1);
  Member& member = Join("m", "added {} credit: 1");
  EXPECT_EQ(Acknowledge(member, 0, "REJECT"), v1::NONE);
  member.stream.reset();
  RunMilliseconds(10'000);
  produce_error_ = MakeError(v1::NOT_ENOUGH_REPLICAS, "too few");
  Replay(metadata_testing::BatchOf().TopicConfig(metadata_testing::TopicNumber(2),
                                                 kDeadLettersEnable, "true"));
  RunMilliseconds(2000);
  EXPECT_EQ(progress_[0].start_offset(), Offset(0));
  produce_error_ = absl::OkStatus();
  RunMilliseconds(2000);
  ASSERT_EQ(dead_letters_.size(), 1);
  EXPECT_EQ(dead_letters_[0].value(), member.received.deliveries(0).records(0).value());
  EXPECT_EQ(progress_[0].start_offset(), Offset(1));
  EXPECT_EQ(progress_[0].totals.dead_letters, 1);
}

TEST_F(DeadLetterWriterTest, ANewTopicNeedsAMemberThatMayWriteToIt) {
  Replay(metadata_testing::BatchOf().TopicConfig(metadata_testing::TopicNumber(2),
                                                 kDeadLettersEnable, "true"));
  SetForGroup(kDeadLetterTopic, "missing");
  Append(0, 1);
  Member& member = Join("m", "added {} credit: 1");
  EXPECT_EQ(Acknowledge(member, 0, "REJECT"), v1::NONE);
  member.stream.reset();
  RunMilliseconds(100);
  SetForGroup(kDeadLetterTopic, "dead");
  RunMilliseconds(5000);
  EXPECT_EQ(dead_letters_.size(), 0);
  Join("m", "added {}");
  RunMilliseconds(2000);
  EXPECT_EQ(dead_letters_.size(), 1);
}

}  // namespace
}  // namespace conclave::broker
