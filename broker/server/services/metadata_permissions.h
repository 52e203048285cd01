#ifndef CONCLAVE_BROKER_SERVER_SERVICES_METADATA_PERMISSIONS_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_METADATA_PERMISSIONS_H_

#include "common/metadata/image.h"
#include "common/rpc/permissions.h"
#include "conclave/v1/metadata.pb.h"

namespace conclave::broker {

// Removes the topics that the client may not describe from the result of ClusterMetadata(). A topic
// that the request names gets an error, whether it exists or not. With `creates_unknown`, so does
// an unknown topic that the client may not create.
void HideTopics(const MetadataImage& image, const v1::GetMetadataRequest& request,
                bool creates_unknown, Permissions& permissions, v1::GetMetadataResponse& response);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_METADATA_PERMISSIONS_H_
