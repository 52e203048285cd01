#ifndef CONCLAVE_RAFT_NODE_RAFT_NODE_H_
#define CONCLAVE_RAFT_NODE_RAFT_NODE_H_

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/data/snapshot/snapshot_directory.h"
#include "raft/core/raft_core.h"
#include "raft/core/voter_change.h"
#include "raft/node/address_book.h"
#include "raft/node/message_port.h"
#include "raft/node/snapshot_writer.h"
#include "raft/storage/log_storage.h"

namespace conclave::raft {

// Receives the events of a RaftNode. All calls come on the node's executor and may call the node.
class RaftListener {
 public:
  virtual ~RaftListener() = default;

  // Called with newly committed entries, in the order of their indexes. The node reports each entry
  // once.
  virtual void OnCommitted(const std::vector<Entry>& entries) = 0;

  // Called when a snapshot replaces the listener's state: at the start, or because it came from the
  // leader. OnCommitted continues with the entries after it.
  virtual void OnSnapshot(const Snapshot& snapshot) = 0;

  // Returns a function that serializes the listener's current state, for a snapshot. The function
  // runs later and on another thread.
  virtual SnapshotWriter::Serialize CaptureState() = 0;

  // Called when the role, the term or the leader has changed. If this node becomes the leader,
  // OnServing follows, unless it loses the leadership before. If this node loses the leadership,
  // this call comes before OnCommitted reports entries of another leader that replaced its own.
  virtual void OnLeadership(const LeadershipChange& change) = 0;

  // Called when this node leads `term` and may serve requests: OnCommitted has reported all entries
  // of earlier terms and at least one entry of `term`.
  virtual void OnServing(Term term) = 0;

  // Called with the result of ReadIndex: the index that must be applied before the read is
  // answered, or an error.
  virtual void OnRead(ReadContext context, absl::StatusOr<LogIndex> index) = 0;

  // Called when the process must end, because acknowledging anything further could lose data. The
  // node has already stopped.
  virtual void OnFatal(const absl::Status& why) = 0;
};

// Runs a RaftCore: connects it with storage, messages and timers. Not thread-safe: everything
// except the constructor and the destructor must be called on `executor`. Writes block only
// `storage_executor`, so heartbeats continue during a slow sync. Writes that arrive during a sync
// are collected and share the next one.
//
// Objects that are passed by reference must outlive the node. The node must be destroyed only after
// all executors have stopped.
class RaftNode {
 public:
  struct Options {
    Config config;
    // The host:port of each controller, from the configuration; see AddressBook.
    std::multimap<NodeId, std::string> endpoints;
    SnapshotWriter::Limits snapshot_limits;
  };

  struct Environment {
    MessagePort& port;
    Executor& executor;
    Executor& storage_executor;
    // Serializes and writes this node's own snapshots.
    Executor& snapshot_executor;
    SnapshotDirectory& snapshots;
    RaftListener& listener;
  };

  // Reads the newest snapshot and adds it to `recovered`. Returns the errors of the disk and of
  // RaftCore::Create.
  static absl::StatusOr<std::unique_ptr<RaftNode>> Create(Options options, RecoveredState recovered,
                                                          std::unique_ptr<LogStorage> storage,
                                                          Environment environment, Random random);

  // Starts timers and messages. `endpoint` is the address at which other controllers reach this
  // one; the caller knows it only after it has bound its port.
  void Start(std::string endpoint);

  void Receive(const v1::RaftMessage& message);
  // Reports that the stream that carried messages from `peer` broke.
  void PeerStreamReset(const ReplicaKey& peer);

  // Propose() appends an entry, and ReadIndex() starts a linearizable read. Both behave as in
  // RaftCore, but return STORAGE_ERROR after a fatal error.
  absl::StatusOr<LogPosition> Propose(std::string data);
  absl::Status ReadIndex(ReadContext context);
  // These functions store the quorum's id, transfer the leadership, and resign. RaftCore documents
  // the details.
  void SetQuorumId(QuorumId id);
  absl::Status TransferLeadership(const ReplicaKey& successor);
  void StepDown();

  // Takes the next step of adding or removing a voter; see NextVoterStep(). Returns why the change
  // is not complete, or "" if it is committed.
  absl::StatusOr<std::string> ChangeVoters(const VoterChange& change, MonotonicTime since);

  // The number of snapshots that this node could not write.
  uint64_t snapshot_failures() const { return snapshot_writer_.failures(); }
  const absl::Status& last_snapshot_result() const { return snapshot_writer_.last_result(); }
  // Returns how long the current write of the log has been running; zero if there is none.
  Duration RunningWriteTime() const { return write_since_ ? Now() - *write_since_ : Duration(); }
  const RaftCore& core() const { return *core_; }

  // Returns the host:port of a replica, or "" if it is unknown.
  std::string EndpointOf(const ReplicaKey& key) const;

 private:
  RaftNode(const Options& options, std::unique_ptr<RaftCore> core,
           std::unique_ptr<LogStorage> storage, Environment environment);

  MonotonicTime Now() const { return executor_.clock().Now(); }
  // Handles the Raft core's pending output (writes, messages, committed entries) until no output is
  // left.
  void Process();
  // Calls Process() after the running task. Several proposals and reads can then share writes and
  // messages, and Propose and ReadIndex never call the listener themselves.
  void ProcessSoon();
  void Handle(Ready ready);
  void Deliver(const Ready& ready);
  void MaybeWriteSnapshot();
  // Updates the voter's address in the voter set by proposing a new set. Does nothing if this node
  // is not the leader, or if the set has `address` already.
  void MaybeStoreAddress(const ReplicaKey& voter, const std::string& address);
  void SendNow(v1::RaftMessage message);
  void LogRejections(const std::vector<Rejection>& rejections);
  void StartWrites();
  void WritesDone(WriteTicket last, const absl::Status& status);
  void MaybeAnnounceServing();
  void ArmTimer();
  void OnTimer();
  void Fail(const absl::Status& why);

  const std::unique_ptr<RaftCore> core_;
  const std::unique_ptr<LogStorage> storage_;
  MessagePort& port_;
  Executor& executor_;
  Executor& storage_executor_;
  RaftListener& listener_;

  SnapshotDirectory& snapshots_;
  SnapshotWriter snapshot_writer_;
  AddressBook addresses_;

  bool processing_ = false;
  bool process_posted_ = false;
  bool failed_ = false;
  std::vector<Write> waiting_writes_;
  // The start of the write that is running; empty if there is none.
  std::optional<MonotonicTime> write_since_;
  WriteTicket durable_;
  std::multimap<WriteTicket, v1::RaftMessage> deferred_;
  LogIndex delivered_;
  Term serving_term_;
  std::optional<TimerId> timer_;
  MonotonicTime timer_at_ = MonotonicTime::Never();
  // The time at which a rejection was last logged, for each reason. Each reason is logged at most
  // once in ten seconds.
  std::map<RejectionReason, MonotonicTime> rejection_logged_;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_NODE_RAFT_NODE_H_
