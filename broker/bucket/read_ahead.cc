#include "broker/bucket/read_ahead.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "broker/bucket/format/extents.h"
#include "broker/bucket/object_part_cache.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {
namespace {

constexpr uint64_t kParallelRequests = 8;

// Walks through the manifest, and prefetches its parts. Each method returns false if `bytes_left`
// or the memory of the cache is used up.
struct Prefetcher {
  bool Visit(const Extents& extents) {
    for (auto extent = FirstEndingAfter(extents, from); extent != extents.end(); ++extent) {
      if (!(extent->height() == 0 ? VisitObject(*extent) : VisitPage(*extent))) return false;
    }
    return true;
  }

  bool VisitPage(const v1::TierExtent& extent) {
    const Part<v1::TierPage> part = manifest.PagePart(extent);
    if (const auto page = manifest.cache().Peek(part)) return Visit(page->extents());
    return Request({part}, extent.record_bytes());
  }

  bool VisitObject(const v1::TierExtent& extent) {
    const Part<v1::TierIndex> part = manifest.IndexPart(extent);
    const auto index = manifest.cache().Peek(part);
    if (index == nullptr) return Request({part}, extent.record_bytes());
    const auto end = index->chunks().end();
    for (auto chunk = FirstEndingAfter(index->chunks(), from); chunk != end;) {
      // One request reads a group of chunks. The groups have fixed borders in the object. Otherwise
      // a reader that advances by one chunk would request only one more chunk each time.
      const uint64_t group = chunk->position() / request_bytes;
      std::vector<AnyPart> chunks;
      uint64_t bytes = 0;
      for (; chunk != end && chunk->position() / request_bytes == group; ++chunk) {
        chunks.push_back(manifest.ChunkPart(extent, *chunk));
        bytes += chunk->size();
      }
      if (!Request(std::move(chunks), bytes)) return false;
    }
    return true;
  }

  bool Request(std::vector<AnyPart> parts, uint64_t record_bytes) {
    // A tiny object counts as this size, which limits the number of requests.
    constexpr uint64_t kLeastBytes = 512 << 10;
    if (bytes_left == 0) return false;
    bytes_left -= std::min(bytes_left, std::max(record_bytes, kLeastBytes));
    return manifest.cache().Prefetch(std::move(parts));
  }

  const Manifest& manifest;
  Offset from;
  uint64_t bytes_left;
  // A small cache must have room for all requests, too.
  const uint64_t request_bytes = std::max<uint64_t>(
      1, std::min<uint64_t>(bytes_left, manifest.cache().capacity_bytes() / 2) / kParallelRequests);
};

}  // namespace

void ReadAhead(const Manifest& manifest, Offset offset, uint64_t bytes) {
  const auto root = manifest.cache().Peek(manifest.RootPart());
  if (root != nullptr) Prefetcher{manifest, offset, bytes}.Visit(root->extents());
}

}  // namespace conclave::bucket
