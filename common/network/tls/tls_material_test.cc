#include "common/network/tls/tls_material.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/network/tls/testing/status_matchers.h"
#include "common/network/tls/testing/test_certificates.h"

namespace conclave {
namespace {

TEST(TlsMaterialTest, ExplainsWrongFiles) {
  const TestCertificates test;
  const TlsPaths a = test.User("a")->paths();
  const TlsPaths b = test.User("b")->paths();
  const auto load = [](const TlsPaths& paths) { return TlsFiles::Load(paths).status(); };
  EXPECT_TRUE(load({}).ok());
  EXPECT_THAT(load({a.ca_file, a.cert_file, b.key_file}), FailsWith("does not belong"));
  EXPECT_THAT(load({a.ca_file, a.cert_file}), FailsWith("needed together"));
  EXPECT_THAT(load({a.cert_file}), FailsWith("contains no authority"));
  EXPECT_THAT(load({test.Path("none")}), FailsWith("No such file"));
  ASSERT_TRUE(test.authority().Renew(test.Path("a"), {}, Duration::Seconds(-1)).ok());
  EXPECT_THAT(load(a), FailsWith("expired"));
}

}  // namespace

}  // namespace conclave
