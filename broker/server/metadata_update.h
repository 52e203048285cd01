#ifndef CONCLAVE_BROKER_SERVER_METADATA_UPDATE_H_
#define CONCLAVE_BROKER_SERVER_METADATA_UPDATE_H_

#include "absl/status/status.h"
#include "common/data/metadata/delta.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::broker {

// Applies an update from the controller to `image`, and adds the changes to `delta`. Returns
// METADATA_BEHIND if the update contains an older image. After any other error, `image` is invalid
// and must not be used any more.
absl::Status ApplyUpdate(const v1::WatchMetadataResponse& update, MetadataImage& image,
                         MetadataDelta& delta);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METADATA_UPDATE_H_
