#ifndef CONCLAVE_CONTROLLER_CORE_BASE_PRODUCER_IDS_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_PRODUCER_IDS_H_

#include <cstdint>

#include "absl/status/statusor.h"
#include "common/base/random/random.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/controller.pb.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// The number of producer ids in a block.
inline constexpr int32_t kProducerIdBlock = 1000;

// Returns the next producer id after a recovery of the quorum. `next` comes from the recovered
// metadata. Lost changes, or other recoveries from the same metadata, may have allocated higher
// ids. The result therefore exceeds `next` by a large random amount. `random` must differ in each
// recovery.
ProducerId SkipProducerIds(ProducerId next, Random& random);

// Reserves a block of producer ids for a broker. No id is ever allocated twice. Ids that the broker
// does not use are lost. The first id of a cluster is random and at least 2^61. So its producers
// never get an id that is in batches copied from Kafka, which counts from 0, or from another
// cluster.
absl::StatusOr<Change<v1::AllocateProducerIdsResponse>> AllocateProducerIds(
    const MetadataImage& image, const v1::AllocateProducerIdsRequest& request, Random& random,
    Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_PRODUCER_IDS_H_
