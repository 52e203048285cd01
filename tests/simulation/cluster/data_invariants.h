#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_DATA_INVARIANTS_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_DATA_INVARIANTS_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/log/checkpoints/compaction_state.h"
#include "broker/partition/replica/replica.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_header.h"
#include "tests/simulation/cluster/compacted_history.h"
#include "tests/simulation/cluster/durable_logs.h"
#include "tests/simulation/controllers/control_plane.h"

namespace conclave::cluster_sim {

// Checks the partitions of a simulated cluster after every event. Checks only what the event
// changed, and sometimes everything.
// - An epoch has one leader.
// - The high watermark of a replica does not fall while its process runs, and nothing below it is
//   truncated. The high watermark is never less than the log start offset.
// - Below their high watermarks, all replicas have the same batches at the same offsets. For
//   batches that compaction has changed, the rules of CompactedHistory apply instead.
// - With a bucket, a record leaves a disk only after its upload, unless the topic has retention.
// - A record that was acknowledged with acks=all is synced on as many disks as the minimum ISR
//   requires (with flush.policy=fsync).
class DataInvariants {
 public:
  // `plane` must outlive this object. It reports changed replicas.
  explicit DataInvariants(control_sim::ControlPlane& plane);

  // Returns "" if there is no violation.
  std::string Check();

  // Call this if a client learned that the record at `offset` is committed.
  std::string Acknowledged(const PartitionId& id, const std::string& topic, Offset offset,
                           size_t synced_copies);
  bool IsCommitted(const PartitionId& id, Offset offset) const;
  // Returns the greatest log start offset that any replica has had. Records in the bucket do not
  // count as deleted, unless a replica has deleted them because of the topic's retention.
  Offset DeletedBelow(const PartitionId& id) const;

  // `observer` gets each batch once, when it is committed, in the order of the partition's offsets.
  using BatchObserver = std::function<void(const PartitionId&, const BatchHeader&, const Buffer&)>;
  void SetBatchObserver(BatchObserver observer) { batch_observer_ = std::move(observer); }

  // Call this after damaging the replica's log. The log will be replaced, so a record that was just
  // acknowledged may have one copy less.
  void ExpectDamage(int node, const PartitionId& id) {
    damaged_.emplace(node, id);
    once_damaged_.insert(id);
  }
  // Call this if a disk loses records that it had synced. A record that was just acknowledged may
  // have one copy less.
  void ExpectLostCopy(const PartitionId& id) { once_damaged_.insert(id); }
  // Call this if more nodes have failed than the partition's flush policy survives. Committed
  // records may then be lost, and others may be committed in their place.
  void ExcuseLoss(const PartitionId& id) { history_.erase(id); }
  // Call this if a link copies the topic. Its batches may then have gaps before any compaction.
  void ExpectCopiedBatches(TopicId topic) { linked_.insert(topic); }
  // Call this if a rewind or an unclean election replaces the records from `end` on with those of
  // `epoch` or later. A replica is checked again when it has dropped the old ones. Returns the
  // start of the batch that contains `end`.
  Offset ReplaceHistory(const PartitionId& id, Offset end, LeaderEpoch epoch);

  struct Counters {
    uint64_t batches_committed = 0;
    uint64_t batches_compared = 0;
    uint64_t leaders = 0;
    uint64_t acknowledged = 0;
    uint64_t truncations = 0;
    uint64_t log_starts_moved = 0;
    // How often a disk gave up records that the bucket has.
    uint64_t given_up = 0;
    // How often a follower was rebuilt because its log ended before the leader's log started.
    uint64_t rebuilt = 0;
    // The number of replicas that were replaced because of damage.
    uint64_t replaced = 0;
    // How often a log was shorter after a restart, because it had lost unsynced data.
    uint64_t recovered_shorter = 0;
    // How often the compacted part of a log grew, in __consumer_offsets and in other topics.
    uint64_t offsets_compactions = 0;
    uint64_t compactions = 0;
    // How often a follower of a compacted partition copied records again that it already had.
    uint64_t copied_again = 0;
  };
  const Counters& counters() const { return counters_; }
  // The partition must be compacted.
  const CompactedHistory& HistoryOf(const PartitionId& id) const { return compacted_.at(id); }
  // The leader of each epoch.
  using Leaders = std::map<std::pair<PartitionId, LeaderEpoch>, BrokerId>;
  const Leaders& leaders() const { return leaders_; }

 private:
  struct Committed {
    uint32_t crc = 0;
    LeaderEpoch epoch;
    Offset next;
    bool is_transactional = false;
  };
  struct Seen {
    // Identifies the process, and the replica within the process.
    std::pair<uint64_t, uint64_t> life;
    Offset high_watermark;
    // Everything below this offset was compared with the committed history.
    Offset verified;
    Offset log_start;
    Offset log_end;
    uint64_t resets = 0;
    // A compacted log is checked as a whole if one of these two has changed, or if it has received
    // compacted batches.
    size_t segments = 0;
    log::CompactionState compaction;
    bool has_compacted_batches = false;
    bool is_interrupted = false;
  };

  bool HasReplacedRecords(const broker::Replica& replica) const;
  std::string CheckAll();
  std::string CheckReplica(int node, const broker::Replica& replica);
  // Compares the replica with its previous state.
  void ForgetDurable(int node, const broker::Replica& replica);
  std::string Compare(int node, const broker::Replica& replica, Seen& seen);
  // Notes which records are deleted for good. `has_moved` is true if the log start has just
  // increased.
  std::string CheckLogStart(int node, const broker::Replica& replica, bool has_moved);
  // Compares the records that are newly below the high watermark with those of the other replicas.
  std::string Verify(int node, const broker::Replica& replica, Seen& seen);
  std::string VerifyBatch(const PartitionId& id, const BatchHeader& header, const Buffer& batch,
                          Seen& seen);
  // Adds a compacted partition to `compacted_`, and allows its follower to copy the log again.
  void ObserveCompacted(const broker::Replica& replica, Seen& seen);
  std::string CheckCompacted(int node, const broker::Replica& replica, Seen& seen);

  control_sim::ControlPlane& plane_;
  Leaders leaders_;
  std::map<PartitionId, std::map<Offset, Committed>> history_;
  std::map<PartitionId, CompactedHistory> compacted_;
  std::set<TopicId> linked_;
  // The arguments of ReplaceHistory().
  std::map<PartitionId, std::map<LeaderEpoch, Offset>> replaced_;
  std::map<PartitionId, Offset> deleted_below_;
  // The greatest end of a tier that any replica has known.
  std::map<PartitionId, Offset> uploaded_below_;
  BatchObserver batch_observer_;
  // The index is the node.
  std::vector<std::map<PartitionId, Seen>> seen_;
  // The replicas that have changed since the last check.
  std::vector<std::pair<int, PartitionId>> changed_;
  uint64_t checks_ = 0;
  // The logs of the brokers' disks, by node.
  std::map<int, std::deque<DurableLogs>> durable_;
  std::set<std::pair<int, PartitionId>> damaged_;
  std::set<PartitionId> once_damaged_;
  Counters counters_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_DATA_INVARIANTS_H_
