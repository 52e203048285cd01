#include "broker/bucket/format/sealed_message.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>

#include "common/base/error/error.h"
#include "common/network/bucket/bucket_error.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {
namespace {

v1::TierRoot RootEndingAt(int64_t end) {
  v1::TierRoot root;
  root.set_end(end);
  return root;
}

TEST(SealedMessageTest, NoticesEveryChangedByteAndAnotherKey) {
  const std::string bytes = *Seal(RootEndingAt(7), "a", kTierLevel);
  v1::TierRoot root;
  EXPECT_EQ(Unseal(Buffer(bytes), "a", root), absl::OkStatus());
  EXPECT_EQ(root.end(), 7);
  EXPECT_EQ(bucket::FailureOf(Unseal(Buffer(bytes), "b", root)), bucket::Failure::kDamaged);
  for (size_t i = 0; i < bytes.size(); ++i) {
    std::string changed = bytes;
    changed[i] ^= 1;
    EXPECT_EQ(bucket::FailureOf(Unseal(Buffer(changed), "a", root)), bucket::Failure::kDamaged);
    EXPECT_EQ(bucket::FailureOf(Unseal(Buffer(bytes.substr(0, i)), "a", root)),
              bucket::Failure::kDamaged);
  }
}

TEST(SealedMessageTest, ObeysTheFeatureLevel) {
  EXPECT_EQ(ErrorCodeOf(Seal(RootEndingAt(7), "a", kTierLevel - 1).status()),
            v1::UNSUPPORTED_VERSION);
  // A root that is read as a page has an unknown field, like a message of a later version.
  v1::TierPage page;
  EXPECT_EQ(ErrorCodeOf(Unseal(Buffer(*Seal(RootEndingAt(7), "a", kTierLevel)), "a", page)),
            v1::UNSUPPORTED_VERSION);
}

}  // namespace
}  // namespace conclave::bucket
