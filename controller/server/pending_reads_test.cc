#include "controller/server/pending_reads.h"

#include <gtest/gtest.h>

#include <optional>

namespace conclave::controller {

namespace {

TEST(PendingReadsTest, AReadWaitsForTheConfirmationAndForItsEntry) {
  PendingReads reads;
  std::optional<absl::Status> result;
  const auto context = reads.Add([&](absl::Status status) { result = status; });
  reads.ReleaseUpTo(LogIndex(3));
  reads.Resolve(context, LogIndex(5), LogIndex(3));
  reads.ReleaseUpTo(LogIndex(4));
  EXPECT_FALSE(result);
  reads.ReleaseUpTo(LogIndex(5));
  EXPECT_EQ(result, absl::OkStatus());
}

TEST(PendingReadsTest, AnErrorEndsTheRead) {
  PendingReads reads;
  absl::Status result;
  const auto context = reads.Add([&](absl::Status status) { result = status; });
  reads.Resolve(context, absl::AbortedError("deposed"), LogIndex(3));
  reads.Resolve(context, LogIndex(3), LogIndex(3));
  EXPECT_FALSE(result.ok());
}

}  // namespace

}  // namespace conclave::controller
