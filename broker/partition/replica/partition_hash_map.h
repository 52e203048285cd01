#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_PARTITION_HASH_MAP_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_PARTITION_HASH_MAP_H_

#include <algorithm>
#include <cstddef>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/hash/hash.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// A hash map from partition ids to values, for lookups on every batch and acknowledgement. In an
// ordered map of a thousand partitions, each lookup causes about ten cache misses. Iteration is
// possible only in the order of the ids, because the order of a hash map differs between processes
// and would make a broker's behaviour irreproducible. Not thread-safe.
template <typename T>
class PartitionHashMap {
 public:
  // Returns the value for `id`, or nullptr. The pointer is valid until another value is added.
  T* Find(const PartitionId& id) {
    const auto found = map_.find(id);
    return found == map_.end() ? nullptr : &found->second;
  }
  const T* Find(const PartitionId& id) const {
    const auto found = map_.find(id);
    return found == map_.end() ? nullptr : &found->second;
  }
  // Returns the value for `id`. Inserts a default value if `id` is missing.
  T& operator[](const PartitionId& id) { return map_[id]; }
  void Erase(const PartitionId& id) { map_.erase(id); }
  void Clear() { map_.clear(); }

  bool empty() const { return map_.empty(); }
  bool Contains(const PartitionId& id) const { return map_.contains(id); }
  // Returns the ids in ascending order. It sorts them, so do not call it often.
  std::vector<PartitionId> Ids() const {
    std::vector<PartitionId> ids;
    ids.reserve(map_.size());
    for (const auto& [id, value] : map_) ids.push_back(id);
    std::sort(ids.begin(), ids.end());
    return ids;
  }

 private:
  struct Hash {
    size_t operator()(const PartitionId& id) const { return absl::HashOf(id.topic, id.index); }
  };

  absl::flat_hash_map<PartitionId, T, Hash> map_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_PARTITION_HASH_MAP_H_
