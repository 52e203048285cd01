#include "common/node/tls/node_tls.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/network/tls/testing/test_certificates.h"
#include "common/network/tls/tls_material.h"

namespace conclave {
namespace {

TEST(NodeTlsTest, GivesEachListenerItsFilesAndRefusesAnotherIdentityLater) {
  const TestCertificates test;
  const TestCertificates outside;
  test.Broker("b", 1);
  outside.Broker("public", 9);
  SecurityConfig config;
  config.tls_dir = test.Path("b");
  config.listener_tls_dirs = {{"kafka", outside.Path("public")}};
  const auto tls =
      NodeTls::Create(config, {test.cluster_id(), NodeRole::kBroker, 1},
                      {{"grpc", {}, "127.0.0.1"}, {"http", {}}, {"kafka", {}, "127.0.0.1"}})
          .value();
  const auto own = tls->client_security().tls;
  EXPECT_EQ(tls->OptionsFor("http").tls, own);
  EXPECT_FALSE(tls->OptionsFor("http").accepts_plain_text);
  EXPECT_EQ(tls->OptionsFor("kafka").tls->paths().cert_file, outside.Path("public/tls.crt"));
  EXPECT_EQ(tls->OptionsFor("kafka").tls->paths().ca_file, test.Path("b/ca.crt"));

  const auto other = test.Broker("other", 2);
  WriteTestFile(own->paths().key_file, ReadTestFile(other->paths().key_file));
  WriteTestFile(own->paths().cert_file, ReadTestFile(other->paths().cert_file));
  own->Reload();
  v1::NodeSecurity security;
  tls->Describe(security);
  EXPECT_THAT(security.file_problems(), testing::ElementsAre(testing::HasSubstr("of broker 2")));
  ASSERT_EQ(security.certificates_size(), 3);
  for (const auto& each : security.certificates())
    EXPECT_GT(each.remaining_seconds(), 364 * 24 * 3600);
  MetricSamples samples;
  tls->AddMetrics(samples);
  EXPECT_THAT(samples.ToText(), testing::HasSubstr("conclave_tls_reload_failing 1"));
}

TEST(NodeTlsTest, HasNothingWithoutADirectory) {
  const auto tls = NodeTls::Create({}, {}, {{"grpc", {"localhost", 1}}}).value();
  EXPECT_EQ(tls->OptionsFor("grpc").tls, nullptr);
  EXPECT_EQ(tls->client_security().tls, nullptr);
}

}  // namespace

}  // namespace conclave
