#ifndef CONCLAVE_COMMON_DATA_METADATA_DEMOTION_H_
#define CONCLAVE_COMMON_DATA_METADATA_DEMOTION_H_

#include <string>

#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"

namespace conclave {

// The rules for demoted replicas that controllers and leaders share
// (docs/decisions/0104-demotion.md).

bool IsDemotedByOperator(const MetadataImage& image, BrokerId broker);

// Returns true if the broker's replica is in a demoted directory.
bool IsDemoted(const MetadataImage& image, const Partition& partition, BrokerId broker);

// Returns true if the broker's replica is a demoted follower that the ISR can spare. The other
// members must be at least two, must meet min.insync.replicas, and must not need it as their second
// rack.
bool MustStayOutOfIsr(const MetadataImage& image, TopicId topic, const Partition& partition,
                      BrokerId broker);

// Returns the advice for an operator who needs the broker's demoted replicas in their ISRs.
std::string HowToEndDemotion(const MetadataImage& image, BrokerId broker);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_DEMOTION_H_
