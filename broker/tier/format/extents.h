#ifndef CONCLAVE_BROKER_TIER_FORMAT_EXTENTS_H_
#define CONCLAVE_BROKER_TIER_FORMAT_EXTENTS_H_

#include <google/protobuf/repeated_ptr_field.h>

#include <algorithm>
#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "broker/tier/format/object_name.h"
#include "common/base/types/ids.h"
#include "conclave/v1/tier_records.pb.h"

namespace conclave::tier {

// The rules for the extents of a manifest; see tier_records.proto.

using Extents = google::protobuf::RepeatedPtrField<v1::TierExtent>;

// Returns the first of the sorted extents or chunks that ends after `offset`.
template <class Sorted>
auto FirstEndingAfter(const Sorted& sorted, Offset offset) {
  return std::partition_point(sorted.begin(), sorted.end(),
                              [&](const auto& one) { return one.end_offset() <= offset.value(); });
}

// Returns the extent of a page with these extents, without its `contents`. There must be at least
// one.
v1::TierExtent Summarize(const Extents& extents);

// Returns the pointer for a root that is stored in the whole of the object `name`.
v1::TierPointer PointerTo(const v1::TierRoot& root, const ObjectName& name, uint64_t object_bytes);

// These functions return Failure::kDamaged if a message that was read from the object `key` breaks
// the rules. Code that walks through a checked manifest always ends, and always finds an extent for
// an offset in the tier.
absl::Status CheckRoot(const v1::TierRoot& root, const std::string& key);
absl::Status CheckPage(const v1::TierPage& page, const v1::TierExtent& parent,
                       const std::string& key);

}  // namespace conclave::tier

#endif  // CONCLAVE_BROKER_TIER_FORMAT_EXTENTS_H_
