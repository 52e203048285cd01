#include "tools/cli/produce/failed_lines.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

using Strings = std::vector<std::string>;

absl::Status Why(const std::string& text) { return MakeError(v1::INVALID_RECORD, text); }

TEST(FailedLinesTest, GroupsLinesByCauseAndMergesNeighbours) {
  FailedLines failed;
  EXPECT_TRUE(failed.Describe().empty());
  // Answers of several partitions arrive out of order.
  for (const uint64_t line : {9, 4, 2, 5, 3, 7}) failed.Add(line, Why("b"));
  failed.Add(1, Why("a"));
  EXPECT_EQ(failed.count(), 7u);
  EXPECT_EQ(failed.first().message(), "b");
  EXPECT_EQ(failed.Describe(),
            Strings({"line 1: INVALID_RECORD: a", "lines 2 to 5, 7, 9: INVALID_RECORD: b"}));
}

TEST(FailedLinesTest, CausesThatDifferInNumbersAreOne) {
  FailedLines failed;
  failed.Add(1, Why("timestamp 17 is 3 ms ahead"));
  failed.Add(2, Why("timestamp 18 is 2 ms ahead"));
  EXPECT_EQ(failed.Describe(),
            Strings({"lines 1 to 2: INVALID_RECORD: timestamp 17 is 3 ms ahead"}));
}

TEST(FailedLinesTest, IsBoundedAndStillCountsEveryLine) {
  FailedLines failed;
  for (uint64_t line = 1; line <= 5000; line += 2) failed.Add(line, Why("odd"));
  EXPECT_EQ(
      failed.Describe(),
      Strings({"lines 1, 3, 5, 7, 9, 11, 13, 15, 17, 19 and 2490 more: INVALID_RECORD: odd"}));
  for (uint64_t line = 0; line < 100; ++line) {
    failed.Add(6000 + line, Why(std::string(line + 1, 'x')));
  }
  EXPECT_EQ(failed.Describe().size(), 21u);
  EXPECT_EQ(failed.Describe().back(), "81 more lines for other reasons");
  EXPECT_EQ(failed.count(), 2600u);
}

}  // namespace
}  // namespace conclave::tools
