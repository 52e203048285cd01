#include "tools/cli/consume/tail_search.h"

#include <gtest/gtest.h>

#include <vector>

namespace conclave::tools {
namespace {

// Returns the offsets that are printed from a log with the offsets 10 to 1000.
std::vector<int64_t> Tail(int64_t records, std::vector<int64_t> log) {
  TailSearch search(records, Offset(10), Offset(1000));
  while (!search.is_done()) {
    for (const int64_t offset : log) search.Add(Offset(offset));
    search.FinishRange();
  }
  EXPECT_GE(search.from(), Offset(10));
  std::erase_if(log, [&](int64_t offset) { return Offset(offset) < search.from(); });
  return log;
}

TEST(TailSearchTest, CountsRecordsAndNotOffsets) {
  const std::vector<int64_t> log = {10, 11, 500, 501, 998};
  for (int64_t records = 0; records <= 5; ++records) {
    EXPECT_EQ(Tail(records, log), std::vector(log.end() - records, log.end())) << records;
  }
  EXPECT_EQ(Tail(6, log), log);
  EXPECT_EQ(Tail(INT64_MAX, log), log);
  EXPECT_EQ(Tail(3, {}), std::vector<int64_t>());
}

}  // namespace
}  // namespace conclave::tools
