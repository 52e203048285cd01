#ifndef CONCLAVE_BROKER_BUCKET_FORMAT_EXTENTS_H_
#define CONCLAVE_BROKER_BUCKET_FORMAT_EXTENTS_H_

#include <google/protobuf/repeated_ptr_field.h>

#include <algorithm>
#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "broker/bucket/format/object_name.h"
#include "common/base/types/ids.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// Helpers for extents: the entries of a manifest, each of which covers a range of offsets; see
// tier_records.proto.

using Extents = google::protobuf::RepeatedPtrField<v1::TierExtent>;

// Returns the first of the sorted extents or chunks that ends after `offset`.
template <class Sorted>
auto FirstEndingAfter(const Sorted& sorted, Offset offset) {
  return std::partition_point(sorted.begin(), sorted.end(),
                              [&](const auto& one) { return one.end_offset() <= offset.value(); });
}

// Returns one extent (manifest entry) that covers all `extents` of a manifest page. Its field
// `contents` is not set. `extents` must not be empty.
v1::TierExtent Summarize(const Extents& extents);

// Returns the pointer to a manifest root. The object `name` contains only that root.
v1::TierPointer PointerTo(const v1::TierRoot& root, const ObjectName& name, uint64_t object_bytes);

// Removes all but the newest leader epochs from a pointer, so that it stays small in the metadata.
void KeepOnlyRecentEpochs(v1::TierPointer& pointer);

// Returns `root` as it would be without the deletions that it remembers.
v1::TierRoot WithoutDeletions(v1::TierRoot root);

// These functions validate a manifest root or page from the object `key`, and return
// Failure::kDamaged if it is invalid. A search in a valid manifest always terminates, and finds an
// entry for each offset in the manifest's range.
absl::Status CheckRoot(const v1::TierRoot& root, const std::string& key);
absl::Status CheckPage(const v1::TierPage& page, const v1::TierExtent& parent,
                       const std::string& key);

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_FORMAT_EXTENTS_H_
