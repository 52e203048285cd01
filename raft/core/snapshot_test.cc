#include "raft/core/snapshot.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "raft/core/snapshot_receiver.h"
#include "raft/core/snapshot_sender.h"
#include "raft/core/test_cluster.h"

namespace conclave::raft {
namespace {

constexpr Duration kOneSecond = Duration::Seconds(1);

// Node 1 leads three voters. A snapshot has five chunks.
class RaftSnapshot : public testing::Test {
 protected:
  RaftSnapshot() { c.Elect(1); }

  LogIndex Commit(int entries) {
    for (int i = 0; i < entries; ++i) c.Propose(1, "x");
    c.DeliverAll();
    return c.core(1).commit_index();
  }

  Snapshot CommitAndSave(int id, int entries = 5) {
    Commit(entries);
    c.SaveSnapshot(id);
    return *c.disk(id).snapshot;
  }

  // Makes the leader remove entries that node 3 lacks. Returns the leader's snapshot.
  Snapshot LeaveNode3Behind() {
    c.Isolate(3);
    CommitAndSave(1);
    const Snapshot snapshot = CommitAndSave(1);
    c.Rejoin(3);
    return snapshot;
  }

  void RestartWith(int id, std::optional<Snapshot> snapshot) {
    c.Crash(id);
    RecoveredState disk = c.disk(id);
    disk.snapshot = snapshot;
    c.Format(id, disk);
    c.Restart(id);
  }

  void LoseSnapshots(int id) {
    CommitAndSave(id);
    CommitAndSave(id);
    RestartWith(id, std::nullopt);
  }

  v1::RaftMessage InOneChunk(const Snapshot& snapshot, int to) {
    v1::RaftMessage message = c.Message(1, to, c.core(1).term());
    *message.mutable_snapshot_chunk() = SnapshotSender(snapshot).Next(0, 0);
    message.mutable_snapshot_chunk()->set_data(*snapshot.data);
    return message;
  }

