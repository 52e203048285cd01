#include "tools/cluster/local_node.h"

#include <gtest/gtest.h>
#include <stdlib.h>

#include "common/base/error/error.h"
#include "common/base/fs/posix_file_system.h"

namespace conclave::tools {
namespace {

class LocalNodeTest : public testing::Test {
 protected:
  LocalNodeTest() {
    std::string cluster = JoinPath(testing::TempDir(), "node.XXXXXX");
    cluster_ = mkdtemp(cluster.data());
    EXPECT_TRUE(CreateDirectories(fs_, JoinPath(cluster_, "broker-1")).ok());
  }

  LocalNode Read(const std::string& former_data_dir = "") {
    return ReadLocalNode(cluster_, {.id = 1, .former_data_dir = former_data_dir});
  }
  LocalNode ReadWith(const std::string& settings, const std::string& former_data_dir = "") {
    const std::string text = "broker.id = 1\ncontrollers = \"c:1\"\n" + settings + "\n";
    EXPECT_TRUE(WriteFileAtomically(fs_, Read().config_file, text).ok());
    return Read(former_data_dir);
  }

  PosixFileSystem fs_;
  std::string cluster_;
};

TEST_F(LocalNodeTest, ANewConfigurationNamesNoDirectoryAbove) {
  LocalNode node = Read();
  EXPECT_EQ(node.endpoint(), "");
  node.listener = Endpoint{"127.0.0.1", 7401};
  node.http = Endpoint{"127.0.0.1", 8401};
  ASSERT_TRUE(WriteNodeConfiguration(fs_, node, {"127.0.0.1:7301", "127.0.0.1:7302"}).ok());
  const auto text = ReadWholeFile(fs_, node.config_file, 4096);
  EXPECT_EQ(text->find(cluster_), std::string::npos) << *text;
  EXPECT_EQ(Read().endpoint(), "127.0.0.1:7401");
  EXPECT_EQ(Read().data_dirs.at(0), JoinPath(cluster_, "broker-1/data"));
}

TEST_F(LocalNodeTest, ABrokerCanHaveSeveralDataDirectories) {
  LocalNode node = Read();
  node.listener = Endpoint{"127.0.0.1", 7401};
  node.http = Endpoint{"127.0.0.1", 8401};
  SetNewDataDirs(node, 2);
  ASSERT_TRUE(WriteNodeConfiguration(fs_, node, {"127.0.0.1:7301"}).ok());
  EXPECT_EQ(Read().data_dirs, (std::vector{JoinPath(cluster_, "broker-1/data"),
                                           JoinPath(cluster_, "broker-1/data-2")}));
  EXPECT_EQ(ReadWith("data.dirs = \"/a, /b\"").data_dirs, (std::vector<std::string>{"/a", "/b"}));
  // The broker itself reports that the setting is missing.
  EXPECT_EQ(ReadWith("").data_dirs, std::vector{JoinPath(cluster_, "broker-1/data")});
}

TEST_F(LocalNodeTest, TheConfigurationFileDecides) {
  EXPECT_EQ(ReadWith("listener = \"localhost:9\"\ndata.dir = \"/elsewhere\"").endpoint(),
            "localhost:9");
  EXPECT_EQ(Read().data_dirs.at(0), "/elsewhere");
  EXPECT_EQ(
      ReadWith("listener = \"0:9\"\nadvertised.listener = \"h:8\"\ndata.dir = \"d\"").endpoint(),
      "h:8");
  EXPECT_FALSE(ReadWith("nonsense = 1").listener.has_value());
}

TEST_F(LocalNodeTest, TheFormerPathOfTheDataIsReplaced) {
  const std::string data = JoinPath(cluster_, "broker-1/data");
  LocalNode node = ReadWith("data.dir = \"/before/broker-1/data\"", "/before/broker-1/data");
  EXPECT_EQ(node.data_dirs.at(0), data);
  ASSERT_TRUE(ReplaceFormerDataDir(fs_, node).ok());
  EXPECT_EQ(Read().data_dirs.at(0), data);
  // A directory that the user has chosen stays unchanged.
  node = ReadWith("data.dir = \"/chosen\"", "/before/broker-1/data");
  ASSERT_TRUE(ReplaceFormerDataDir(fs_, node).ok());
  EXPECT_EQ(Read().data_dirs.at(0), "/chosen");
  // The user has written the path in another way than 'cluster start'.
  node = ReadWith("data.dir = '/before/broker-1/data'", "/before/broker-1/data");
  EXPECT_EQ(ErrorCodeOf(ReplaceFormerDataDir(fs_, node)), v1::INVALID_CONFIG);
}

}  // namespace
}  // namespace conclave::tools
