#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_LOCAL_PARTITION_REGISTRY_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_LOCAL_PARTITION_REGISTRY_H_

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "broker/log/checkpoints/partition_file.h"
#include "broker/log/segments/log_damage.h"
#include "broker/partition/replica/partition_hash_map.h"
#include "broker/partition/replica/replica.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// A partition whose log is being created.
struct LogCreation {
  // The error of the last attempt to create the log; OK if no attempt has failed. The broker tries
  // again every second.
  absl::Status error;
};

// A partition whose log is not open, because it has lost records or cannot be read.
struct DamagedLog {
  log::PartitionIdentity identity;
  // The log's directory; empty if it is missing.
  std::string directory;
  // Describes the damage to an operator.
  std::string what;
  // The corruption that was found while opening the log. It is nullopt for other problems, such as
  // a missing directory or a log that ends too early.
  std::optional<log::LogDamage> damage;
};

// The state of every partition on this broker. A partition is in exactly one state: its log is
// being created, is open, or is closed because of damage. Not thread-safe; use it on the shard's
// executor.
class LocalPartitionRegistry {
 public:
  // Each of these returns nullptr if the partition is not on this broker or is in another state.
  Replica* FindReplica(const PartitionId& id);
  const Replica* FindReplica(const PartitionId& id) const;
  const DamagedLog* FindDamagedLog(const PartitionId& id) const { return Find<DamagedLog>(id); }
  const LogCreation* FindCreation(const PartitionId& id) const { return Find<LogCreation>(id); }

  // Each setter replaces the partition's previous state (creating, open or damaged).
  Replica& SetReplica(std::unique_ptr<Replica> replica);
  void SetDamaged(DamagedLog damaged);
  void SetCreating(const PartitionId& id);
  void SetCreationFailed(const PartitionId& id, absl::Status error);
  void Erase(const PartitionId& id);

  // Reports that a read has found damage in an open log.
  void DamageFound(const PartitionId& id) { troubled_.insert(id); }
  // Returns the ids of damaged logs, open or not, and of failed creations. This is much faster than
  // a loop over all partitions.
  std::vector<PartitionId> Troubled() const;
  bool HasDamagedLogs() const;

  // Returns the ids of the topic's partitions on this broker.
  std::vector<PartitionId> PartitionsOf(TopicId topic) const;
  std::vector<PartitionId> Ids() const;

  size_t replica_count() const { return replicas_.size(); }
  // Calls `visit(Replica&)` for each open log, in the order of the ids. `visit` must not change the
  // state of a partition.
  template <class Visit>
  void ForEachReplica(Visit visit) {
    for (const auto& [id, replica] : replicas_) visit(*replica);
  }
  template <class Visit>
  void ForEachReplica(Visit visit) const {
    for (const auto& [id, replica] : replicas_) visit(static_cast<const Replica&>(*replica));
  }
  // Calls `visit` for at most `max_count` open logs, in the order of their ids, starting after the
  // id `after`. Returns the last visited id; nullopt if no logs remain.
  template <class Visit>
  std::optional<PartitionId> VisitSome(const PartitionId& after, size_t max_count,
                                       Visit visit) const {
    auto next = replicas_.upper_bound(after);
    for (; next != replicas_.end() && max_count > 0; ++next, --max_count) {
      visit(static_cast<const Replica&>(*next->second));
    }
    if (next == replicas_.end()) return std::nullopt;
    return std::prev(next)->first;
  }
  // Returns the open log with the next greater id; nullptr if there is none.
  Replica* NextReplica(const PartitionId& after);

  // Removes all open logs and returns them.
  std::vector<std::unique_ptr<Replica>> TakeReplicas();

 private:
  using State = std::variant<LogCreation, DamagedLog, std::unique_ptr<Replica>>;

  template <class T>
  const T* Find(const PartitionId& id) const {
    const auto found = states_.find(id);
    return found == states_.end() ? nullptr : std::get_if<T>(&found->second);
  }
  void Set(const PartitionId& id, State state, bool is_troubled);

  std::map<PartitionId, State> states_;
  // The open replicas in `states_`, in the order of their ids.
  std::map<PartitionId, Replica*> replicas_;
  // The same entries as `replicas_`, for fast lookups.
  PartitionHashMap<Replica*> by_id_;
  // The partitions that may have a damaged log or a failed creation; see Troubled().
  std::set<PartitionId> troubled_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_LOCAL_PARTITION_REGISTRY_H_
