#include "client/group/uncommitted_records.h"

#include <gtest/gtest.h>

namespace conclave::client {
namespace {

const TopicPartition kPartition{"t", PartitionIndex(0)};

TEST(UncommittedRecordsTest, TheErrorStaysUntilAPollFollowsItsReport) {
  UncommittedRecords records;
  records.Add(kPartition, Offset(5), absl::AbortedError("lost"));
  records.ForgetReported();
  EXPECT_EQ(records.Report(), absl::AbortedError("lost"));
  EXPECT_FALSE(records.Report().ok());
  records.ForgetReported();
  EXPECT_TRUE(records.Report().ok());
}

TEST(UncommittedRecordsTest, ACommitThatCoversTheRecordsEndsTheError) {
  UncommittedRecords records;
  records.Add(kPartition, Offset(5), absl::AbortedError("lost"));
  records.Committed(kPartition, Offset(4));
  EXPECT_FALSE(records.Report().ok());
  records.Committed(kPartition, Offset(5));
  EXPECT_TRUE(records.Report().ok());
}

}  // namespace
}  // namespace conclave::client
