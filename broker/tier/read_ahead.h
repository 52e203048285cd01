#ifndef CONCLAVE_BROKER_TIER_READ_AHEAD_H_
#define CONCLAVE_BROKER_TIER_READ_AHEAD_H_

#include <cstdint>

#include "broker/tier/manifest.h"
#include "common/base/types/ids.h"

namespace conclave::tier {

// Prefetches about `bytes` of the records from `offset` on, and the parts of the manifest that
// describe them. It never waits: what it cannot find yet, it prefetches in a later call. It does
// less if the cache has no room. Each request costs time and money, so neighbouring chunks share
// one. A request reads up to about an eighth of `bytes`.
void ReadAhead(const Manifest& manifest, Offset offset, uint64_t bytes);

}  // namespace conclave::tier

#endif  // CONCLAVE_BROKER_TIER_READ_AHEAD_H_
