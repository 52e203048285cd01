#include "common/network/bucket/s3/signature.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::bucket {
namespace {

// The four examples are those of "Authenticating Requests: Using the Authorization Header" in the
// API reference of Amazon S3.
std::string AuthorizationOf(S3Request request, const std::string& session_token = "") {
  request.headers["host"] = "examplebucket.s3.amazonaws.com";
  request.headers.emplace("x-amz-content-sha256",
                          "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
  SignRequest(request,
              {"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", session_token},
              "us-east-1", WallTime::FromUnixMillis(1'369'353'600'000));
  return request.headers.at("authorization");
}

TEST(SignatureTest, MatchesThePublishedExamples) {
  EXPECT_EQ(AuthorizationOf({"GET", "/test.txt", "", {{"range", "bytes=0-9"}}}),
            "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request,"
            "SignedHeaders=host;range;x-amz-content-sha256;x-amz-date,"
            "Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
  EXPECT_THAT(
      AuthorizationOf({"PUT",
                       UriEncode("/test$file.text", "/"),
                       "",
                       {{"date", "Fri, 24 May 2013 00:00:00 GMT"},
                        {"x-amz-storage-class", "REDUCED_REDUNDANCY"},
                        {"x-amz-content-sha256",
                         "44ce7dd67c959e0d3524ffac1771dfbba87d2b6b4b4e99e42034a8b803f8b072"}}}),
      testing::EndsWith("98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd"));
  EXPECT_THAT(
      AuthorizationOf({"GET", "/", EncodeQuery({{"lifecycle", ""}})}),
      testing::EndsWith("fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543"));
  EXPECT_THAT(
      AuthorizationOf({"GET", "/", EncodeQuery({{"prefix", "J"}, {"max-keys", "2"}})}),
      testing::EndsWith("34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"));
}

TEST(SignatureTest, CoversTheSessionToken) {
  EXPECT_THAT(AuthorizationOf({"GET", "/"}, "token"),
              testing::HasSubstr(";x-amz-date;x-amz-security-token,"));
}

TEST(SignatureTest, EscapesReservedCharactersAndBytes) {
  EXPECT_EQ(EncodeQuery({{"a", "b/c +=~\xff"}}), "a=b%2Fc%20%2B%3D~%FF");
}

// RFC 1321, appendix A.5, has the digest of "abc".
TEST(SignatureTest, ComputesTheMd5OfAllSlices) {
  Buffer body("a");
  body.Append(Slice::CopyOf("bc"));
  EXPECT_EQ(ContentMd5(body), "kAFQmDzST7DWlj99KOF/cg==");
}

}  // namespace
}  // namespace conclave::bucket
