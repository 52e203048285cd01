#include "common/network/bucket/s3/credential_cache.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/testing/bucket_world.h"

namespace conclave::bucket {
namespace {

class CredentialCacheTest : public testing::Test {
 protected:
  // Each read returns new credentials for an hour, after a second.
  Future<absl::StatusOr<Credentials>> Read() {
    const Future<absl::StatusOr<Credentials>>::Promise promise;
    world_.executor.PostAfter(Duration::Seconds(1), [this, promise] {
      ++reads_;
      if (is_down_) return promise.Set(MakeError(v1::NETWORK_EXCEPTION, "it is down"));
      promise.Set(
          Credentials{std::to_string(reads_), "secret", "token",
                      WallTime::FromUnixMillis(world_.clock.WallNow().unix_millis() + 3'600'000)});
    });
    return promise.future();
  }
  void RunMinutes(int minutes) { world_.scheduler.RunFor(Duration::Seconds(60) * minutes); }

  BucketWorld world_;
  int reads_ = 0;
  bool is_down_ = false;
  CredentialCache cache_{{"the test", [this] { return Read(); }}, world_.executor};
};

TEST_F(CredentialCacheTest, RenewsCredentialsAfterHalfOfTheirTime) {
  EXPECT_EQ(FailureOf(cache_.Current().status()), Failure::kUnavailable);
  RunMinutes(29);
  EXPECT_EQ(cache_.Current()->access_key_id, "1");
  RunMinutes(2);
  EXPECT_EQ(cache_.Current()->access_key_id, "2");
}

TEST_F(CredentialCacheTest, KeepsValidCredentialsAndRecoversFromALongFailure) {
  RunMinutes(1);
  is_down_ = true;
  RunMinutes(58);
  EXPECT_EQ(cache_.Current()->access_key_id, "1");
  EXPECT_FALSE(cache_.last_error().ok());
  RunMinutes(24 * 60);
  EXPECT_EQ(cache_.Current().status().message(),
            "cannot get credentials from the test: it is down");
  is_down_ = false;
  RunMinutes(1);
  EXPECT_TRUE(cache_.Current().ok());
  EXPECT_TRUE(cache_.last_error().ok());
}

TEST_F(CredentialCacheTest, ManyRefusalsCauseFewReads) {
  for (int i = 0; i < 600; ++i) {
    cache_.Refused();
    world_.scheduler.RunFor(Duration::Milliseconds(100));
  }
  EXPECT_EQ(reads_, 10);
}

}  // namespace
}  // namespace conclave::bucket
