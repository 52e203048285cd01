#include "common/network/bucket/directory_bucket.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <utility>

#include "common/base/executor/future.h"
#include "common/base/fs/posix_file_system.h"
#include "common/base/fs/sim_file_system.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/testing/bucket_contract.h"
#include "common/network/bucket/testing/bucket_world.h"

namespace conclave::bucket {
namespace {

class DirectoryBucketTest : public testing::Test {
 protected:
  absl::StatusOr<BucketResponse> Send(Bucket& bucket, BucketRequest request) {
    const Future<absl::StatusOr<BucketResponse>>::Promise result;
    bucket.Send(std::move(request), [result](absl::StatusOr<BucketResponse> response) {
      result.Set(std::move(response));
    });
    return world_.Wait(result.future());
  }

  absl::Status Put(Bucket& bucket, const std::string& key) {
    return Send(bucket, {.kind = BucketRequest::Kind::kPut, .key = key, .body = Buffer("contents")})
        .status();
  }

  DirectoryBucket Open(FileSystem& fs, const std::string& directory = "/bucket") {
    EXPECT_EQ(DirectoryBucket::Create(fs, directory), absl::OkStatus());
    return DirectoryBucket(fs, directory, {&world_.executor}, Random(world_.random.Next()));
  }

  BucketWorld world_;
};

TEST_F(DirectoryBucketTest, KeepsTheContractOnARealDiskAndLeavesNoDirectories) {
  PosixFileSystem fs;
  const std::string directory = testing::TempDir() + "directory-bucket";
  DirectoryBucket bucket = Open(fs, directory);
  ExpectBucketContract([&](BucketRequest request) { return Send(bucket, std::move(request)); }, 10);
  EXPECT_EQ(fs.Exists(directory + "/contract").value_or(true), false);
  EXPECT_EQ(fs.List(directory + "/.incoming")->size(), 0u);
}

TEST_F(DirectoryBucketTest, AnObjectIsWholeOrAbsentAfterAPowerLoss) {
  int acknowledged = 0;
  for (uint64_t run = 0; run < 200; ++run) {
    SimFileSystem fs;
    DirectoryBucket bucket = Open(fs);
    fs.StopAfter(run % 20);
    const bool is_acknowledged = Put(bucket, "a/b/c").ok();
    acknowledged += is_acknowledged ? 1 : 0;
    fs.Crash(world_.random);
    const auto read = Send(bucket, {.key = "a/b/c"});
    if (!is_acknowledged && FailureOf(read.status()) == Failure::kNotFound) continue;
    ASSERT_EQ(read.status(), absl::OkStatus());
    EXPECT_EQ(read->body.ToString(), "contents");
  }
  EXPECT_GT(acknowledged, 0);
  EXPECT_LT(acknowledged, 200);
}

TEST_F(DirectoryBucketTest, RefusesEverythingIfItIsNotMounted) {
  SimFileSystem fs;
  ASSERT_TRUE(fs.CreateDirectory("/bucket").ok());
  DirectoryBucket bucket(fs, "/bucket", {&world_.executor}, Random(1));
  using Kind = BucketRequest::Kind;
  for (const Kind kind : {Kind::kPut, Kind::kPutIfAbsent, Kind::kGet, Kind::kList, Kind::kDelete}) {
    const absl::Status status = Send(bucket, {.kind = kind, .key = "a"}).status();
    EXPECT_EQ(FailureOf(status), Failure::kRefused);
    EXPECT_THAT(std::string(status.message()), testing::HasSubstr("is mounted"));
  }
  EXPECT_EQ(fs.List("/bucket")->size(), 0u);
}

TEST_F(DirectoryBucketTest, LeavesNothingIfTheDiskIsFull) {
  SimFileSystem fs;
  DirectoryBucket bucket = Open(fs);
  fs.SetCapacity(3);
  EXPECT_THAT(std::string(Put(bucket, "a").message()), testing::HasSubstr("No space left"));
  EXPECT_EQ(fs.List("/bucket/.incoming")->size(), 0u);
  EXPECT_EQ(FailureOf(Send(bucket, {.key = "a"}).status()), Failure::kNotFound);
}

TEST_F(DirectoryBucketTest, AConditionalPutCanBeRepeatedAfterAFailedRename) {
  struct FailingOnce : SimFileSystem {
    absl::Status Rename(const std::string& from, const std::string& to) override {
      return std::exchange(has_failed, true) ? SimFileSystem::Rename(from, to)
                                             : absl::UnavailableError("no answer");
    }
    bool has_failed = false;
  } fs;
  DirectoryBucket bucket = Open(fs);
  const BucketRequest claim = {
      .kind = BucketRequest::Kind::kPutIfAbsent, .key = "a", .body = Buffer("mine")};
  EXPECT_EQ(FailureOf(Send(bucket, claim).status()), Failure::kUnavailable);
  EXPECT_EQ(Send(bucket, claim).status(), absl::OkStatus());
}

TEST_F(DirectoryBucketTest, RemovesTheTemporaryFilesOfKilledProcessesAfterADay) {
  SimFileSystem fs({.clock = &world_.clock});
  DirectoryBucket bucket = Open(fs);
  ASSERT_TRUE(WriteFileAtomically(fs, "/bucket/.incoming/1", "left").ok());
  for (const size_t files : {1, 0}) {
    world_.scheduler.RunFor(Duration::Seconds(13 * 3600));
    EXPECT_EQ(Put(bucket, "a"), absl::OkStatus());
    EXPECT_EQ(fs.List("/bucket/.incoming")->size(), files);
  }
}

}  // namespace
}  // namespace conclave::bucket
