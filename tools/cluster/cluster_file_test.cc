#include "tools/cluster/cluster_file.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "common/base/fs/posix_file_system.h"

namespace conclave::tools {
namespace {

class ClusterFileTest : public testing::Test {
 protected:
  ClusterFileTest() : directory_(JoinPath(testing::TempDir(), "cluster_file")) {
    EXPECT_TRUE(CreateDirectories(fs_, directory_).ok());
  }

  absl::StatusOr<ClusterFile> Read(const std::string& text) {
    EXPECT_TRUE(WriteFileAtomically(fs_, JoinPath(directory_, kClusterFileName), text).ok());
    return ReadClusterFile(fs_, directory_);
  }

  PosixFileSystem fs_;
  const std::string directory_;
};

TEST_F(ClusterFileTest, ReadsWhatItWrote) {
  const ClusterFile written = {
      .nodes = {{NodeRole::kController, 1, {}},
                {NodeRole::kBroker, 12, {.pid = 34, .start_time = 56}, true}},
      .console = {Endpoint{"127.0.0.2", 7520}, {.pid = 78, .start_time = 90}}};
  ASSERT_TRUE(WriteClusterFile(fs_, directory_, written).ok());
  const auto file = ReadClusterFile(fs_, directory_);
  ASSERT_TRUE(file.ok()) << file.status();
  ASSERT_EQ(file->nodes.size(), 2u);
  EXPECT_EQ(file->nodes[0].role, NodeRole::kController);
  EXPECT_EQ(file->nodes[0].process.pid, 0);
  EXPECT_FALSE(file->nodes[0].stopping);
  EXPECT_EQ(NodeName(file->nodes[1].role, file->nodes[1].id), "broker-12");
  EXPECT_EQ(file->nodes[1].process.pid, 34);
  EXPECT_EQ(file->nodes[1].process.start_time, 56u);
  EXPECT_TRUE(file->nodes[1].stopping);
  EXPECT_EQ(file->console.listener, written.console.listener);
  EXPECT_EQ(file->console.process.pid, 78);
  EXPECT_EQ(file->console.process.start_time, 90u);
}

TEST_F(ClusterFileTest, ReadsVersion1) {
  const auto file = Read(R"({"version": 1, "cluster_id": "x", "nodes": [{
      "name": "broker-2", "role": "broker", "id": 2, "endpoint": "127.0.0.1:7402",
      "data_dir": "/c/broker-2/data", "config_file": "/c/broker-2/conclave.toml",
      "log_file": "/c/broker-2/log", "pid": 7, "start_time": 8}]})");
  ASSERT_TRUE(file.ok()) << file.status();
  EXPECT_EQ(file->nodes.at(0).id, 2);
  EXPECT_EQ(file->nodes.at(0).process.pid, 7);
  EXPECT_FALSE(file->nodes.at(0).stopping);
  EXPECT_EQ(file->nodes.at(0).former_data_dir, "/c/broker-2/data");
  EXPECT_EQ(file->console.listener, std::nullopt);
}

TEST_F(ClusterFileTest, RefusesOtherTexts) {
  for (
      const char* text :
      {"", "{", "[]", "{}", R"({"version": 2})", R"({"version": "2", "nodes": []})",
       R"({"version": 2, "nodes": [{"name": "broker-01", "pid": 1, "start_time": 1}]})",
       R"({"version": 2, "nodes": [{"name": "../x", "pid": 1, "start_time": 1}]})",
       R"({"version": 2, "nodes": [], "console": {"listener": "7500", "pid": 1, "start_time": 1}})",
       R"({"version": 2, "nodes": [{"name": "broker-1"}]})"}) {
    EXPECT_EQ(ErrorCodeOf(Read(text).status()), v1::STORAGE_ERROR) << text;
  }
  EXPECT_EQ(ErrorCodeOf(Read(R"({"version": 3, "nodes": []})").status()), v1::UNSUPPORTED_VERSION);
  EXPECT_TRUE(absl::IsNotFound(ReadClusterFile(fs_, "/nonexistent").status()));
}

}  // namespace
}  // namespace conclave::tools
