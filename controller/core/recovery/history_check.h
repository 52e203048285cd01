#ifndef CONCLAVE_CONTROLLER_CORE_RECOVERY_HISTORY_CHECK_H_
#define CONCLAVE_CONTROLLER_CORE_RECOVERY_HISTORY_CHECK_H_

#include "absl/status/status.h"
#include "common/data/metadata/history_mark.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::controller {

// Returns BROKER_FENCED if `image` has diverged from the broker's metadata. With such an image, the
// broker would quarantine logs or undo changes. The message names both histories and what an
// operator can do. The result is only valid if the controller confirms its leadership afterwards.
absl::Status CheckBrokerHistory(const MetadataImage& image,
                                const v1::RegisterBrokerRequest& request);

// The following functions check a request that a broker has sent or forwarded. They return
// METADATA_BEHIND, so that the broker tries another controller.

// Fails if the broker reports that `conclave quorum recover` has replaced the quorum of `image`.
absl::Status CheckNotReplaced(const MetadataImage& image, const v1::BrokerHistory& broker);
// Fails if `image` does not descend from the broker's metadata, because the broker would then never
// see changes to `image`. Only the active controller may call this: a standby controller may just
// be lagging.
absl::Status CheckSameHistory(const MetadataImage& image, const v1::BrokerHistory& broker);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_RECOVERY_HISTORY_CHECK_H_
