#include "common/data/record/transaction_marker.h"

#include <gtest/gtest.h>

#include <string>

#include "common/data/record/batch_check.h"
#include "common/data/record/batch_reader.h"

namespace conclave {
namespace {

TEST(TransactionMarkerTest, HasKafkasRecordAndCanBeReadFromItsHeader) {
  const TransactionMarker marker{ProducerId(kFirstTransactionalProducerId), ProducerEpoch(7),
                                 kTransactionNumbers - 1, true};
  const Buffer batch = MarkerBatch(marker, LeaderEpoch(258), WallTime::FromUnixMillis(5));
  const auto header = CheckBatch(batch);
  ASSERT_TRUE(header.ok()) << header.status();
  EXPECT_TRUE(header->is_transactional());
  EXPECT_EQ(MarkerOf(*header), marker);
  auto reader = BatchReader::Open(batch);
  RecordView record;
  ASSERT_TRUE(reader->Next(record).value());
  EXPECT_EQ(*record.key, std::string("\0\0\0\1", 4));
  EXPECT_EQ(*record.value, std::string("\0\0\0\0\1\2", 6));
}

TEST(TransactionMarkerTest, NumbersAreComparedAcrossTheirOverflow) {
  EXPECT_TRUE(IsAtOrBefore(5, 5));
  EXPECT_FALSE(IsAtOrBefore(6, 5));
  EXPECT_TRUE(IsAtOrBefore(kTransactionNumbers - 1, 0));
  EXPECT_FALSE(IsAtOrBefore(0, kTransactionNumbers - 1));
}

}  // namespace

}  // namespace conclave
