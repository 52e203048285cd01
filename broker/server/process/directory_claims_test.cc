#include "broker/server/process/directory_claims.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

namespace conclave::broker {
namespace {

using ::testing::HasSubstr;

class DirectoryClaimsTest : public testing::Test {
 protected:
  DirectoryClaimsTest() { config_.broker_id = BrokerId(1); }

  std::string Empty(const std::string& name) {
    const std::string path = root_ + "/" + name;
    std::filesystem::create_directories(path);
    return path;
  }
  std::string Formatted(const std::string& name, uint64_t id, int broker = 1,
                        uint64_t cluster = 1) {
    const std::string path = Empty(name);
    EXPECT_EQ(WriteIdentity(fs_, path,
                            {NodeRole::kBroker, broker, ClusterId::FromRandom(1, cluster),
                             DirectoryId::FromRandom(2, id)}),
              absl::OkStatus());
    return path;
  }
  absl::StatusOr<std::vector<DirectoryClaim>> ClaimAll(std::vector<std::string> paths) {
    config_.data_dirs = std::move(paths);
    return ClaimDirectories(config_, fs_);
  }

  const std::string root_ =
      testing::TempDir() + "/" + testing::UnitTest::GetInstance()->current_test_info()->name();
  PosixFileSystem fs_;
  BrokerConfig config_;
};

TEST_F(DirectoryClaimsTest, AnEmptyMountPointIsOfflineAndStaysEmpty) {
  const auto claims = ClaimAll({Empty("a"), Formatted("b", 1), root_ + "/missing"});
  ASSERT_TRUE(claims.ok()) << claims.status();
  EXPECT_FALSE((*claims)[0].identity.ok());
  EXPECT_THAT((*claims)[0].identity.status().ToString(), HasSubstr("--like " + root_ + "/b"));
  EXPECT_TRUE((*claims)[1].identity.ok());
  EXPECT_FALSE((*claims)[2].identity.ok());
  EXPECT_TRUE(std::filesystem::is_empty(root_ + "/a"));
  EXPECT_FALSE(std::filesystem::exists(root_ + "/missing"));
  EXPECT_FALSE(ClaimAll({Empty("a"), root_ + "/missing"}).ok());
}

TEST_F(DirectoryClaimsTest, WritesNothingAfterTheDiskIsUnmounted) {
  const std::string path = Formatted("a", 1);
  const auto claims = ClaimAll({path});
  FileSystem& fs = *claims->front().fs;
  std::filesystem::rename(path, path + "-detached");
  Empty("a");
  EXPECT_THAT(fs.FreeBytes(path).status().ToString(), HasSubstr("unmounted, moved or deleted"));
  EXPECT_FALSE(WriteFileAtomically(fs, path + "/checkpoint", "").ok());
  EXPECT_FALSE(fs.CreateDirectory(path + "/snapshots").ok());
  EXPECT_TRUE(std::filesystem::is_empty(path));
}

TEST_F(DirectoryClaimsTest, RefusesASlipInTheSettings) {
  const std::string good = Formatted("good", 1);
  const auto refusal = [&](const std::string& other) {
    return ClaimAll({good, other}).status().ToString();
  };
  EXPECT_THAT(refusal(good + "/"), HasSubstr("Name each disk once"));
  EXPECT_THAT(refusal(good + "/inner"), HasSubstr("Name each disk once"));
  std::filesystem::create_symlink("good", root_ + "/link");
  EXPECT_THAT(refusal(root_ + "/link"), HasSubstr("Name each disk once"));
  EXPECT_THAT(refusal(Formatted("copy", 1)), HasSubstr("one is a copy of the other"));
  EXPECT_THAT(refusal(Formatted("cluster", 2, 1, 2)), HasSubstr("different clusters"));
  EXPECT_THAT(refusal(Formatted("broker", 3, 2)), HasSubstr("broker 2"));
}

}  // namespace

}  // namespace conclave::broker
