#ifndef CONCLAVE_BROKER_BUCKET_READ_AHEAD_H_
#define CONCLAVE_BROKER_BUCKET_READ_AHEAD_H_

#include <cstdint>

#include "broker/bucket/manifest.h"
#include "common/base/types/ids.h"

namespace conclave::bucket {

// Prefetches about `bytes` of the records from `offset` on, and the parts of the manifest that
// describe them. It never waits: if a manifest part is not cached yet, a later call prefetches the
// records that this part describes. It does less if the cache has no room. Each request costs time
// and money, so neighbouring chunks share a request. A request reads up to about an eighth of
// `bytes`.
void ReadAhead(const Manifest& manifest, Offset offset, uint64_t bytes);

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_READ_AHEAD_H_
