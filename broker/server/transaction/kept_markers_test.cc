#include "broker/server/transaction/kept_markers.h"

#include <gtest/gtest.h>

#include "common/base/types/time.h"

namespace conclave::broker {
namespace {

TEST(KeptMarkersTest, DecideOnlyTransactionsFromBeforeTheRewind) {
  v1::LinkRewind rewind;
  rewind.set_offset(10);
  for (const int producer : {1, 2}) {
    const TransactionMarker marker{ProducerId(producer), ProducerEpoch(0), 0, producer == 1};
    rewind.add_markers(MarkerBatch(marker, LeaderEpoch(0), WallTime()).ToString());
  }
  EXPECT_TRUE(HasKeptCommit(rewind, ProducerId(1), Offset(9)));
  EXPECT_FALSE(HasKeptCommit(rewind, ProducerId(1), Offset(10)));
  EXPECT_FALSE(HasKeptCommit(rewind, ProducerId(2), Offset(9)));
  EXPECT_FALSE(HasKeptCommit(rewind, ProducerId(3), Offset(9)));
  rewind.add_committed_producers(3);
  EXPECT_TRUE(HasKeptCommit(rewind, ProducerId(3), Offset(9)));
  EXPECT_FALSE(HasKeptCommit(rewind, ProducerId(3), Offset(10)));
}

}  // namespace
}  // namespace conclave::broker
