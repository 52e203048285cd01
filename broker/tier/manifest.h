#ifndef CONCLAVE_BROKER_TIER_MANIFEST_H_
#define CONCLAVE_BROKER_TIER_MANIFEST_H_

#include <cstdint>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/tier/format/object_name.h"
#include "broker/tier/format/records_object.h"
#include "broker/tier/part_cache.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_header.h"
#include "conclave/v1/tier_records.pb.h"

namespace conclave::tier {

// Reads the manifest to which one pointer leads: a tree whose leaves are the objects with records.
// The manifest never changes. After a later commit, a sweep may delete some of its objects; a read
// then fails with Failure::kNotFound, and the caller must try again with the later pointer.
//
// Not thread-safe; use it on the executor of the cache. It must outlive its futures.
class Manifest {
 public:
  // `cache` must outlive this object.
  Manifest(PartCache& cache, PartitionId partition, v1::TierPointer pointer)
      : cache_(cache), partition_(partition), pointer_(std::move(pointer)) {}

  PartCache& cache() const { return cache_; }
  const PartitionId& partition() const { return partition_; }
  const v1::TierPointer& pointer() const { return pointer_; }

  // Returns an empty root if nothing has been committed.
  Future<PartCache::Loaded<v1::TierRoot>> Root() const;
  // Goes down from the root, each time to the first extent that ends after `offset` and has a
  // timestamp of at least `min_timestamp_ms`. Returns the extents on the way. The last one has the
  // height 0, unless a page has no such extent. The result is empty if the root has none.
  Future<absl::StatusOr<std::vector<v1::TierExtent>>> PathTo(
      Offset offset, int64_t min_timestamp_ms = kNoTimestamp) const;
  // Returns true if the object is a part of this manifest, or has some of its records.
  Future<absl::StatusOr<bool>> Uses(ObjectName name) const;

  // These methods return what PartCache needs to download and check one part of the tier.
  Part<v1::TierRoot> RootPart() const;
  Part<v1::TierPage> PagePart(const v1::TierExtent& extent) const;
  Part<v1::TierIndex> IndexPart(const v1::TierExtent& extent) const;
  Part<Chunk> ChunkPart(const v1::TierExtent& extent, const v1::TierChunk& chunk) const;

 private:
  PartCache& cache_;
  const PartitionId partition_;
  const v1::TierPointer pointer_;
};

}  // namespace conclave::tier

#endif  // CONCLAVE_BROKER_TIER_MANIFEST_H_
