#include "tools/node/node_formatter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "common/base/fs/posix_file_system.h"
#include "common/data/identity/identity.h"
#include "tools/node/prepared_cluster.h"

namespace conclave::tools {
namespace {

// Tests the files of a prepared cluster from their creation to the formatted node.
class PreparedNodeTest : public ::testing::Test {
 protected:
  void SetUp() override {
    const auto id = Prepare(dir_, {"localhost"});
    ASSERT_TRUE(id.ok()) << id.status();
    cluster_ = *id;
  }

  absl::StatusOr<ClusterId> Prepare(const std::string& dir, const std::vector<std::string>& extra) {
    return WritePreparedCluster(dir, *ClusterPlan::Create({"c1", "c2"}, {"b1", "b2"}), extra,
                                random_);
  }

  // Returns the number of formatted directories, or the error.
  std::string Format(const std::string& name, bool replaces_lost_disk = false) {
    const auto node = NodeFiles::Load(dir_ + "/" + name, environment_);
    if (!node.ok()) return std::string(node.status().message());
    const auto formatted = NodeFormatter(
                               fs_, *node, [this] { return is_registered_; }, random_)
                               .Format(replaces_lost_disk);
    return formatted.ok() ? std::to_string(formatted->size())
                          : std::string(formatted.status().message());
  }

  const std::string dir_ =
      ::testing::TempDir() + "/" + ::testing::UnitTest::GetInstance()->current_test_info()->name();
  PosixFileSystem fs_;
  Random random_{1};
  ClusterId cluster_;
  std::vector<std::string> environment_;
  absl::StatusOr<bool> is_registered_ = false;
};

TEST_F(PreparedNodeTest, AControllerFoundsAQuorumOnlyOnce) {
  EXPECT_THAT(Format("controller-2", true), ::testing::HasSubstr("this controller is new"));
  EXPECT_EQ(Format("controller-2"), "1");
  const auto first = ReadIdentity(fs_, dir_ + "/controller-2/data");
  EXPECT_EQ(first->cluster_id, cluster_);
  EXPECT_EQ(first->node_id, 2);
  EXPECT_EQ(Format("controller-2/controller.toml"), "0");

  std::filesystem::remove_all(dir_ + "/controller-2/data");
  EXPECT_THAT(Format("controller-2"), ::testing::HasSubstr("it is not new"));
  EXPECT_EQ(Format("controller-2", true), "1");
  EXPECT_NE(ReadIdentity(fs_, dir_ + "/controller-2/data")->directory_id, first->directory_id);
}

TEST_F(PreparedNodeTest, ABrokerIsFormattedOnlyIfTheClusterDoesNotKnowIt) {
  is_registered_ = absl::UnavailableError("no answer");
  EXPECT_EQ(Format("broker-1"), "no answer");
  is_registered_ = true;
  EXPECT_THAT(Format("broker-1"), ::testing::HasSubstr("knows this broker already"));
  EXPECT_FALSE(std::filesystem::exists(dir_ + "/broker-1/data"));
  EXPECT_EQ(Format("broker-1", true), "1");
  EXPECT_EQ(Format("broker-1"), "0");
  is_registered_ = false;
  EXPECT_EQ(Format("broker-2"), "1");
}

TEST_F(PreparedNodeTest, OneEmptyDiskOfABrokerIsFormattedOnlyOnRequest) {
  std::ofstream(dir_ + "/broker-1/broker.toml")
      << "broker.id = 1\ncontrollers = 'c1:1'\ndata.dirs = ['a', 'b']\ntls.dir = 'broker-tls'\n";
  EXPECT_EQ(Format("broker-1"), "2");
  std::filesystem::remove_all(dir_ + "/broker-1/b");
  EXPECT_EQ(Format("broker-1"), "0");
  EXPECT_EQ(Format("broker-1", true), "1");
}

TEST_F(PreparedNodeTest, TheIdGivesTheRoleOfAFileWithAnotherName) {
  std::filesystem::rename(dir_ + "/broker-1/broker.toml", dir_ + "/broker-1/conclave.toml");
  std::filesystem::rename(dir_ + "/controller-1/controller.toml", dir_ + "/controller-1/my.conf");
  EXPECT_EQ(NodeFiles::Load(dir_ + "/broker-1", {}).value().role, NodeRole::kBroker);
  EXPECT_EQ(NodeFiles::Load(dir_ + "/controller-1/my.conf", {}).value().role,
            NodeRole::kController);

  std::ofstream(dir_ + "/typo") << "a.typo = 1\n[broker]\n\"id\" = 1\n";
  EXPECT_THAT(Format("typo"), ::testing::HasSubstr("a.typo"));
  std::ofstream(dir_ + "/no-id") << "# broker.id = 1\n";
  EXPECT_THAT(Format("no-id"), ::testing::HasSubstr("Set either broker.id"));
}

TEST_F(PreparedNodeTest, RefusesTheFilesOfAnotherNode) {
  EXPECT_THAT(Format("admin"), ::testing::HasSubstr("there is no controller.toml or broker.toml"));
  environment_ = {"CONCLAVE_SET_BROKER_ID=2"};
  EXPECT_THAT(Format("broker-1"), ::testing::HasSubstr("is the certificate of broker 1"));
  std::ofstream(dir_ + "/broker-1/controller.toml") << "";
  EXPECT_THAT(Format("broker-1"), ::testing::HasSubstr("has both"));
}

TEST_F(PreparedNodeTest, PreparingOverwritesNothingAndLeavesNothingAfterAnError) {
  EXPECT_THAT(std::string(Prepare(dir_, {}).status().message()),
              ::testing::HasSubstr("is not empty"));
  EXPECT_EQ(Format("controller-1"), "1");
  EXPECT_FALSE(Prepare(dir_ + "-2", {"not a host"}).ok());
  EXPECT_TRUE(std::filesystem::is_empty(dir_ + "-2"));
}

}  // namespace

}  // namespace conclave::tools
