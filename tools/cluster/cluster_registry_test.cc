#include "tools/cluster/cluster_registry.h"

#include <gtest/gtest.h>
#include <stdlib.h>

#include <filesystem>

#include "common/base/fs/posix_file_system.h"
#include "tools/cluster/cluster_file.h"

namespace conclave::tools {
namespace {

class ClusterRegistryTest : public testing::Test {
 protected:
  ClusterRegistryTest() {
    std::string base = JoinPath(testing::TempDir(), "registry.XXXXXX");
    base_ = mkdtemp(base.data());
  }

  std::string MakeCluster(const std::string& name) {
    const std::string directory = JoinPath(base_, name);
    EXPECT_TRUE(CreateDirectories(fs_, directory).ok());
    EXPECT_TRUE(WriteClusterFile(fs_, directory, {}).ok());
    return directory;
  }

  bool Add(const std::string& cluster) {
    const auto lock = registry().Lock();
    EXPECT_TRUE(lock.ok()) << lock.status();
    const auto added = registry().Add(cluster);
    EXPECT_TRUE(added.ok()) << added.status();
    return added.value_or(false);
  }

  ClusterRegistry registry() { return ClusterRegistry(fs_, JoinPath(base_, "state/conclave")); }

  PosixFileSystem fs_;
  std::string base_;
};

TEST_F(ClusterRegistryTest, ListsEachClusterOnceWhateverItsName) {
  EXPECT_TRUE(registry().List()->empty());
  const std::string plain = MakeCluster("plain");
  const std::string strange = MakeCluster("a \\ b\n\"\xc3\xa4\" \xff");
  EXPECT_TRUE(Add(plain));
  EXPECT_TRUE(Add(strange));
  EXPECT_FALSE(Add(plain));
  std::filesystem::create_directory_symlink(plain, JoinPath(base_, "link"));
  EXPECT_FALSE(Add(JoinPath(base_, "link")));
  EXPECT_EQ(*registry().List(), (std::vector<std::string>{plain, strange}));
}

TEST_F(ClusterRegistryTest, DropsClustersThatNoLongerExist) {
  const std::string removed = MakeCluster("removed");
  const std::string kept = MakeCluster("kept");
  Add(removed);
  Add(kept);
  ASSERT_TRUE(fs_.RemoveFile(JoinPath(removed, kClusterFileName)).ok());
  EXPECT_EQ(*registry().List(), std::vector<std::string>{kept});
}

TEST_F(ClusterRegistryTest, ADirectoryThatCannotBeWrittenIsReportedAtOnce) {
  ASSERT_TRUE(WriteFileAtomically(fs_, JoinPath(base_, "file"), "").ok());
  EXPECT_FALSE(ClusterRegistry(fs_, JoinPath(base_, "file/conclave")).Lock().ok());
  EXPECT_FALSE(ClusterRegistry(fs_, "").Lock().ok());
}

TEST_F(ClusterRegistryTest, TheUsersDirectoryFollowsTheXdgSpecification) {
  setenv("HOME", "/home/u", 1);
  setenv("XDG_STATE_HOME", "/state", 1);
  EXPECT_EQ(ClusterRegistry::UserDirectory(), "/state/conclave");
  setenv("XDG_STATE_HOME", "relative", 1);
  EXPECT_EQ(ClusterRegistry::UserDirectory(), "/home/u/.local/state/conclave");
  unsetenv("XDG_STATE_HOME");
  unsetenv("HOME");
  EXPECT_EQ(ClusterRegistry::UserDirectory(), "");
}

}  // namespace
}  // namespace conclave::tools
