#ifndef CONCLAVE_BROKER_BUCKET_MANIFEST_H_
#define CONCLAVE_BROKER_BUCKET_MANIFEST_H_

#include <cstdint>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/bucket/format/object_name.h"
#include "broker/bucket/format/records_object.h"
#include "broker/bucket/object_part_cache.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_header.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// Reads one version of a partition's manifest: the tree that lists its record objects in the
// bucket. The manifest never changes. After a later commit, a sweep may delete some of its objects;
// a read then fails with Failure::kNotFound, and the caller must try again with the later pointer.
//
// Not thread-safe; use it on the executor of the cache. It must outlive its futures.
class Manifest {
 public:
  // `cache` must outlive this object.
  Manifest(ObjectPartCache& cache, PartitionId partition, v1::TierPointer pointer)
      : cache_(cache), partition_(partition), pointer_(std::move(pointer)) {}

  ObjectPartCache& cache() const { return cache_; }
  const PartitionId& partition() const { return partition_; }
  const v1::TierPointer& pointer() const { return pointer_; }

  // Loads the root of the manifest tree. The root is empty if no manifest has been committed yet.
  Future<ObjectPartCache::Loaded<v1::TierRoot>> Root() const;
  // Descends the manifest tree from its root. At each level, follows the first extent that ends
  // after `offset` and has a timestamp of at least `min_timestamp_ms`. Returns the followed
  // extents. The path ends at a leaf (height 0), or earlier if a level has no matching extent.
  Future<absl::StatusOr<std::vector<v1::TierExtent>>> PathTo(
      Offset offset, int64_t min_timestamp_ms = kNoTimestamp) const;
  // Returns true if the object stores a part of this manifest, or stores records that the manifest
  // refers to.
  Future<absl::StatusOr<bool>> Uses(ObjectName name) const;

  // These methods return what ObjectPartCache needs to download and check a manifest root, a
  // manifest page, an index or a chunk of batches.
  Part<v1::TierRoot> RootPart() const;
  Part<v1::TierPage> PagePart(const v1::TierExtent& extent) const;
  Part<v1::TierIndex> IndexPart(const v1::TierExtent& extent) const;
  Part<Chunk> ChunkPart(const v1::TierExtent& extent, const v1::TierChunk& chunk) const;

 private:
  ObjectPartCache& cache_;
  const PartitionId partition_;
  const v1::TierPointer pointer_;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_MANIFEST_H_
