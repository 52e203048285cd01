#include "broker/partition/disk/write_failure_tracker.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::broker {

namespace {

constexpr auto kAppend = WriteFailureTracker::Operation::kAppend;
constexpr auto kSync = WriteFailureTracker::Operation::kSync;
const PartitionId kFirst{TopicId::FromRandom(1, 1), PartitionIndex(0)};
const PartitionId kSecond{TopicId::FromRandom(1, 1), PartitionIndex(1)};

TEST(WriteFailureTrackerTest, OnlyTheSameWriteEndsAFailure) {
  WriteFailureTracker failures;
  failures.Report(kFirst, "t-0", kAppend, MakeError(v1::STORAGE_ERROR, "EIO"), {});
  failures.Report(kFirst, "t-0", kSync, absl::OkStatus(), {});
  failures.Report(kSecond, "t-1", kAppend, absl::OkStatus(), {});
  failures.Expire(MonotonicTime() + WriteFailureTracker::kLeastMemory);
  EXPECT_EQ(failures.Check().message(), "EIO");
  failures.Report(kFirst, "t-0", kAppend, absl::OkStatus(), {});
  failures.Expire(MonotonicTime() + Duration::Seconds(1));
  EXPECT_FALSE(failures.Check().ok()) << "a small write may succeed between large ones that fail";
  failures.Expire(MonotonicTime() + WriteFailureTracker::kLeastMemory);
  EXPECT_TRUE(failures.Check().ok());
}

TEST(WriteFailureTrackerTest, ErrorsOfProducersDoNotCountAndOldFailuresExpire) {
  WriteFailureTracker failures;
  failures.Report(kFirst, "t-0", kAppend, MakeError(v1::OUT_OF_ORDER_SEQUENCE_NUMBER, "gap"), {});
  EXPECT_TRUE(failures.Check().ok());
  failures.Report(kFirst, "t-0", kAppend, MakeError(v1::OUT_OF_RESOURCES, "quota"), {});
  failures.Expire(MonotonicTime() + WriteFailureTracker::kMemory - Duration::Milliseconds(1));
  EXPECT_FALSE(failures.Check().ok());
  failures.Expire(MonotonicTime() + WriteFailureTracker::kMemory);
  EXPECT_TRUE(failures.Check().ok());
}

}  // namespace

}  // namespace conclave::broker
