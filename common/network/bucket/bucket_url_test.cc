#include "common/network/bucket/bucket_url.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::bucket {
namespace {

TEST(BucketUrlTest, ParsesAllForms) {
  EXPECT_EQ(BucketUrl::Parse("file:///mnt/my backup/")->directory, "/mnt/my backup");
  EXPECT_EQ(
      BucketUrl::Parse("s3://logs/eu/One/?region=eu-west-1")->s3,
      (S3Address{"https://s3.eu-west-1.amazonaws.com", "eu-west-1", "logs", "eu/One/", true}));
  EXPECT_FALSE(BucketUrl::Parse("s3://my.logs?region=eu-west-1")->s3->has_own_host);
  EXPECT_EQ(BucketUrl::Parse("s3://logs?endpoint=HTTP://Minio:9000/")->s3,
            (S3Address{"http://minio:9000", "us-east-1", "logs", "", false}));
  EXPECT_EQ(BucketUrl::Parse("s3://logs/?region=auto&endpoint=https://[::1]:9000")->s3,
            (S3Address{"https://[::1]:9000", "auto", "logs", "", false}));
}

TEST(BucketUrlTest, RefusesMistakesWithoutRepeatingSecrets) {
  for (const char* url : {"",
                          "logs",
                          "gs://logs",
                          "file://",
                          "file:///",
                          "file://host/path",
                          "file:///a/../etc",
                          "file:///a//b",
                          "file:///a\nb",
                          "s3://",
                          "s3://logs",
                          "s3://Logs?region=a",
                          "s3://..?region=a",
                          "s3://logs/../other?region=a",
                          "s3://logs?region=",
                          "s3://logs?region=evil.com/",
                          "s3://logs?region=a&region=b",
                          "s3://logs?endpoint=minio:9000",
                          "s3://logs?endpoint=https://",
                          "s3://logs?endpoint=https://a/b",
                          "s3://logs?endpoint=https://a#b",
                          "s3://id:SECRET@logs?region=a",
                          "s3://logs?endpoint=https://id:SECRET@a",
                          "s3://logs?region=a&key=SECRET"}) {
    const absl::Status status = BucketUrl::Parse(url).status();
    EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_CONFIG) << url;
    EXPECT_EQ(status.message().find("SECRET"), std::string::npos) << url;
  }
}

TEST(BucketUrlTest, AllowsOnlyTheListedDirectoriesAndEndpoints) {
  const std::vector<std::string> allowed = {"", "/", "/mnt/backup/", "https://minio:9000/",
                                            "https://s3.eu-west-1.amazonaws.com"};
  for (const char* url : {"file:///mnt/backup", "file:///mnt/backup/one",
                          "s3://logs?endpoint=https://minio:9000", "s3://logs?region=eu-west-1"}) {
    EXPECT_EQ(BucketUrl::Parse(url)->CheckAllowed(allowed), absl::OkStatus()) << url;
    EXPECT_FALSE(BucketUrl::Parse(url)->CheckAllowed({}).ok()) << url;
  }
  for (const char* url :
       {"file:///mnt", "file:///mnt/backup2", "s3://logs?endpoint=http://minio:9000",
        "s3://logs?endpoint=https://minio:90001", "s3://logs?region=us-east-1"}) {
    EXPECT_EQ(ErrorCodeOf(BucketUrl::Parse(url)->CheckAllowed(allowed)), v1::POLICY_VIOLATION)
        << url;
  }
}

}  // namespace
}  // namespace conclave::bucket
