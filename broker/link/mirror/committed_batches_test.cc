#include "broker/link/mirror/committed_batches.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "absl/strings/str_cat.h"
#include "broker/link/source/source_metadata.h"
#include "broker/link/testing/source_batches.h"
#include "common/base/buffer/buffer.h"
#include "common/data/record/batch_header.h"
#include "gmock/gmock.h"

namespace conclave::link {
namespace {

FetchedRecords AnswerWith(const std::vector<ProducedBatch>& batches) {
  FetchedRecords fetched{{Offset(0), Offset(kMaxSourceOffset), Offset(kMaxSourceOffset)}, {}, {}};
  for (const ProducedBatch& batch : batches) fetched.batches.Append(batch.bytes);
  return fetched;
}

// Returns "first-last:records" for each batch that the link would append.
std::string Appended(const FetchedRecords& fetched, int64_t log_end,
                     const v1::LinkRewind& rewind = {}) {
  const auto range = CommittedBatches(fetched, std::max(Offset(log_end), fetched.bounds.start));
  const auto batches = range.ok()
                           ? BatchesToAppend(*range, Offset(log_end), fetched.bounds.start, rewind)
                           : range.status();
  if (!batches.ok()) return std::string(batches.status().message());
  std::string text;
  for (const ProducedBatch& batch : *batches) {
    const BatchHeader header = CheckBatch(batch.bytes).value();
    EXPECT_EQ(header.has_producer() || header.is_transactional(), header.is_control());
    absl::StrAppend(&text, header.base_offset.value(), "-", header.last_offset().value(), ":",
                    header.count, " ");
  }
  return text;
}

TEST(CommittedBatchesTest, KeepsOnlyTheResultsOfOverlappingTransactions) {
  FetchedRecords fetched = AnswerWith({BatchOfValues(5, "ab", 1), BatchOfValues(7, "c", 2),
                                       MarkerAt(8, 1), BatchOfValues(9, "d", 1), MarkerAt(10, 2),
                                       BatchOfValues(11, "e", 2), MarkerAt(12, 1)});
  fetched.aborted = {{2, 1}, {11, 2}};
  EXPECT_EQ(Appended(fetched, 5), "5-6:0 7-7:1 8-8:0 9-9:1 10-12:0 ");
  EXPECT_FALSE(CommittedBatches(fetched, Offset(5))->has_gaps);
  EXPECT_TRUE(CommittedBatches(fetched, Offset(4))->has_gaps);
}

TEST(CommittedBatchesTest, BeginsWithinABatchAtALargeOffset) {
  FetchedRecords fetched = AnswerWith({BatchOfValues(3'000'000'000, "abc")});
  fetched.bounds.start = Offset(3'000'000'002);
  EXPECT_EQ(Appended(fetched, 0),
            "0-2147483646:0 2147483647-2999999999:0 3000000000-3000000002:1 ");
}

TEST(CommittedBatchesTest, PutsRewoundMarkersIntoGaps) {
  v1::LinkRewind rewind;
  for (const int64_t offset : {1, 5, 30}) rewind.add_markers(MarkerAt(offset, 7).bytes.ToString());
  EXPECT_EQ(Appended(AnswerWith({BatchOfValues(8, "a")}), 3, rewind), "3-4:0 5-5:1 6-7:0 8-8:1 ");
}

TEST(CommittedBatchesTest, IgnoresAPartialBatchOfAnyLength) {
  const Buffer next = BatchOfValues(1, "b").bytes;
  for (size_t bytes = 0; bytes < next.size(); ++bytes) {
    FetchedRecords fetched = AnswerWith({BatchOfValues(0, "a")});
    fetched.batches.Append(next.Sub(0, bytes));
    EXPECT_EQ(Appended(fetched, 0), "0-0:1 ");
  }
}

TEST(CommittedBatchesTest, NamesWhatItCannotCopy) {
  const auto with_byte = [](size_t position, char value) {
    std::string bytes = BatchOfValues(4, "ab").bytes.ToString();
    bytes[position] = value;
    return Appended(AnswerWith({{Buffer(bytes), {}}}), 4);
  };
  EXPECT_THAT(with_byte(16, 1), ::testing::HasSubstr("offset 4 has the message format v1"));
  EXPECT_THAT(with_byte(8, 0x7f), ::testing::HasSubstr("at most 32 MiB"));
  EXPECT_THAT(with_byte(64, 'x'), ::testing::HasSubstr("CRC"));
  EXPECT_THAT(with_byte(7, 0), ::testing::HasSubstr("offset 0 instead of 4"));
  EXPECT_THAT(with_byte(7, 3), ::testing::HasSubstr("in the middle of a batch"));
}

}  // namespace
}  // namespace conclave::link
