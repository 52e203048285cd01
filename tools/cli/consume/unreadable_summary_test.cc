#include "tools/cli/consume/unreadable_summary.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

client::UnreadableRecords Records(int64_t from, int64_t to) {
  return {{"t", PartitionIndex(2)}, Offset(from), Offset(to)};
}

const absl::Status kWhy = MakeError(v1::INVALID_RECORD, "the batch is malformed");

TEST(UnreadableSummaryTest, IsOkWithoutUnreadableRecords) {
  EXPECT_TRUE(UnreadableSummary().ToStatus().ok());
}

TEST(UnreadableSummaryTest, CountsRecordsAndListsTheFirstRanges) {
  UnreadableSummary summary;
  summary.Add(Records(5, 8), kWhy);
  summary.Add(Records(9, 10), kWhy);
  EXPECT_EQ(ErrorCodeOf(summary.ToStatus()), v1::INVALID_RECORD);
  EXPECT_EQ(std::string(summary.ToStatus().message()),
            "4 records could not be read and are missing from the output: t-2 offsets 5 to 7, t-2 "
            "offset 9. The first error was: the batch is malformed");
  for (int i = 10; i < 30; ++i) summary.Add(Records(i, i + 1), kWhy);
  const std::string message(summary.ToStatus().message());
  EXPECT_NE(message.find("24 records could not be read"), std::string::npos) << message;
  EXPECT_NE(message.find("t-2 offset 17 and 12 more ranges."), std::string::npos) << message;
}

TEST(UnreadableSummaryTest, ExplainsHowAGroupSkipsTheRecords) {
  const absl::Status status = ExplainUnreadable(client::UnreadableError(Records(5, 8), kWhy), "g");
  EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_RECORD);
  EXPECT_NE(status.message().find("'conclave offsets set g t --partition 2 --to 8'"),
            std::string::npos)
      << status;
  EXPECT_EQ(ExplainUnreadable(kWhy, "g"), kWhy);
}

}  // namespace
}  // namespace conclave::tools
