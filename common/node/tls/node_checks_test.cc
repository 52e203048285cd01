#include "common/node/tls/node_checks.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/network/tls/testing/status_matchers.h"
#include "common/network/tls/testing/test_certificates.h"

namespace conclave {
namespace {

TEST(NodeChecksTest, AListenerBeyondLoopbackNeedsTlsOrConsent) {
  for (const char* host : {"localhost", "127.3.2.1", "::1"})
    EXPECT_TRUE(CheckListeners({}, {{"grpc", {host, 1}}}).ok()) << host;
  for (const char* host : {"0.0.0.0", "::", "192.0.2.1"}) {
    const std::vector<NodeListener> listeners = {{"grpc", {"localhost", 1}}, {"http", {host, 2}}};
    SecurityConfig config;
    EXPECT_THAT(CheckListeners(config, listeners), FailsWith("security.insecure=true")) << host;
    config.insecure = true;
    EXPECT_TRUE(CheckListeners(config, listeners).ok());
  }
}

TEST(NodeChecksTest, RefusesWrongNamesOfListeners) {
  SecurityConfig config;
  config.tls_dir = "/tls";
  const std::vector<NodeListener> listeners = {{"grpc", {"0.0.0.0", 1}}, {"http", {"0.0.0.0", 2}}};
  config.listener_tls_dirs = {{"http", "/a"}};
  EXPECT_TRUE(CheckListeners(config, listeners).ok());
  config.listener_tls_dirs = {{"grpc", "/a"}};
  EXPECT_THAT(CheckListeners(config, listeners), FailsWith("always shows"));
  config.listener_tls_dirs = {{"kafak", "/a"}};
  EXPECT_THAT(CheckListeners(config, listeners), FailsWith("use one of: http"));
}

TEST(NodeChecksTest, RefusesTheCertificateOfAnotherNodeHostOrAuthority) {
  const TestCertificates test;
  const auto files = test.Broker("b", 1);
  const auto check = [&](const NodeName& node) {
    return CheckNodeCertificate(*files->material(), files->paths(), node);
  };
  const NodeName own = {test.cluster_id(), NodeRole::kBroker, 1};
  EXPECT_TRUE(check(own).ok());
  EXPECT_THAT(check({own.cluster_id, own.role, 2}), FailsWith("this node is broker 2"));
  EXPECT_THAT(check({own.cluster_id, NodeRole::kController, 1}), FailsWith("is controller 1"));
  EXPECT_THAT(check({ClusterId::FromRandom(3, 4), own.role, 1}), FailsWith("but this node is"));
  EXPECT_THAT(CheckHosts(*files->material(), files->paths(), {{"kafka", {}, "b1"}}),
              FailsWith("not valid for b1"));
  WriteTestFile(files->paths().ca_file, ReadTestFile(TestCertificates().Path("ca/ca.crt")));
  files->Reload();
  EXPECT_THAT(check(own), FailsWith("do not vouch"));
}

}  // namespace

}  // namespace conclave
