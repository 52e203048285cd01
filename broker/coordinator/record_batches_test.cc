#include "broker/coordinator/record_batches.h"

#include <gtest/gtest.h>

#include <string>

namespace conclave::coordinator {
namespace {

TEST(RecordBatchesTest, KeepsTheOrderAndFillsTheLastBatch) {
  const auto split = [](size_t max_bytes) {
    std::string keys;
    for (const auto& batch : SplitIntoBatches({{"a", ""}, {"b", ""}, {"c", ""}}, max_bytes)) {
      for (const Record& record : batch) keys += record.key;
      keys += ";";
    }
    return keys;
  };
  EXPECT_EQ(split(99), "abc;");
  EXPECT_EQ(split(98), "a;bc;");
  EXPECT_EQ(split(1), "a;b;c;");
  EXPECT_TRUE(SplitIntoBatches({}).empty());
}

}  // namespace
}  // namespace conclave::coordinator
