#include "tools/storage/format.h"

#include <gtest/gtest.h>

#include <cstdlib>

#include "common/base/error/error.h"
#include "common/base/fs/posix_file_system.h"
#include "raft/storage/format.h"
#include "raft/storage/rocksdb_log_storage.h"

namespace conclave::tools {
namespace {

class FormatTest : public ::testing::Test {
 protected:
  FormatTest() {
    std::string pattern = JoinPath(::testing::TempDir(), "format.XXXXXX");
    base_ = mkdtemp(pattern.data());
    request_.directory = JoinPath(base_, "deep/data");
    request_.cluster_id = ClusterId::FromRandom(1, 2);
    request_.node_id = 1;
  }

  static std::string Voters() {
    std::string text;
    for (int i = 1; i <= 3; ++i) {
      text += (i > 1 ? "," : "") + std::to_string(i) + "@127.0.0.1:730" + std::to_string(i) + "#" +
              DirectoryId::FromRandom(7, i).ToString();
    }
    return text;
  }

  PosixFileSystem fs_;
  Random random_{1};
  std::string base_;
  FormatRequest request_;
};

TEST_F(FormatTest, AVoterGetsItsDirectoryIdFromTheVotersText) {
  request_.role = NodeRole::kController;
  request_.initial_voters = Voters();
  const auto identity = FormatStorage(fs_, request_, random_);
  ASSERT_TRUE(identity.ok()) << identity.status();
  EXPECT_EQ(identity->directory_id, DirectoryId::FromRandom(7, 1));
  EXPECT_EQ(*OpenIdentity(fs_, request_.directory, NodeRole::kController, 1), *identity);

  auto log = raft::RocksDbLogStorage::Open(JoinPath(request_.directory, kRaftDirectoryName));
  ASSERT_TRUE(log.ok()) << log.status();
  const auto state = (*log)->Load();
  ASSERT_TRUE(state.ok()) << state.status();
  ASSERT_EQ(state->entries.size(), 1u);
  EXPECT_EQ(*raft::VoterSet::Parse(*state->entries[0].data),
            *raft::ParseInitialVoters(request_.initial_voters));
}

TEST_F(FormatTest, AControllerWithoutVotersHasAnEmptyLog) {
  request_.role = NodeRole::kController;
  ASSERT_TRUE(FormatStorage(fs_, request_, random_).ok());
  auto log = raft::RocksDbLogStorage::Open(JoinPath(request_.directory, kRaftDirectoryName));
  ASSERT_TRUE(log.ok()) << log.status();
  EXPECT_TRUE((*log)->Load()->entries.empty());
}

TEST_F(FormatTest, R42_RefusesAFormattedDirectory) {
  const auto first = FormatStorage(fs_, request_, random_);
  ASSERT_TRUE(first.ok()) << first.status();
  request_.node_id = 2;
  const auto second = FormatStorage(fs_, request_, random_);
  EXPECT_NE(second.status().message().find("belongs to broker 1"), std::string::npos);
  EXPECT_EQ(*ReadIdentity(fs_, request_.directory), *first);
}

TEST_F(FormatTest, R42_RefusesADirectoryWithOtherFiles) {
  ASSERT_TRUE(CreateDirectories(fs_, JoinPath(request_.directory, "precious")).ok());
  const auto made = FormatStorage(fs_, request_, random_);
  EXPECT_NE(made.status().message().find("precious"), std::string::npos);
  EXPECT_FALSE(*fs_.Exists(JoinPath(request_.directory, kIdentityFileName)));
}

TEST_F(FormatTest, RepeatsAnInterruptedFormat) {
  request_.role = NodeRole::kController;
  request_.initial_voters = Voters();
  const std::string log = JoinPath(request_.directory, kRaftDirectoryName);
  // An interruption before the log and the identity file got their final names.
  ASSERT_TRUE(CreateDirectories(fs_, log + ".new").ok());
  ASSERT_TRUE(fs_.Open(log + ".new/MANIFEST-000001", FileSystem::OpenMode::kCreateNew).ok());
  const std::string identity = JoinPath(request_.directory, kIdentityFileName);
  ASSERT_TRUE(fs_.Open(identity + ".new", FileSystem::OpenMode::kCreateNew).ok());
  ASSERT_TRUE(FormatStorage(fs_, request_, random_).ok());
  // An interruption after the log was complete and before the identity file existed.
  ASSERT_TRUE(fs_.RemoveFile(identity).ok());
  const auto made = FormatStorage(fs_, request_, random_);
  ASSERT_TRUE(made.ok()) << made.status();
  EXPECT_EQ(*OpenIdentity(fs_, request_.directory, NodeRole::kController, 1), *made);
  auto entries = fs_.List(request_.directory);
  std::erase_if(*entries, [](const auto& entry) { return IsIgnoredEntry(entry.name); });
  ASSERT_EQ(entries->size(), 2u);
  EXPECT_EQ((*entries)[0].name, kIdentityFileName);
  EXPECT_EQ((*entries)[1].name, kRaftDirectoryName);
}

TEST_F(FormatTest, R42_DoesNotChangeAUsedLogWithoutAnIdentityFile) {
  request_.role = NodeRole::kController;
  request_.initial_voters = Voters();
  ASSERT_TRUE(FormatStorage(fs_, request_, random_).ok());
  {
    auto log = raft::RocksDbLogStorage::Open(JoinPath(request_.directory, kRaftDirectoryName));
    ASSERT_TRUE(log.ok()) << log.status();
    ASSERT_TRUE((*log)->Load().ok());
    raft::Write write;
    write.hard_state.emplace().term = Term(2);
    ASSERT_TRUE((*log)->Append({write}).ok());
  }
  ASSERT_TRUE(fs_.RemoveFile(JoinPath(request_.directory, kIdentityFileName)).ok());
  const auto again = FormatStorage(fs_, request_, random_);
  EXPECT_NE(again.status().message().find("has other data"), std::string::npos) << again.status();
  EXPECT_FALSE(*fs_.Exists(JoinPath(request_.directory, kIdentityFileName)));
  auto log = raft::RocksDbLogStorage::Open(JoinPath(request_.directory, kRaftDirectoryName));
  ASSERT_TRUE(log.ok()) << log.status();
  EXPECT_EQ((*log)->Load()->hard_state.term, Term(2));
}

TEST_F(FormatTest, FormatsTheRootOfANewVolume) {
  for (const NodeRole role : {NodeRole::kBroker, NodeRole::kController}) {
    request_.role = role;
    request_.directory = JoinPath(base_, RoleName(role));
    ASSERT_TRUE(CreateDirectories(fs_, JoinPath(request_.directory, "lost+found")).ok());
    const auto identity = FormatStorage(fs_, request_, random_);
    ASSERT_TRUE(identity.ok()) << identity.status();
    EXPECT_EQ(*OpenIdentity(fs_, request_.directory, role, 1), *identity);
    EXPECT_TRUE(*fs_.Exists(JoinPath(request_.directory, "lost+found")));
  }
}

TEST_F(FormatTest, FormatsADirectoryThatWasOnlyLocked) {
  ASSERT_TRUE(CreateDirectories(fs_, request_.directory).ok());
  ASSERT_TRUE(LockDirectory(fs_, request_.directory).ok());
  const auto identity = FormatStorage(fs_, request_, random_);
  EXPECT_TRUE(identity.ok()) << identity.status();
}

TEST_F(FormatTest, InvalidRequestsCreateNothing) {
  std::vector<FormatRequest> wrong(6, request_);
  wrong[0].node_id = -1;
  wrong[1].cluster_id = ClusterId();
  wrong[2].initial_voters = Voters();  // Brokers have no initial voters.
  wrong[3].role = NodeRole::kController;
  wrong[3].initial_voters = Voters();
  wrong[3].node_id = 4;
  wrong[4].role = NodeRole::kController;
  wrong[4].initial_voters = "1@127.0.0.1:7301";
  wrong[5].directory = "";
  for (const FormatRequest& request : wrong) {
    EXPECT_EQ(ErrorCodeOf(FormatStorage(fs_, request, random_).status()), v1::INVALID_REQUEST);
    EXPECT_FALSE(*fs_.Exists(request_.directory));
  }
}

TEST(InitialVotersTest, RefusesInvalidTexts) {
  const std::string good = "1@h:1#" + DirectoryId::FromRandom(1, 1).ToString();
  EXPECT_TRUE(raft::ParseInitialVoters(good).ok());
  EXPECT_EQ(raft::InitialVotersText(*raft::ParseInitialVoters(good)), good);
  for (const std::string& bad :
       {std::string(), good + ",", "," + good, good + "," + good, good.substr(1), "x" + good,
        "-" + good, std::string("1@h#abc"), good.substr(0, good.size() - 1),
        std::string("1@h:0#") + DirectoryId::FromRandom(1, 1).ToString()}) {
    EXPECT_FALSE(raft::ParseInitialVoters(bad).ok()) << bad;
  }
}

TEST(InitialVotersTest, AcceptsOnlyEndpointsThatOthersCanConnectTo) {
  const std::string id = "#" + DirectoryId::FromRandom(1, 1).ToString();
  const auto message = [&](const std::string& endpoint) {
    return std::string(raft::ParseInitialVoters("1@" + endpoint + id).status().message());
  };
  for (const char* wildcard : {"0.0.0.0:7301", "[::]:7301", "0:7301", "[::ffff:0.0.0.0]:7301"}) {
    EXPECT_NE(message(wildcard).find("wildcard address"), std::string::npos) << message(wildcard);
  }
  EXPECT_NE(message("::1:7301").find("write [::1]:7301"), std::string::npos) << message("::1:7301");
  EXPECT_EQ(raft::InitialVotersText(*raft::ParseInitialVoters("1@[0:0::1]:7301" + id)),
            "1@[::1]:7301" + id);
}

TEST_F(FormatTest, ANewDiskGetsTheIdsOfItsBrokerButMustBeMounted) {
  const std::string disk = JoinPath(base_, "disk");
  ASSERT_TRUE(CreateDirectories(fs_, JoinPath(disk, "lost+found")).ok());
  EXPECT_FALSE(RequestForSameBroker(fs_, disk, request_.directory, true).ok());
  const auto first = FormatStorage(fs_, request_, random_);
  ASSERT_TRUE(first.ok()) << first.status();
  const absl::Status shared = RequestForSameBroker(fs_, disk, request_.directory, false).status();
  EXPECT_NE(shared.message().find("probably not mounted"), std::string::npos) << shared;
  const auto request = RequestForSameBroker(fs_, disk, request_.directory, true);
  ASSERT_TRUE(request.ok()) << request.status();
  const auto second = FormatStorage(fs_, *request, random_);
  ASSERT_TRUE(second.ok()) << second.status();
  EXPECT_EQ(second->cluster_id, first->cluster_id);
  EXPECT_EQ(second->node_id, first->node_id);
  EXPECT_NE(second->directory_id, first->directory_id);
}

}  // namespace
}  // namespace conclave::tools
