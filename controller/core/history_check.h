#ifndef CONCLAVE_CONTROLLER_CORE_HISTORY_CHECK_H_
#define CONCLAVE_CONTROLLER_CORE_HISTORY_CHECK_H_

#include "absl/status/status.h"
#include "common/metadata/history_mark.h"
#include "common/metadata/image.h"
#include "conclave/v1/controller.pb.h"

namespace conclave::controller {

// Returns BROKER_FENCED if the broker must not use `image`, because it would set logs aside or undo
// changes. The message names both histories and what an operator can do. The result is only valid
// if the controller confirms its leadership afterwards.
absl::Status CheckBrokerHistory(const MetadataImage& image,
                                const v1::RegisterBrokerRequest& request);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_HISTORY_CHECK_H_
