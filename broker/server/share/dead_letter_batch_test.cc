#include "broker/server/share/dead_letter_batch.h"

#include "common/data/record/dead_letter_headers.h"
#include "common/data/record/record_conversion.h"
#include "gmock/gmock.h"

namespace conclave::broker {
namespace {

TEST(DeadLetterBatchTest, ReplacesForgedHeadersAndStaysWithinTheLimit) {
  v1::Record small;
  small.set_value(std::string(300, 'v'));
  small.add_headers()->set_key(kDeadLetterTopicHeader);
  small.add_headers()->set_key("own");
  v1::Record large;
  large.set_value(std::string(1000, 'v'));
  DeadLetterBatch batch({"g", "t", PartitionIndex(2)}, 1100);
  EXPECT_TRUE(batch.Add({}, Offset(7), &small));
  EXPECT_TRUE(batch.Add({}, Offset(8), &large));
  EXPECT_FALSE(batch.Add({}, Offset(9), &small));
  const auto letters = batch.TakeRequest({}).partitions(0).records();
  ASSERT_EQ(letters.size(), 2);
  EXPECT_EQ(letters[0].headers(0).value(), "t");
  EXPECT_EQ(letters[0].headers(6).key(), "own");
  EXPECT_FALSE(letters[1].has_value());
  EXPECT_EQ(letters[1].headers(6).key(), kDeadLetterNotCopiedHeader);
  EXPECT_LE(BatchFromRecords(letters, {})->size(), 1100u);
}

}  // namespace
}  // namespace conclave::broker
