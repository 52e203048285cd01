#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_WATCHERS_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_WATCHERS_H_

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Is notified when the high watermark or the role of a replica changes.
class ReplicaWatcher {
 public:
  virtual ~ReplicaWatcher() = default;
  // Called after the replica's high watermark or role has changed. It may add and remove watches,
  // also of this replica.
  virtual void OnReplicaChanged(const PartitionId& id) = 0;
};

// The watchers of one replica. Not thread-safe.
class ReplicaWatchers {
 public:
  // The ids of watches begin after `last_id`. Each new replica of a partition needs its own range
  // of ids, because a watcher may try to remove a watch of an earlier replica.
  explicit ReplicaWatchers(uint64_t last_id) : last_id_(last_id) {}

  // Returns the id of the watch. `watcher` must exist until the watch is removed.
  uint64_t Add(ReplicaWatcher* watcher) {
    watchers_.emplace(++last_id_, watcher);
    return last_id_;
  }
  void Remove(uint64_t watch) { watchers_.erase(watch); }

  void MarkChanged() { has_changed_ = true; }
  // Reports that a consumer reads from this follower. WakeReaders() has an effect only after that.
  void NoteReader() { has_readers_ = true; }
  bool has_readers() const { return has_readers_; }
  void WakeReaders() { has_changed_ |= std::exchange(has_readers_, false); }

  // Notifies all watchers if MarkChanged() or WakeReaders() has asked for that.
  void Notify(const PartitionId& id) {
    if (!std::exchange(has_changed_, false)) return;
    std::vector<uint64_t> watches;
    for (const auto& [watch, watcher] : watchers_) watches.push_back(watch);
    for (const uint64_t watch : watches) {
      // An earlier watcher in this loop may have removed this watch.
      const auto found = watchers_.find(watch);
      if (found != watchers_.end()) found->second->OnReplicaChanged(id);
    }
  }

 private:
  uint64_t last_id_;
  bool has_changed_ = false;
  bool has_readers_ = false;
  std::map<uint64_t, ReplicaWatcher*> watchers_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_WATCHERS_H_
