#ifndef CONCLAVE_RAFT_CORE_PROGRESS_H_
#define CONCLAVE_RAFT_CORE_PROGRESS_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

#include "common/base/types/time.h"
#include "raft/core/snapshot_sender.h"
#include "raft/core/types.h"

namespace conclave::raft {

// The state of one peer's log as its leader knows it (Raft, figure 2: nextIndex and matchIndex).
// Not thread-safe.
//
// The leader starts by probing: it does not know up to where the peer's log equals its own, and
// sends one append at a time. Once the peer has accepted an append, the leader replicates: it sends
// appends without waiting for answers, up to a limit.
class Progress {
 public:
  Progress(LogIndex next, MonotonicTime now) : next_(next), last_contact_(now) {}

  // The last index up to which the peer's disk is known to hold the leader's log. It never
  // decreases.
  LogIndex match() const { return match_; }
  // The index of the first entry in the next append.
  LogIndex next() const { return next_; }
  bool probing() const { return probing_; }
  // The number of times that the leader has started to probe this peer. Every answer contains this
  // number, so the leader can ignore answers to earlier attempts.
  uint64_t attempt() const { return attempt_; }
  size_t in_flight() const { return in_flight_.size(); }
  // The time of the peer's last answer, or of the start of the replication to it if there is none.
  MonotonicTime last_contact() const { return last_contact_; }
  // True if the peer has answered since the replication to it began.
  bool has_answered() const { return has_answered_; }
  // The last heartbeat round that the peer has answered; it confirms pending reads (see reads.h).
  uint64_t answered_round() const { return answered_round_; }
  // The greatest commit index that the peer can adopt from the appends sent so far. An append whose
  // last entry is at index n lets the peer commit at most through n.
  LogIndex sent_commit() const { return sent_commit_; }

  // True if the peer last reported that it has not caught up since its disk was formatted. quorum.h
  // explains how such voters count.
  bool joining() const { return joining_; }
  void SetJoining(bool joining) { joining_ = joining; }

  // The minimum index of the snapshot that the peer requests, because its own snapshots are
  // damaged; 0 if it requests no snapshot.
  LogIndex needs_snapshot() const { return needs_snapshot_; }
  void SetNeedsSnapshot(LogIndex index) { needs_snapshot_ = index; }
  // The running snapshot transfer to the peer; empty while the peer gets log entries.
  std::optional<SnapshotSender>& transfer() { return transfer_; }
  const std::optional<SnapshotSender>& transfer() const { return transfer_; }

  bool CanSend(size_t max_in_flight) const {
    return probing_ ? !probe_sent_ : in_flight_.size() < max_in_flight;
  }
  // Call it after sending an append with entries through `last`. For an append without entries
  // `last` is next() - 1.
  void Sent(LogIndex last, LogIndex commit);

  // Call it when the peer answers an append of the heartbeat round `round`.
  void RecordResponse(uint64_t round, MonotonicTime now);
  // Call it when the peer has accepted an append: it has received the log through `received`, and
  // its disk holds the log through `match`. Both are at most the leader's last index.
  void Accepted(LogIndex match, LogIndex received);
  // Call it when the peer has refused an append because its log lacks the entry at `rejected`,
  // which precedes the new entries. The leader resumes at `hint`, before which the logs may be
  // equal. Returns false and changes nothing if the answer is outdated: it belongs to an earlier
  // `attempt`, or newer answers contradict it.
  bool Rejected(LogIndex rejected, LogIndex hint, uint64_t attempt);
  // Goes back to sending one append at a time (probing), because appends in flight may have been
  // lost. `next` does not change: if appends were lost, the peer's refusal of the next one contains
  // the index at which to resume.
  void Probe();

 private:
  LogIndex match_;
  LogIndex next_;
  bool probing_ = true;
  uint64_t attempt_ = 1;
  // True if the leader is probing and has sent an append with entries that is not answered yet.
  // Until the answer, the leader sends only appends without entries.
  bool probe_sent_ = false;
  // The last index of each unanswered append with entries.
  std::deque<LogIndex> in_flight_;
  MonotonicTime last_contact_;
  bool has_answered_ = false;
  uint64_t answered_round_ = 0;
  LogIndex sent_commit_;
  bool joining_ = false;
  LogIndex needs_snapshot_;
  std::optional<SnapshotSender> transfer_;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_PROGRESS_H_
