#include "common/network/bucket/s3/s3_answer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <tuple>
#include <vector>

#include "absl/status/status.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {
namespace {

using Kind = BucketRequest::Kind;

absl::Status ErrorFor(Kind kind, int status, const std::string& code) {
  const std::string body =
      code.empty() ? "" : "<Error><Code>" + code + "</Code><Message>Text.</Message></Error>";
  return ReadS3Answer({.kind = kind, .key = "a"}, "", {status, {}, body}).status();
}

absl::StatusOr<BucketResponse> ListFor(const std::string& contents, const std::string& page = "") {
  return ReadS3Answer({.kind = Kind::kList, .key = "a", .page = page}, "p/",
                      {200, {}, "<ListBucketResult>" + contents + "</ListBucketResult>"});
}

TEST(S3AnswerTest, ClassifiesErrorsAlsoWithoutABody) {
  const std::vector<std::tuple<int, std::string, Failure>> cases = {
      {503, "", Failure::kThrottled},
      {429, "", Failure::kThrottled},
      {400, "KMS.ThrottlingException", Failure::kThrottled},
      {500, "", Failure::kUnavailable},
      {501, "", Failure::kRefused},
      {409, "", Failure::kUnavailable},
      {400, "RequestTimeout", Failure::kUnavailable},
      {400, "BadDigest", Failure::kUnavailable},
      {400, "ExpiredToken", Failure::kUnavailable},
      {403, "", Failure::kDenied},
      {301, "", Failure::kRefused},
      {404, "NoSuchKey", Failure::kNotFound},
      {404, "NoSuchBucket", Failure::kRefused},
      {404, "", Failure::kRefused},
      {412, "", Failure::kAlreadyExists},
      {416, "", Failure::kDamaged}};
  for (const auto& [status, code, failure] : cases)
    EXPECT_EQ(FailureOf(ErrorFor(Kind::kGet, status, code)), failure) << status << " " << code;
  EXPECT_TRUE(ErrorFor(Kind::kDelete, 404, "NoSuchKey").ok());
  EXPECT_FALSE(ErrorFor(Kind::kDelete, 404, "NoSuchBucket").ok());
}

TEST(S3AnswerTest, NamesTheMissingPermission) {
  EXPECT_EQ(ErrorFor(Kind::kDelete, 403, "AccessDenied").message(),
            "the store has answered with the status 403 (AccessDenied: Text.). The credentials "
            "need s3:DeleteObject");
}

TEST(S3AnswerTest, DoesNotTakeAWebPageForASuccess) {
  EXPECT_EQ(FailureOf(ErrorFor(Kind::kPut, 200, "")), Failure::kRefused);
  EXPECT_EQ(FailureOf(ErrorFor(Kind::kList, 200, "")), Failure::kRefused);
}

TEST(S3AnswerTest, ChecksTheRange) {
  const BucketRequest request = {.key = "a", .range = ByteRange{1, 2}};
  EXPECT_EQ(
      ReadS3Answer(request, "", {206, {{"content-range", "bytes 1-2/9"}}, "12"})->body.ToString(),
      "12");
  EXPECT_EQ(
      FailureOf(ReadS3Answer(request, "", {206, {{"content-range", "bytes 1-1/2"}}, "1"}).status()),
      Failure::kDamaged);
  EXPECT_EQ(
      FailureOf(
          ReadS3Answer(request, "", {206, {{"content-range", "bytes 10-11/99"}}, "01"}).status()),
      Failure::kRefused);
  EXPECT_EQ(FailureOf(ReadS3Answer(request, "", {200, {}, "01"}).status()), Failure::kRefused);
}

TEST(S3AnswerTest, ReadsAPageAndLeavesOutForeignKeys) {
  const auto page = ListFor(
      "<IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken>"
      "<Contents><Key>p%2Fa%2F1</Key><Size>7</Size></Contents><Contents><Key>p/a/</Key><Size>0</"
      "Size></Contents>"
      "<Contents><Key>p/a/my%20file</Key><Size>0</Size></Contents>");
  ASSERT_EQ(page.status(), absl::OkStatus());
  EXPECT_EQ(page->objects, (std::vector<ObjectInfo>{{"a/1", 7}}));
  EXPECT_EQ(page->next_page, "t");
}

TEST(S3AnswerTest, RefusesPagesThatWouldNeverEndOrShowOtherFolders) {
  EXPECT_FALSE(ListFor("<IsTruncated>true</IsTruncated>").ok());
  EXPECT_FALSE(
      ListFor("<IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken>",
              "t")
          .ok());
  EXPECT_FALSE(
      ListFor("<IsTruncated>false</IsTruncated><Contents><Key>p/b/1</Key><Size>7</Size></Contents>")
          .ok());
  EXPECT_FALSE(
      ListFor("<IsTruncated>false</IsTruncated><Contents><Key>p/a/1</Key></Contents>").ok());
}

}  // namespace
}  // namespace conclave::bucket
