#ifndef CONCLAVE_BROKER_SERVER_CLUSTER_METADATA_H_
#define CONCLAVE_BROKER_SERVER_CLUSTER_METADATA_H_

#include <set>

#include "common/metadata/image.h"
#include "common/metadata/partition.h"
#include "conclave/v1/metadata.pb.h"

namespace conclave::broker {

// Returns the metadata that a client has requested: the brokers that are not fenced, and the
// partitions of the requested topics. A topic that does not exist gets an error of its own.
//
// `unconfirmed` has the partitions that this broker leads without a confirmation (LeadershipLease).
// The answer names no leader for them. If they are all that the broker leads, the answer does not
// list the broker either, so that clients ask the others from then on.
v1::GetMetadataResponse ClusterMetadata(const MetadataImage& image,
                                        const v1::GetMetadataRequest& request,
                                        const std::set<PartitionId>& unconfirmed = {});

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_CLUSTER_METADATA_H_
