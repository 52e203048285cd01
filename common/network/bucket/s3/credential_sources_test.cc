#include "common/network/bucket/s3/credential_sources.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/error/error.h"
#include "common/base/fs/sim_file_system.h"
#include "common/base/types/time.h"
#include "common/network/bucket/testing/bucket_world.h"
#include "common/network/bucket/testing/scripted_http.h"

namespace conclave::bucket {
namespace {

constexpr char kRoleJson[] =
    R"({"AccessKeyId": "id", "SecretAccessKey": "SECRET", "Token": "token", "Expiration": "1970-01-01T00:00:09Z"})";

class CredentialSourcesTest : public testing::Test {
 protected:
  absl::StatusOr<Credentials> Read(const std::string& file = "") {
    const auto variable = [this](const std::string& name) { return variables_[name]; };
    return world_.Wait(
        ChooseCredentialSource(file, {variable, fs_, http_, world_.executor}).read());
  }
  void Write(const std::string& path, const std::string& text) {
    ASSERT_TRUE(WriteFileAtomically(fs_, path, text).ok());
  }

  const Credentials temporary_ = {"id", "SECRET", "token", WallTime::FromUnixMillis(9'000)};
  BucketWorld world_;
  SimFileSystem fs_;
  ScriptedHttp http_;
  std::map<std::string, std::string> variables_;
};

TEST_F(CredentialSourcesTest, ReadsTheDefaultProfileOfAFile) {
  Write("/s3",
        "# A comment\r\n[other]\naws_session_token = other\n[default]\r\naws_access_key_id=id\r\n "
        "AWS_SECRET_ACCESS_KEY = a=b \n[last]\naws_access_key_id = last");
  EXPECT_EQ(*Read("/s3"), (Credentials{"id", "a=b"}));
}

TEST_F(CredentialSourcesTest, ABadFileIsAnErrorAlthoughVariablesAreSet) {
  variables_ = {{"AWS_ACCESS_KEY_ID", "id\n"}, {"AWS_SECRET_ACCESS_KEY", "SECRET"}};
  EXPECT_EQ(*Read(), (Credentials{"id", "SECRET"}));
  EXPECT_FALSE(Read("/s3").ok());
  for (const char* text : {"id:SECRET", "aws_access_key_id = SECRET",
                           "aws_access_key_id = a SECRET\naws_secret_access_key = b"}) {
    Write("/s3", text);
    const absl::Status status = Read("/s3").status();
    EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_CONFIG);
    EXPECT_EQ(status.message().find("SECRET"), std::string::npos);
  }
  EXPECT_TRUE(http_.calls.empty());
}

TEST_F(CredentialSourcesTest, ExchangesAWebIdentity) {
  variables_ = {{"AWS_WEB_IDENTITY_TOKEN_FILE", "/token"},
                {"AWS_REGION", "eu-west-1"},
                {"AWS_ROLE_ARN", "arn:role/a"}};
  Write("/token", "jwt\n");
  http_.answers = {
      {200,
       {},
       "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>"
       "<SessionToken>token</SessionToken><SecretAccessKey>SECRET</"
       "SecretAccessKey><Expiration>1970-01-01T00:00:09.000Z</Expiration>"
       "<AccessKeyId>id</AccessKeyId></Credentials></AssumeRoleWithWebIdentityResult></"
       "AssumeRoleWithWebIdentityResponse>"},
      {400,
       {},
       "<ErrorResponse><Error><Code>InvalidIdentityToken</Code><Message>jwt</Message></Error></"
       "ErrorResponse>"}};
  EXPECT_EQ(*Read(), temporary_);
  EXPECT_EQ(http_.calls[0].body.ToString(),
            "Action=AssumeRoleWithWebIdentity&RoleArn=arn%3Arole%2Fa&RoleSessionName=conclave&"
            "Version=2011-06-15&WebIdentityToken=jwt");
  EXPECT_EQ(
      Read().status().message(),
      "https://sts.eu-west-1.amazonaws.com/ has answered with the status 400 InvalidIdentityToken");
}

TEST_F(CredentialSourcesTest, AsksForTheRoleOfAContainer) {
  variables_ = {{"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://169.254.170.23/v1"},
                {"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", "/token"}};
  Write("/token", "pod\n");
  http_.answers = {{200, {}, kRoleJson}};
  EXPECT_EQ(*Read(), temporary_);
  EXPECT_EQ(http_.calls[0].headers.at("authorization"), "pod");
  for (const char* json :
       {"", "[]", "null", R"({"AccessKeyId": 1})", R"({"Expiration": "infinite-past"})"}) {
    http_.answers = {{200, {}, json}};
    EXPECT_FALSE(Read().ok()) << json;
  }
}

TEST_F(CredentialSourcesTest, AsksForTheRoleOfTheInstance) {
  http_.answers = {{200, {}, "session"}, {200, {}, "broker-role\n"}, {200, {}, kRoleJson}};
  EXPECT_EQ(*Read(), temporary_);
  EXPECT_EQ(http_.calls[0].method, "PUT");
  EXPECT_EQ(http_.calls[2].url,
            "http://169.254.169.254/latest/meta-data/iam/security-credentials/broker-role");
  EXPECT_EQ(http_.calls[2].headers.at("x-aws-ec2-metadata-token"), "session");
  EXPECT_EQ(Read().status().message(),
            "http://169.254.169.254/latest/api/token: Connection refused");
}

}  // namespace
}  // namespace conclave::bucket
