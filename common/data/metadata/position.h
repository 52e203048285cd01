#ifndef CONCLAVE_COMMON_DATA_METADATA_POSITION_H_
#define CONCLAVE_COMMON_DATA_METADATA_POSITION_H_

#include <compare>

#include "common/base/types/ids.h"

namespace conclave {

// The position of an image or a batch in the metadata log. The index alone is not enough, because a
// new leader may have replaced the entry at that index.
struct MetadataPosition {
  LogIndex index;
  Term term;

  friend constexpr auto operator<=>(const MetadataPosition& a, const MetadataPosition& b) = default;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_POSITION_H_
