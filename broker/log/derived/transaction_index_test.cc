#include "broker/log/derived/transaction_index.h"

#include <gtest/gtest.h>

#include <vector>

#include "common/data/record/transaction_marker.h"

namespace conclave::log {
namespace {

class TransactionIndexTest : public testing::Test {
 protected:
  static ProducerId Id(int producer) {
    return ProducerId(kFirstTransactionalProducerId + producer);
  }
  static BatchHeader BatchAt(int producer, int offset) {
    BatchHeader header;
    header.attributes = kTransactionalAttribute;
    header.producer_id = Id(producer);
    header.base_offset = Offset(offset);
    return header;
  }
  void Write(int producer) { index_.AddBatch(BatchAt(producer, end_++)); }
  void End(int producer, bool commit) {
    BatchHeader header = *ParseBatchHeader(
        MarkerBatch({Id(producer), ProducerEpoch(0), 1, commit}, LeaderEpoch(0), WallTime()), 0);
    header.base_offset = Offset(end_++);
    index_.AddBatch(header);
  }
  int64_t Stable(int high_watermark) {
    return index_.LastStableOffset(Offset(high_watermark)).value();
  }

  TransactionIndex index_;
  int end_ = 0;
};

TEST_F(TransactionIndexTest, ATransactionIsOpenUntilItsMarkerIsCommitted) {
  Write(1);
  Write(2);
  End(1, true);
  EXPECT_EQ(Stable(2), 0);
  EXPECT_EQ(Stable(3), 1);
  End(2, false);
  EXPECT_EQ(Stable(3), 1);
  EXPECT_EQ(Stable(4), 4);
  EXPECT_EQ(index_.RecentMarkers(Offset(4)), (std::vector{Offset(2), Offset(3)}));
}

TEST_F(TransactionIndexTest, AReadMeetsAnAbortedTransactionWhoseMarkerComesLater) {
  Write(1);
  Write(2);
  End(2, false);
  End(1, false);
  Write(1);
  End(1, true);
  Offset limit(1);
  EXPECT_TRUE(index_.AbortedIn(Offset(0), limit).Contains(BatchAt(1, 0)));
  limit = Offset(6);
  const AbortedTransactions all = index_.AbortedIn(Offset(0), limit);
  EXPECT_TRUE(all.Contains(BatchAt(2, 1)));
  EXPECT_FALSE(all.Contains(BatchAt(1, 4)));
}

TEST_F(TransactionIndexTest, AMarkerWithoutRecordsAbortsNothing) {
  End(1, false);
  Write(1);
  End(1, true);
  EXPECT_TRUE(index_.contents().aborted.empty());
}

TEST_F(TransactionIndexTest, ShortensAReadWithManyAbortedTransactions) {
  for (int i = 0; i < 5; ++i) {
    Write(1);
    End(1, false);
  }
  Offset limit(10);
  EXPECT_TRUE(index_.AbortedIn(Offset(0), limit, 2).Contains(BatchAt(1, 2)));
  EXPECT_EQ(limit, Offset(4));
}

// Compaction may have merged the batches at offsets 0 and 1, so a read cannot end between them.
TEST_F(TransactionIndexTest, ShortensAReadOnlyToAMarkerThatIsNotCompacted) {
  End(3, true);
  Write(2);
  for (int i = 0; i < 5; ++i) {
    Write(1);
    End(1, false);
  }
  End(2, true);
  Offset limit(13);
  EXPECT_TRUE(index_.AbortedIn(Offset(0), limit, 2).Contains(BatchAt(1, 4)));
  EXPECT_EQ(limit, Offset(6));
  limit = Offset(13);
  index_.AbortedIn(Offset(0), limit, 2, /*compacted_end=*/Offset(8));
  EXPECT_EQ(limit, Offset(10));
}

TEST_F(TransactionIndexTest, ATruncationThatRemovesAMarkerNeedsAReplay) {
  Write(1);
  End(1, true);
  Write(2);
  EXPECT_FALSE(index_.TruncateTo(Offset(2)));
  EXPECT_EQ(index_.FindOpen(Id(2)), nullptr);
  EXPECT_TRUE(index_.TruncateTo(Offset(1)));
}

}  // namespace

}  // namespace conclave::log
