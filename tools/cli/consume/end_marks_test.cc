#include "tools/cli/consume/end_marks.h"

#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <vector>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

TEST(EndMarksTest, SeparatesAnswersAndFailures) {
  std::map<int32_t, client::OffsetLookup::Done> lookups;
  std::optional<EndMarks> marks(std::in_place);
  int ended = 0;
  marks->LookUp(
      {{"t", PartitionIndex(0)}, {"t", PartitionIndex(1)}, {"u", PartitionIndex(2)}}, std::nullopt,
      [&](const client::OffsetQuery& query, client::OffsetLookup::Done done) {
        EXPECT_EQ(query.spec, v1::OFFSET_SPEC_LATEST);
        lookups[query.partition.partition.value()] = std::move(done);
      },
      [&] { ++ended; });
  ASSERT_EQ(lookups.size(), 3u);
  client::OffsetAnswer answer;
  answer.log_start = Offset(3);
  answer.high_watermark = Offset(9);
  answer.log_end = Offset(11);
  lookups[0](answer);
  EXPECT_TRUE(marks->pending());
  lookups[1](MakeError(v1::LEADER_NOT_AVAILABLE, "no leader"));
  EXPECT_TRUE(marks->pending());
  ASSERT_EQ(marks->known().size(), 1u);
  EXPECT_EQ(marks->known().at({"t", PartitionIndex(0)}).log_start, Offset(3));
  EXPECT_EQ(marks->known().at({"t", PartitionIndex(0)}).end, Offset(9));
  ASSERT_EQ(marks->failed().size(), 1u);
  EXPECT_EQ(ErrorCodeOf(marks->failed().at({"t", PartitionIndex(1)})), v1::LEADER_NOT_AVAILABLE);
  // The command ends before the last answer arrives.
  marks.reset();
  EXPECT_EQ(ended, 0);
  lookups[2](answer);
  EXPECT_EQ(ended, 1);
}

TEST(EndMarksTest, EndsBeforeTheFirstRecordThatIsTooNew) {
  EndMarks marks;
  std::vector<Offset> offsets = {Offset(5), Offset(-1)};
  marks.LookUp(
      {{"t", PartitionIndex(0)}, {"t", PartitionIndex(1)}}, 1000,
      [&](const client::OffsetQuery& query, client::OffsetLookup::Done done) {
        client::OffsetAnswer answer;
        answer.offset = answer.high_watermark = Offset(9);
        if (query.spec == v1::OFFSET_SPEC_LATEST) return done(answer);
        EXPECT_EQ(query.spec, v1::OFFSET_SPEC_TIMESTAMP);
        EXPECT_EQ(query.timestamp_ms, 1000);
        answer.offset = offsets[static_cast<size_t>(query.partition.partition.value())];
        done(answer);
      },
      [] {});
  EXPECT_FALSE(marks.pending());
  EXPECT_EQ(marks.known().at({"t", PartitionIndex(0)}).end, Offset(5));
  EXPECT_EQ(marks.known().at({"t", PartitionIndex(0)}).high_watermark, Offset(9));
  // All records of this partition are older.
  EXPECT_EQ(marks.known().at({"t", PartitionIndex(1)}).end, Offset(9));
  EXPECT_EQ(marks.OpenTransactionNote(), "");
}

TEST(EndMarksTest, NotesAnOpenTransactionOnlyIfTheSearchHasStoppedThere) {
  for (const Offset found : {Offset(-1), Offset(2)}) {
    EndMarks marks;
    marks.LookUp(
        {{"t", PartitionIndex(0)}}, 1000,
        [&](const client::OffsetQuery& query, client::OffsetLookup::Done done) {
          const bool is_search = query.spec == v1::OFFSET_SPEC_TIMESTAMP;
          client::OffsetAnswer answer;
          answer.offset = is_search ? found : Offset(4);
          answer.high_watermark = Offset(is_search ? 4 : 9);
          done(answer);
        },
        [] {});
    EXPECT_EQ(marks.OpenTransactionNote().starts_with("t-0 has more records from offset 4"),
              found == Offset(-1));
  }
}

}  // namespace
}  // namespace conclave::tools
