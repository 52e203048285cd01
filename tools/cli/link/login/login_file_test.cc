#include "tools/cli/link/login/login_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_replace.h"
#include "common/network/tls/testing/test_certificates.h"

namespace conclave::tools {
namespace {

class LoginFileTest : public testing::Test {
 protected:
  absl::StatusOr<v1::LinkLogin> Read(const std::string& text) {
    WriteTestFile(files_.Path("client.properties"), text);
    return ReadLoginFile(files_.Path("client.properties"));
  }

  TestCertificates files_;
};

TEST_F(LoginFileTest, ReadsTheSyntaxOfJava) {
  const auto login = Read(R"(# A comment does not continue. \
security.protocol : SASL_SSL
sasl.mechanism SCRAM-SHA-512
ssl.endpoint.identification.algorithm=
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \
    username = alice \
    password="a;b \\"c\\" \u00e4=";
)");
  ASSERT_TRUE(login.ok()) << login.status();
  EXPECT_TRUE(login->uses_tls() && login->skips_host_check());
  EXPECT_EQ(login->user(), "alice");
  EXPECT_EQ(login->password(), "a;b \"c\" ä=");
}

TEST_F(LoginFileTest, KeepsTheBackslashesOfLibrdkafka) {
  const auto login = Read(
      "security.protocol=sasl_plaintext\r\nsasl.password=a\\nb\\\r\nsasl.username=bob\r\n"
      "sasl.mechanisms=PLAIN");
  ASSERT_TRUE(login.ok()) << login.status();
  EXPECT_FALSE(login->uses_tls());
  EXPECT_EQ(login->password(), "a\\nb\\");
}

TEST_F(LoginFileTest, ReadsPemFromFilesAndFromSettings) {
  files_.User("alice");
  const std::string key = ReadTestFile(files_.Path("alice/tls.key"));
  const auto login = Read("security.protocol=SSL\nssl.ca.location=" + files_.Path("alice/ca.crt") +
                          "\nssl.certificate.location=" + files_.Path("alice/tls.crt") +
                          "\nssl.keystore.key=" + absl::StrReplaceAll(key, {{"\n", " \\\n"}}));
  ASSERT_TRUE(login.ok()) << login.status();
  EXPECT_FALSE(login->skips_host_check());
  EXPECT_EQ(login->private_key(), key);
  EXPECT_EQ(login->certificate(), ReadTestFile(files_.Path("alice/tls.crt")));
  EXPECT_EQ(login->authorities(), ReadTestFile(files_.Path("alice/ca.crt")));
}

TEST_F(LoginFileTest, RefusesMistakesWithoutQuotingSecrets) {
  for (const std::string text :
       {"TLS", "SASL_SSL\nsasl.mechanism=GSSAPI", "SASL_SSL\nsasl.password=hunter2",
        "SASL_SSL\nsasl.jaas.config=M required username=a password=\"hunter2;",
        "SSL\nssl.keystore.key=hunter2", "SSL\nssl.ca.location=/", "SSL\nssl.ca.location=/none"}) {
    const auto login = Read("sasl.mechanism=PLAIN\nsecurity.protocol=" + text);
    EXPECT_FALSE(login.ok()) << text;
    EXPECT_THAT(login.status().ToString(), testing::Not(testing::HasSubstr("hunter2")));
  }
}

}  // namespace
}  // namespace conclave::tools
