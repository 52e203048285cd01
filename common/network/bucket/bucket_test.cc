#include "common/network/bucket/bucket.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/status/status.h"
#include "common/base/error/error.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {
namespace {

TEST(BucketTest, KeysCannotLeadOutOfTheBucket) {
  for (const char* key : {"a", "a/b.c/D_e-1", "-/_"}) EXPECT_TRUE(IsValidKey(key)) << key;
  for (const char* key :
       {"", "/a", "a/", "a//b", "..", "a/../b", "a/.b", "a b", "a?b", "a%2F", "a\\b", "ä"})
    EXPECT_FALSE(IsValidKey(key)) << key;
  EXPECT_FALSE(IsValidKey(std::string(513, 'a')));
}

TEST(BucketTest, NoFailureLooksLikeAnOffsetOutOfRange) {
  for (const Failure failure : {Failure::kNotFound, Failure::kDenied, Failure::kDamaged}) {
    const absl::Status error = BucketError(failure, "text");
    EXPECT_EQ(FailureOf(error), failure);
    EXPECT_EQ(ErrorCodeOf(error), v1::STORAGE_ERROR);
  }
  EXPECT_EQ(FailureOf(absl::OkStatus()), std::nullopt);
  EXPECT_EQ(FailureOf(absl::NotFoundError("a file")), std::nullopt);
}

}  // namespace
}  // namespace conclave::bucket
