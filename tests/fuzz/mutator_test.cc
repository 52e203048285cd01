#include "tests/fuzz/mutator.h"

#include <gtest/gtest.h>

#include "conclave/internal/journal.pb.h"
#include "tests/fuzz/records.h"

namespace conclave::fuzz {
namespace {

using namespace std::string_view_literals;

TEST(MutatorTest, AnEmptyInputChangesNothing) {
  Mutator mutator("");
  std::string text = "offset 12";
  mutator.Edit(text);
  mutator.EditDecimal(text);
  EXPECT_EQ(text, "offset 12");
}

TEST(MutatorTest, AnEditedBatchHasACorrectChecksum) {
  std::string batch = SampleBatches()[0].bytes.ToString();
  // The input changes one field of the first batch: it sets the greatest timestamp to the limit.
  Mutator("\0\0\1\10\0\10"sv).EditBatches(batch);
  EXPECT_EQ(CheckBatch(Buffer(batch)).value().max_timestamp_ms, INT64_MAX);
}

TEST(MutatorTest, FillsAndEditsNestedFields) {
  v1::JournalGroup group;
  Mutator("").Fill(group);
  EXPECT_EQ(group.records(0).topic_id(), kSampleId);
  // The input chooses the first element of the third field, and clears its first field.
  Mutator("\2\0\0\0\0\7"sv).Edit(group);
  EXPECT_EQ(group.records(0).topic_id(), "");
}

}  // namespace
}  // namespace conclave::fuzz
