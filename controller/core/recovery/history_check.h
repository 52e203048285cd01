#ifndef CONCLAVE_CONTROLLER_CORE_RECOVERY_HISTORY_CHECK_H_
#define CONCLAVE_CONTROLLER_CORE_RECOVERY_HISTORY_CHECK_H_

#include "absl/status/status.h"
#include "common/data/metadata/history_mark.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/controller.pb.h"

namespace conclave::controller {

// Returns BROKER_FENCED if the broker must not use `image`, because it would set logs aside or undo
// changes. The message names both histories and what an operator can do. The result is only valid
// if the controller confirms its leadership afterwards.
absl::Status CheckBrokerHistory(const MetadataImage& image,
                                const v1::RegisterBrokerRequest& request);

// The following functions check a request that a broker has sent or forwarded. They return
// METADATA_BEHIND, so that the broker tries another controller.

// Fails if a recovery that the broker knows has replaced the quorum of `image`.
absl::Status CheckNotReplaced(const MetadataImage& image, const v1::BrokerHistory& broker);
// Fails if `image` does not continue the broker's metadata. The broker would never see a change of
// `image`. Only the active controller may call this, because the others may just be behind.
absl::Status CheckSameHistory(const MetadataImage& image, const v1::BrokerHistory& broker);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_RECOVERY_HISTORY_CHECK_H_
