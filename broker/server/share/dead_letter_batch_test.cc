#include "broker/server/share/dead_letter_batch.h"

#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "common/data/record/dead_letter_headers.h"
#include "common/data/record/record_conversion.h"
#include "gmock/gmock.h"

namespace conclave::broker {
namespace {

DeadLetterBatch BatchFrom(const std::string& topic, const std::string& target) {
  return {{"g", topic, PartitionIndex(2), /*has_dead_letters=*/true}, target, 1100, {}};
}

TEST(DeadLetterBatchTest, CompressesOrRefusesALargeRecordButNeverDropsItsContents) {
  v1::Record noise;
  for (Random random(1); noise.value().size() < 1100;)
    noise.mutable_value()->push_back(static_cast<char>(random.Next()));
  v1::Record text;
  text.set_value(std::string(5000, 'v'));
  DeadLetterBatch batch = BatchFrom("t", "dead");
  EXPECT_EQ(ErrorCodeOf(batch.Add({}, Offset(7), &noise).status()), v1::MESSAGE_TOO_LARGE);
  EXPECT_TRUE(batch.Add({}, Offset(8), &text).value());
  EXPECT_FALSE(batch.Add({}, Offset(9), &text).value());
  EXPECT_EQ(batch.offsets(), std::vector{Offset(8)});
  EXPECT_FALSE(batch.TakeRequest({}).partitions(0).batch().empty());
}

TEST(DeadLetterBatchTest, RefusesARecordThatIsTooLargeWithTheCodecOfTheTopic) {
  v1::Record text;
  text.set_value(std::string(5000, 'v'));
  DeadLetterBatch batch({"g", "t", PartitionIndex(2)}, "dead", 1100, {}, Compression::kNone);
  EXPECT_EQ(ErrorCodeOf(batch.Add({}, Offset(8), &text).status()), v1::MESSAGE_TOO_LARGE);
  EXPECT_TRUE(batch.offsets().empty());
}

TEST(DeadLetterBatchTest, KeepsTheFirstOriginAndEndsACircle) {
  v1::Record record;
  record.add_headers()->set_key("own");
  for (int i = 0; i < 3; ++i) {
    DeadLetterBatch batch = i == 1 ? BatchFrom("b", "a") : BatchFrom("a", "b");
    ASSERT_TRUE(batch.Add({.offsets = {}, .error = "why"}, Offset(i), &record).value());
    record = batch.TakeRequest({}).partitions(0).records(0);
  }
  ASSERT_EQ(record.headers_size(), 9);
  EXPECT_EQ(record.headers(0).value(), "a");
  EXPECT_EQ(record.headers(6).value(), "why");
  EXPECT_EQ(record.headers(7).value(), "a:2:0 b:2:1");
  EXPECT_EQ(record.headers(8).key(), "own");
  EXPECT_FALSE(BatchFrom("b", "a").Add({}, Offset(3), &record).ok());
}

}  // namespace
}  // namespace conclave::broker
