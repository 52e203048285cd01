#include "tools/cluster/local_cluster.h"

#include <gtest/gtest.h>
#include <stdlib.h>

#include <filesystem>
#include <set>

#include "broker/log/checkpoints/boot_file.h"
#include "common/base/error/error.h"
#include "common/base/fs/posix_file_system.h"
#include "common/data/config/endpoint.h"
#include "common/testing/loopback_host.h"

namespace conclave::tools {
namespace {

// These clusters never run. tests/integration/local_cluster_test.py tests running ones.
class LocalClusterTest : public testing::Test {
 protected:
  LocalClusterTest() {
    std::string base = JoinPath(testing::TempDir(), "clusters.XXXXXX");
    base_ = mkdtemp(base.data());
    setenv("XDG_STATE_HOME", JoinPath(base_, "state").c_str(), 1);
  }

  std::string Path(const std::string& name) { return JoinPath(base_, name); }

  LocalCluster Create(const std::string& name) {
    auto cluster = LocalCluster::Create(fs_, Path(name), host_, 1, 2, random_);
    EXPECT_TRUE(cluster.ok()) << cluster.status();
    return *std::move(cluster);
  }

  PosixFileSystem fs_;
  Random random_{1};
  std::string base_;
  std::string host_ = NewLoopbackHost();
};

TEST_F(LocalClusterTest, OnlyClustersInUseReserveTheirPorts) {
  const auto first = Create("a").nodes().back().kafka;
  EXPECT_EQ(Create("b").nodes().back().kafka, first);
  const auto starting = LocalCluster::Lock(fs_, Path("a"));
  EXPECT_NE(Create("c").nodes().back().kafka, first);
}

TEST_F(LocalClusterTest, UsesTheChosenPortsOrFails) {
  const auto create = [&](FirstPorts first) {
    return LocalCluster::Create(fs_, Path("a"), host_, 1, 2, random_, Protection::kLoopback, 1, 0,
                                first);
  };
  EXPECT_EQ(ErrorCodeOf(create({.grpc = 17000, .kafka = 17001}).status()), v1::INVALID_REQUEST);
  EXPECT_EQ(create({.kafka = 17001})->KafkaBootstrap(), host_ + ":17001," + host_ + ":17002");
}

TEST_F(LocalClusterTest, DeleteRemovesOnlyTheFilesOfTheCluster) {
  auto secure = LocalCluster::Create(fs_, Path("a"), host_, 1, 1, random_, Protection::kSecure);
  LocalCluster inner = Create("a/other");
  EXPECT_EQ(secure->Delete(Duration::Seconds(1)), absl::OkStatus());
  EXPECT_TRUE(LocalCluster::Load(fs_, Path("a/other")).ok());
  EXPECT_EQ(inner.Delete(Duration::Seconds(1)), absl::OkStatus());
  EXPECT_TRUE(std::filesystem::is_empty(Path("a")));
}

TEST_F(LocalClusterTest, ConsolesKeepTheirPortsWhileTheyAreStopped) {
  for (const char* name : {"a", "b"}) Create(name);
  const auto in_use = LocalCluster::Lock(fs_, Path("a"));
  for (const char* name : {"a", "b", "a"}) {
    auto cluster = LocalCluster::Load(fs_, Path(name));
    EXPECT_EQ(ErrorCodeOf(cluster->StartConsole(fs_, "/bin/false", Duration::Seconds(60))),
              v1::NOT_READY);
  }
  EXPECT_EQ(LocalCluster::Load(fs_, Path("a"))->console().Url(), "http://" + host_ + ":7500");
  EXPECT_EQ(LocalCluster::Load(fs_, Path("b"))->console().Url(), "http://" + host_ + ":7520");
}

TEST_F(LocalClusterTest, ClustersOnDifferentHostsGetTheSamePorts) {
  const LocalCluster first = Create("a");
  host_ = NewLoopbackHost();
  const LocalCluster second = Create("b");
  for (size_t i = 0; i < first.nodes().size(); ++i) {
    EXPECT_EQ(second.nodes()[i].listener, (Endpoint{host_, first.nodes()[i].listener->port}));
    EXPECT_EQ(second.nodes()[i].http, (Endpoint{host_, first.nodes()[i].http->port}));
  }
}

TEST_F(LocalClusterTest, LoadReadsWhatCreateWrote) {
  const LocalCluster created = Create("a");
  const auto loaded = LocalCluster::Load(fs_, Path("a"));
  ASSERT_TRUE(loaded.ok()) << loaded.status();
  EXPECT_EQ(loaded->cluster_id(), created.cluster_id());
  EXPECT_EQ(loaded->Bootstrap(), created.Bootstrap());
  EXPECT_TRUE(loaded->copies().empty());
  EXPECT_FALSE(LocalCluster::Create(fs_, Path("a"), host_, 1, 2, random_).ok());
  EXPECT_TRUE(absl::IsNotFound(LocalCluster::Load(fs_, Path("b")).status()));
}

TEST_F(LocalClusterTest, NewBrokerIsLikeTheOthersAndJoinsTheSmallestRack) {
  auto cluster = LocalCluster::Create(fs_, Path("a"), host_, 1, 3, random_, Protection::kSecure,
                                      /*data_dirs=*/2, /*racks=*/2);
  ASSERT_TRUE(cluster.ok()) << cluster.status();
  ASSERT_TRUE(cluster->AddBroker(fs_, "", random_).ok());
  ASSERT_TRUE(cluster->AddBroker(fs_, "west", random_).ok());
  const auto loaded = LocalCluster::Load(fs_, Path("a"));
  ASSERT_TRUE(loaded.ok()) << loaded.status();
  std::vector<std::string> racks;
  std::set<uint16_t> ports;
  for (const LocalNode& node : loaded->nodes()) {
    racks.push_back(node.rack);
    EXPECT_TRUE(ports.insert(node.listener->port).second) << node.name;
  }
  EXPECT_EQ(racks, (std::vector<std::string>{"", "rack-1", "rack-2", "rack-1", "rack-2", "west"}));
  const LocalNode& added = loaded->nodes().back();
  EXPECT_EQ(added.name, "broker-5");
  EXPECT_EQ(added.kafka->host, host_);
  EXPECT_TRUE(added.has_tls);
  EXPECT_TRUE(*fs_.Exists(Path("a/broker-5/tls/tls.crt")));
  EXPECT_TRUE(*fs_.Exists(Path("a/broker-5/data-2/meta.properties")));
}

TEST_F(LocalClusterTest, NewBrokerOfAnInsecureClusterIsInsecure) {
  ASSERT_TRUE(
      LocalCluster::Create(fs_, Path("a"), host_, 1, 0, random_, Protection::kInsecure).ok());
  ASSERT_TRUE(LocalCluster::Load(fs_, Path("a"))->AddBroker(fs_, "", random_).ok());
  const LocalNode added = LocalCluster::Load(fs_, Path("a"))->nodes().back();
  EXPECT_EQ(added.name, "broker-1");
  EXPECT_TRUE(added.is_insecure);
  EXPECT_EQ(added.rack, "");
}

TEST_F(LocalClusterTest, DecommissionedBrokerIsLeftOutAndKeepsItsId) {
  Create("a");
  const std::string marker = JoinPath(Path("a/broker-2/data"), kDecommissionedFileName);
  ASSERT_TRUE(WriteFileAtomically(fs_, marker, "").ok());
  auto cluster = LocalCluster::Load(fs_, Path("a"));
  ASSERT_TRUE(cluster.ok()) << cluster.status();
  EXPECT_EQ(cluster->Find("broker-2"), nullptr);
  EXPECT_EQ(cluster->Bootstrap(), cluster->Find("broker-1")->endpoint());
  ASSERT_TRUE(cluster->AddBroker(fs_, "", random_).ok());
  EXPECT_EQ(cluster->nodes().back().name, "broker-3");
  // The owner may delete the folder to free its space.
  std::filesystem::remove_all(Path("a/broker-2"));
  cluster = LocalCluster::Load(fs_, Path("a"));
  EXPECT_EQ(cluster->Find("broker-2"), nullptr);
  EXPECT_EQ(cluster->decommissioned().size(), 1u);
}

TEST_F(LocalClusterTest, CopiesFindEachOther) {
  Create("a");
  const auto boot = [&](const std::string& name) { return Path(name + "/broker-1/data/boot"); };
  ASSERT_TRUE(WriteFileAtomically(fs_, boot("a"), "x").ok());
  std::filesystem::copy(Path("a"), Path("b"), std::filesystem::copy_options::recursive);
  const auto copy = LocalCluster::Load(fs_, Path("b"));
  ASSERT_TRUE(copy.ok()) << copy.status();
  EXPECT_EQ(copy->copies(), std::vector<std::string>{Path("a")});
  ASSERT_TRUE(copy->Register(fs_).ok());
  EXPECT_EQ(LocalCluster::Load(fs_, Path("a"))->copies(), std::vector<std::string>{Path("b")});
  // The logs of the copy may have been copied while brokers wrote to them.
  EXPECT_FALSE(*fs_.Exists(boot("b")));
  EXPECT_TRUE(*fs_.Exists(boot("a")));
  ASSERT_TRUE(WriteFileAtomically(fs_, boot("b"), "x").ok());
  ASSERT_TRUE(copy->Register(fs_).ok());
  EXPECT_TRUE(*fs_.Exists(boot("b"))) << "only the first start in a directory removes it";
}

}  // namespace
}  // namespace conclave::tools
