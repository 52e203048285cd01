#ifndef CONCLAVE_RAFT_CORE_TEST_CLUSTER_H_
#define CONCLAVE_RAFT_CORE_TEST_CLUSTER_H_

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "raft/core/raft_core.h"

namespace conclave::raft {

// A simulated cluster of RaftCore objects. Unless a test changes it, the network loses nothing and
// disks sync at once. Time passes only when a test calls for it. Nodes are numbered from 1.
class TestCluster {
 public:
  // Creates voters 1 to `voters`, formatted with the same log, and then observers with empty disks.
  explicit TestCluster(int voters, int observers = 0,
                       std::function<void(Config&)> configure = nullptr);

  RaftCore& core(int id) { return *node(id).core; }
  ReplicaKey key(int id) const;
  MonotonicTime now() const { return now_; }
  const std::vector<Entry>& committed(int id) { return node(id).committed; }
  // The snapshots that the node has restored since its start.
  const std::vector<Snapshot>& restored(int id) { return node(id).restored; }
  const std::vector<Rejection>& rejections(int id) { return node(id).rejections; }
  const std::vector<ConfirmedRead>& reads(int id) { return node(id).reads; }
  const std::vector<ReadContext>& failed_reads(int id) { return node(id).failed_reads; }
  // The contents of the node's disk.
  const RecoveredState& disk(int id) { return node(id).disk; }

  // Makes node `id` the leader: lets it time out when no node has heard from a leader for long, and
  // delivers all messages that follow.
  void Elect(int id);
  // Lets the election timeout of node `id` expire. Unlike Elect(), it delivers no messages.
  void TimeOut(int id);
  // Advances the time step by step, so that no deadline is missed, and delivers messages at each
  // step.
  void Advance(Duration duration);
  // Delivers messages until all nodes are idle. The time does not change.
  void DeliverAll();
  LogPosition Propose(int id, const std::string& data);
  // Saves a snapshot of the node's committed entries, if there are new ones, and reports it to the
  // core.
  void SaveSnapshot(int id, const std::string& data = "0123456789");

  // Cuts the network in one direction.
  void Cut(int from, int to) { cut_.insert({from, to}); }
  void Reconnect(int from, int to) { cut_.erase({from, to}); }
  void Isolate(int id);
  void Rejoin(int id);
  // Loses all messages for which `passes` returns false.
  void DeliverOnlyIf(std::function<bool(const v1::RaftMessage&)> passes) {
    passes_ = std::move(passes);
  }

  // Holds the node's writes back; they become durable when Sync is called.
  void HoldSync(int id) { node(id).hold_sync = true; }
  void Sync(int id);
  // Stops the node as a power loss does: writes that are held back are lost.
  void Crash(int id);
  void Restart(int id);
  bool IsUp(int id) { return node(id).core != nullptr; }
  // Stops the node and gives it an empty disk with another directory id.
  void Wipe(int id);
  // Stops the node and gives it a new disk, formatted with the initial voters and the old directory
  // id.
  void FormatAgain(int id);
  // Replaces the log and the hard state on the disk of a node that is down.
  void Format(int id, RecoveredState state) { node(id).disk = std::move(state); }

  // Creates a message with the addresses that node `from` would use for `to`.
  v1::RaftMessage Message(int from, int to, Term term) const;
  // The messages that wait to be delivered to `id`.
  std::vector<v1::RaftMessage> Inbox(int id) const;
  void Receive(int id, const v1::RaftMessage& message);

  // Returns the term of each entry in the node's log, such as "1 2 2 3".
  std::string Terms(int id);

 private:
  struct Node {
    Config config;
    RecoveredState disk;
    std::unique_ptr<RaftCore> core;
    WriteTicket durable;
    bool hold_sync = false;
    std::vector<Write> held;
    std::vector<DeferredMessage> deferred;
    std::vector<Entry> committed;
    std::vector<Snapshot> restored;
    std::vector<Rejection> rejections;
    std::vector<ConfirmedRead> reads;
    std::vector<ReadContext> failed_reads;
  };

  Node& node(int id) { return nodes_.at(static_cast<size_t>(id - 1)); }
  const Node& node(int id) const { return nodes_.at(static_cast<size_t>(id - 1)); }
  bool Pump(int id);
  void Store(int id, const Write& write);
  void Send(const v1::RaftMessage& message);

  MonotonicTime now_ = MonotonicTime() + Duration::Seconds(100);
  RecoveredState founding_;
  std::vector<Node> nodes_;
  std::deque<v1::RaftMessage> wire_;
  std::set<std::pair<int, int>> cut_;
  std::function<bool(const v1::RaftMessage&)> passes_;
  uint64_t starts_ = 0;
};

// Creates a DATA entry, for tests that write a log entry by entry.
Entry TestEntry(uint64_t index, uint64_t term, const std::string& data = "");

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_TEST_CLUSTER_H_
