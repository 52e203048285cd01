#include "tools/storage/quorum_recovery.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/fs/posix_file_system.h"
#include "common/data/snapshot/snapshot_directory.h"
#include "tools/storage/format.h"

namespace conclave::tools {
namespace {

const ClusterId kCluster = ClusterId::FromRandom(1, 1);
const QuorumId kOld = QuorumId::FromRandom(2, 1);
const QuorumId kNew = QuorumId::FromRandom(2, 2);

class QuorumRecoveryTest : public testing::Test {
 protected:
  std::string Format(NodeRole role, ClusterId cluster = kCluster) {
    const std::string directory = JoinPath(
        testing::TempDir(),
        absl::StrCat(testing::UnitTest::GetInstance()->current_test_info()->name(), ++nodes_));
    EXPECT_TRUE(FormatStorage(fs_, {directory, role, nodes_, cluster, ""}, random_).ok());
    return directory;
  }
  std::string BrokerAt(uint64_t index, QuorumId quorum = kOld) {
    const std::string directory = Format(NodeRole::kBroker);
    MetadataContents contents;
    contents.cluster_id = kCluster;
    contents.history = {quorum, {LogIndex(index), Term(3)}};
    EXPECT_TRUE(
        SnapshotDirectory(fs_, directory)
            .Save({LogIndex(index), Term(3), "",
                   std::make_shared<const std::string>(contents.ToSnapshot().SerializeAsString())})
            .ok());
    return directory;
  }
  void ExpectRefused(const std::string& controller, const std::vector<std::string>& brokers,
                     const std::string& text) {
    const absl::Status status = QuorumRecovery::Prepare(fs_, {controller}, brokers).status();
    EXPECT_NE(status.message().find(text), std::string::npos) << status;
  }

  PosixFileSystem fs_;
  Random random_{1};
  int32_t nodes_ = 0;
  const std::string controller_ = Format(NodeRole::kController);
};

TEST_F(QuorumRecoveryTest, FoundsAQuorumFromTheNewestDirectory) {
  auto recovery = QuorumRecovery::Prepare(
      fs_, {controller_}, {BrokerAt(7), BrokerAt(9), BrokerAt(8), Format(NodeRole::kBroker)});
  ASSERT_TRUE(recovery.ok()) << recovery.status();
  const auto backup = recovery->Execute(kNew, WallTime());
  ASSERT_TRUE(backup.ok()) << backup.status();
  EXPECT_EQ(ReadStoredMetadata(fs_, *backup)->last.index, LogIndex(0));
  const auto stored = ReadStoredMetadata(fs_, controller_);
  EXPECT_EQ(stored->last, (raft::LogPosition{Term(4), LogIndex(1'000'000'009)}));
  EXPECT_EQ(stored->voters.size(), 1u);
  EXPECT_EQ(stored->image->history().quorum, kNew);
  EXPECT_EQ(stored->image->recovered_from().at(0).position.index, LogIndex(9));
}

TEST_F(QuorumRecoveryTest, RefusesDirectoriesThatDoNotFit) {
  ExpectRefused(controller_, {}, "--from-broker");
  ExpectRefused(controller_ + "/missing", {}, "not a data directory");
  ExpectRefused(BrokerAt(7), {}, "belongs to a broker");
  ExpectRefused(controller_, {BrokerAt(7), BrokerAt(7, kNew)}, "one history");
  ExpectRefused(Format(NodeRole::kController, ClusterId::FromRandom(5, 5)), {BrokerAt(7)},
                "cluster id of the brokers");
}

TEST_F(QuorumRecoveryTest, ABrokerAcceptsOnlyAnotherQuorumAndKeepsItsOldSnapshots) {
  const std::string broker = BrokerAt(7);
  EXPECT_FALSE(AcceptHistory(fs_, broker, kOld).ok());
  const auto backup = AcceptHistory(fs_, broker, kNew);
  ASSERT_TRUE(backup.ok()) << backup.status();
  EXPECT_EQ(fs_.List(*backup)->size(), 1u);
  EXPECT_NE(AcceptHistory(fs_, broker, kNew).status().message().find("start the broker"),
            std::string::npos);
  EXPECT_EQ(ReadStoredMetadata(fs_, broker)->image->history(),
            (HistoryMark{kNew, MetadataPosition()}));
}

TEST_F(QuorumRecoveryTest, ABrokerAcceptsAQuorumInEachOfItsDirectories) {
  const std::string older = BrokerAt(7);
  const std::string newer = BrokerAt(9);
  EXPECT_FALSE(ReadDirectoriesToAccept(fs_, {older, newer}, kNew).ok()) << "two brokers";
  ASSERT_TRUE(WriteIdentity(fs_, newer, *ReadIdentity(fs_, older)).ok());
  EXPECT_EQ(ReadDirectoriesToAccept(fs_, {older, newer}, kNew)->at(0).directory, newer);
  ASSERT_TRUE(AcceptHistory(fs_, newer, kNew).ok());
  EXPECT_EQ(ReadDirectoriesToAccept(fs_, {newer, older}, kNew)->at(0).directory, older);
  ASSERT_TRUE(AcceptHistory(fs_, older, kNew).ok());
  EXPECT_FALSE(ReadDirectoriesToAccept(fs_, {older, newer}, kNew).ok());
}

}  // namespace
}  // namespace conclave::tools