  TestCluster c{3, 0, [](Config& config) {
                  config.retained_entries = 3;
                  config.max_append_bytes = 2;
                }};
};

TEST_F(RaftSnapshot, TheLogIsCutOnlyUpToTheOlderSnapshot) {
  const Snapshot older = CommitAndSave(1);
  EXPECT_EQ(c.core(1).log().first_index(), LogIndex(1));
  CommitAndSave(1);
  EXPECT_EQ(c.core(1).log().first_index(), older.index() + 1);
  EXPECT_EQ(c.disk(1).removed, older.prefix);
  EXPECT_EQ(c.disk(1).entries.size(), 5u);
  EXPECT_EQ(c.core(1).OutcomeOf({Term(2), LogIndex(3)}), ProposalOutcome::kUnknown);
}

TEST_F(RaftSnapshot, TheRetainedEntriesStayInTheLog) {
  CommitAndSave(1);
  CommitAndSave(1, 1);
  EXPECT_EQ(c.disk(1).entries.size(), 3u);
}

TEST_F(RaftSnapshot, EntriesThatAreNotDurableStayInTheLog) {
  c.HoldSync(1);
  CommitAndSave(1);
  CommitAndSave(1);
  EXPECT_EQ(c.core(1).log().first_index(), LogIndex(3));
}

TEST_F(RaftSnapshot, ARestartReplaysOnlyTheEntriesAfterTheNewestSnapshot) {
  CommitAndSave(2);
  const Snapshot newest = CommitAndSave(2);
  Commit(2);
  RestartWith(2, newest);
  c.Advance(kOneSecond);
  EXPECT_EQ(c.restored(2).at(0).prefix, newest.prefix);
  EXPECT_EQ(c.committed(2).size(), 2u);
  EXPECT_EQ(c.core(2).role(), Role::kFollower) << "the voters survive the removal of their entry";
}

TEST_F(RaftSnapshot, ThePreviousSnapshotIsEnoughForARestart) {
  const Snapshot previous = CommitAndSave(2);
  CommitAndSave(2);
  RestartWith(2, previous);
  c.Advance(kOneSecond);
  EXPECT_EQ(c.committed(2).size(), 5u);
  EXPECT_EQ(c.core(2).counters().snapshots_installed, 0u);
}

TEST_F(RaftSnapshot, ASnapshotThatDoesNotReachTheLogIsNotUsed) {
  const Snapshot oldest = CommitAndSave(2);
  CommitAndSave(2);
  CommitAndSave(2);
  RestartWith(2, oldest);
  EXPECT_TRUE(c.core(2).lacks_snapshot());
  EXPECT_TRUE(c.restored(2).empty());
}

TEST_F(RaftSnapshot, AReplicaWithoutItsSnapshotsGetsOneFromTheLeaderAndKeepsItsLog) {
  LoseSnapshots(2);
  const LogIndex first = c.core(2).log().first_index();
  c.Advance(kOneSecond);
  EXPECT_TRUE(c.core(1).PeerNeedsNewerSnapshot());
  c.SaveSnapshot(1);
  const LogIndex last = Commit(1);
  c.Advance(kOneSecond);
  EXPECT_FALSE(c.core(1).PeerNeedsNewerSnapshot());
  EXPECT_TRUE(c.disk(2).snapshot);
  EXPECT_EQ(c.committed(2).at(0).index, last);
  EXPECT_EQ(c.core(2).log().first_index(), first);
}

TEST_F(RaftSnapshot, AReplicaWithoutItsSnapshotsVotesAndStoresButNeitherAppliesNorLeads) {
  LoseSnapshots(2);
  c.Crash(1);
  c.Advance(kOneSecond * 5);
  EXPECT_TRUE(c.core(3).leader_serves());
  EXPECT_EQ(c.core(2).counters().campaigns, 0u);
  EXPECT_TRUE(c.committed(2).empty());
}

TEST_F(RaftSnapshot, AFollowerBehindTheFirstEntryGetsTheSnapshotAndThenEntries) {
  const Snapshot snapshot = LeaveNode3Behind();
  const LogIndex last = Commit(1);
  c.Advance(kOneSecond);
  ASSERT_EQ(c.restored(3).size(), 1u);
  EXPECT_EQ(*c.restored(3)[0].data, *snapshot.data);
  EXPECT_EQ(c.disk(3).removed, snapshot.prefix);
  EXPECT_EQ(c.committed(3).back().index, last);
}

TEST_F(RaftSnapshot, ASnapshotIsAcknowledgedOnlyWhenItIsDurable) {
  const Snapshot snapshot = LeaveNode3Behind();
  c.HoldSync(3);
  c.Advance(kOneSecond);
  ASSERT_EQ(c.restored(3).size(), 1u);
  EXPECT_EQ(c.core(1).GetStatus().peers[1].match, LogIndex(2));
  c.Sync(3);
  c.Advance(kOneSecond);
  EXPECT_EQ(c.core(1).GetStatus().peers[1].match, snapshot.index());
}

TEST_F(RaftSnapshot, ACrashBetweenTheSnapshotFileAndTheLogWriteIsRepairedAtTheStart) {
  c.Isolate(1);
  Commit(10);  // These entries conflict with the snapshot and reach beyond it.
  c.Elect(2);
  c.SaveSnapshot(2);
  RestartWith(1, c.disk(2).snapshot);
  EXPECT_EQ(c.disk(1).removed, c.disk(2).snapshot->prefix);
  EXPECT_TRUE(c.disk(1).entries.empty());
  EXPECT_EQ(c.disk(1).hard_state.term, c.core(2).term());
}

TEST_F(RaftSnapshot, AStaleSnapshotIsNotInstalled) {
  const Snapshot stale = CommitAndSave(1);
  CommitAndSave(2);
  c.Receive(2, InOneChunk(stale, 2));
  CommitAndSave(2);  // This removes the last entry of the stale snapshot.
  c.Receive(2, InOneChunk(stale, 2));
  EXPECT_TRUE(c.restored(2).empty());
  EXPECT_TRUE(c.Inbox(1).back().append_response().accepted());
}

TEST_F(RaftSnapshot, AnOwnSnapshotThatIsOlderThanTheInstalledOneIsIgnored) {
  const Snapshot older = CommitAndSave(2);
  const Snapshot installed = LeaveNode3Behind();
  c.Advance(kOneSecond);
  c.core(3).SnapshotSaved(older, c.now());
  EXPECT_EQ(c.core(3).snapshot_index(), installed.index());
}

TEST_F(RaftSnapshot, ChunksOfAnOldTermAndChunksOutsideOfTheSnapshotAreRefused) {
  v1::RaftMessage message = InOneChunk(LeaveNode3Behind(), 3);
  message.mutable_snapshot_chunk()->set_offset(1);
  c.Receive(3, message);
  EXPECT_EQ(c.rejections(3).at(0).reason, RejectionReason::kMalformed);
  v1::RaftMessage later = c.Message(2, 3, Term(9));
  later.mutable_vote_response();
  c.Receive(3, later);
  message.mutable_snapshot_chunk()->set_offset(0);
  c.Receive(3, message);
  EXPECT_TRUE(c.restored(3).empty());
}

TEST_F(RaftSnapshot, ATransferResumesAfterAnInterruption) {
  LeaveNode3Behind();
  bool interrupted = true;
  std::vector<uint64_t> offsets;
  c.DeliverOnlyIf([&](const v1::RaftMessage& message) {
    const v1::SnapshotChunk& chunk = message.snapshot_chunk();
    if (interrupted && chunk.offset() >= 4) return false;
    if (!chunk.data().empty()) offsets.push_back(chunk.offset());
    return true;
  });
  c.Advance(kOneSecond * 3);
  ASSERT_TRUE(c.restored(3).empty());
  interrupted = false;
  c.Advance(kOneSecond);
  EXPECT_EQ(c.restored(3).size(), 1u);
  EXPECT_EQ(offsets, (std::vector<uint64_t>{0, 2, 4, 6, 8}));
}

Snapshot SnapshotOf(const std::string& data) {
  const VoterSet voters =
      VoterSet::Of({{{NodeId(1), DirectoryId::FromRandom(1, 1)}, "c1"}}).value();
  return {{{Term(2), LogIndex(7)}, voters}, std::make_shared<const std::string>(data)};
}

v1::SnapshotProgress Answer(uint64_t received, uint64_t round, uint64_t index = 7) {
  v1::SnapshotProgress answer;
  answer.set_index(index);
  answer.set_received(received);
  answer.set_round(round);
  return answer;
}

v1::SnapshotChunk ChunkOf(const std::string& data, uint64_t offset) {
  SnapshotSender sender(SnapshotOf(data));
  sender.Handle(Answer(offset, 0));
  return sender.Next(0, 2);
}

TEST(SnapshotSenderTest, SendsDataOnlyOnRequest) {
  SnapshotSender sender(SnapshotOf("abc"));
  EXPECT_EQ(sender.Next(1, 2).data(), "");
  sender.Handle(Answer(0, 1));
  EXPECT_EQ(sender.Next(1, 2).data(), "ab");
  EXPECT_EQ(sender.Next(2, 2).data(), "");
  sender.Handle(Answer(2, 1));
  EXPECT_EQ(sender.Next(2, 2).data(), "c");
}

TEST(SnapshotSenderTest, GoesBackOnlyForAnAnswerToALaterRound) {
  SnapshotSender sender(SnapshotOf("abcdef"));
  sender.Handle(Answer(2, 1));
  EXPECT_EQ(sender.Next(1, 2).data(), "cd");
  sender.Handle(Answer(0, 1));
  EXPECT_FALSE(sender.is_requested());
  sender.Handle(Answer(0, 2));
  EXPECT_EQ(sender.Next(2, 2).data(), "ab");
}

TEST(SnapshotSenderTest, IgnoresAnswersAboutOtherSnapshots) {
  SnapshotSender sender(SnapshotOf("abc"));
  sender.Handle(Answer(1, 1, /*index=*/6));
  sender.Handle(Answer(99, 1));
  EXPECT_FALSE(sender.is_requested());
}

TEST(SnapshotReceiverTest, ToleratesRepeatedAndReorderedChunks) {
  SnapshotReceiver receiver;
  for (uint64_t offset : {2, 0, 0, 4, 2}) EXPECT_FALSE(receiver.Add(ChunkOf("abcde", offset)));
  EXPECT_EQ(*receiver.Add(ChunkOf("abcde", 4)).value().data, "abcde");
}

TEST(SnapshotReceiverTest, DoesNotMixTwoSnapshotsOfTheSameIndex) {
  SnapshotReceiver receiver;
  receiver.Add(ChunkOf("abcdef", 0));
  receiver.Add(ChunkOf("uvwxyz", 2));
  EXPECT_EQ(receiver.received(), 0u);
}

TEST(SnapshotReceiverTest, StartsAgainAfterAWrongChecksum) {
  SnapshotReceiver receiver;
  v1::SnapshotChunk damaged = ChunkOf("ab", 0);
  damaged.set_data("aX");
  EXPECT_FALSE(receiver.Add(damaged));
  EXPECT_TRUE(receiver.Add(ChunkOf("ab", 0)));
}

TEST(SnapshotReceiverTest, AcceptsAnEmptySnapshot) {
  EXPECT_TRUE(SnapshotReceiver().Add(ChunkOf("", 0)));
}

}  // namespace
}  // namespace conclave::raft
