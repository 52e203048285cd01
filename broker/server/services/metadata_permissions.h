#ifndef CONCLAVE_BROKER_SERVER_SERVICES_METADATA_PERMISSIONS_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_METADATA_PERMISSIONS_H_

#include "common/data/metadata/image.h"
#include "common/network/rpc/permissions.h"
#include "conclave/v1/metadata.pb.h"

namespace conclave::broker {

// Removes the topics that the client may not describe from the result of ClusterMetadata(). If the
// request names such a topic, the topic gets an error, whether it exists or not. With
// `creates_unknown`, an unknown topic that the client may not create also gets an error.
void HideTopics(const MetadataImage& image, const v1::GetMetadataRequest& request,
                bool creates_unknown, Permissions& permissions, v1::GetMetadataResponse& response);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_METADATA_PERMISSIONS_H_
