#include "common/network/tls/private_key.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "common/network/tls/testing/status_matchers.h"

namespace conclave {
namespace {

TEST(PrivateKeyTest, ReadsWhatItWritesButNoPart) {
  const std::string pem = PrivateKey::Generate().ToPem();
  EXPECT_EQ(PrivateKey::Parse(pem, "k")->ToPem(), pem);
  EXPECT_THAT(PrivateKey::Parse(pem.substr(0, 100), "k").status(), FailsWith("k does not contain"));
  EXPECT_THAT(
      PrivateKey::Parse(
          "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n", "k")
          .status(),
      FailsWith("password"));
}

TEST(PrivateKeyDeathTest, OpenSslStillWorksWhileTheProcessExits) {
  // This style starts a new process, in which no other test has used OpenSSL.
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(
      {
        std::atexit([] { std::_Exit(PrivateKey::Generate().ToPem().empty() ? 1 : 0); });
        PrivateKey::Generate().ToPem();
        std::exit(2);
      },
      ::testing::ExitedWithCode(0), "");
}

}  // namespace

}  // namespace conclave
