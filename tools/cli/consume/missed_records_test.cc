#include "tools/cli/consume/missed_records.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

v1::ErrorCode CodeAfter(client::ConsumerEvent::Kind kind, v1::ErrorCode reason) {
  MissedRecords missed;
  missed.Add({kind, {"t", PartitionIndex(0)}, Offset(1), Offset(5), MakeError(reason, "why")});
  return ErrorCodeOf(missed.ToStatus());
}

TEST(MissedRecordsTest, CountsDeletedRecordsAndAReplacedTopic) {
  using Kind = client::ConsumerEvent::Kind;
  EXPECT_EQ(CodeAfter(Kind::kSkipped, v1::OFFSET_OUT_OF_RANGE), v1::OFFSET_OUT_OF_RANGE);
  EXPECT_EQ(CodeAfter(Kind::kReset, v1::UNKNOWN_TOPIC_ID), v1::UNKNOWN_TOPIC_ID);
  EXPECT_EQ(CodeAfter(Kind::kTrouble, v1::UNKNOWN_TOPIC_ID), v1::NONE);
}

}  // namespace
}  // namespace conclave::tools
