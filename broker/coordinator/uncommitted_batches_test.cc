#include "broker/coordinator/uncommitted_batches.h"

#include <gtest/gtest.h>

#include <string>

namespace conclave::coordinator {
namespace {

struct Keys {
  void Apply(const Record& record) { text += record.key; }
  std::string text;
};

TEST(UncommittedBatchesTest, UndoKeepsTheEarlierBatches) {
  UncommittedBatches<Keys, int> batches;
  batches.Reset({"0"});
  int number = 0;
  for (const char* key : {"a", "b", "c"}) {
    batches.mutable_speculative().Apply({key, ""});
    batches.Add({{key, ""}});
    batches.Defer(++number, /*bytes=*/10);
  }
  batches.Appended(AppendTicket(1), Offset(7));
  EXPECT_EQ(batches.Undo(AppendTicket(2)), (std::vector{2, 3}));
  EXPECT_EQ(batches.speculative().text, "0a");
  EXPECT_EQ(batches.bytes(), 11u);
  EXPECT_FALSE(batches.TakeCommitted(Offset(6)));
  EXPECT_EQ(batches.committed().text, "0");
  EXPECT_EQ(batches.TakeCommitted(Offset(7))->then, std::vector{1});
  EXPECT_EQ(batches.committed().text, "0a");
  EXPECT_EQ(batches.Add({}), AppendTicket(4));
}

}  // namespace

}  // namespace conclave::coordinator
