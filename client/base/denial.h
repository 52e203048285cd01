#ifndef CONCLAVE_CLIENT_BASE_DENIAL_H_
#define CONCLAVE_CLIENT_BASE_DENIAL_H_

#include "absl/status/status.h"
#include "common/base/error/error.h"
#include "common/base/types/time.h"

namespace conclave::client {

// Returns true if the cluster has refused the client's login, or if the user lacks a permission.
// Such an error goes to the caller at once, because it lasts until somebody corrects the cause.
inline bool IsDenial(const absl::Status& status) {
  const v1::ErrorCode code = ErrorCodeOf(status);
  return code == v1::AUTHENTICATION_FAILED || code == v1::TOPIC_AUTHORIZATION_FAILED ||
         code == v1::GROUP_AUTHORIZATION_FAILED ||
         code == v1::TRANSACTIONAL_ID_AUTHORIZATION_FAILED ||
         code == v1::CLUSTER_AUTHORIZATION_FAILED;
}

// An authentication or authorization error. It applies only to work that began no later than
// `asked_at`, because the credentials or the ACLs may have changed since.
struct Denial {
  absl::Status error;
  // The time at which the client sent the refused request.
  MonotonicTime asked_at;
};

// How long a consumer waits before it repeats a request that was denied.
inline constexpr Duration kDenialPause = Duration::Seconds(1);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_BASE_DENIAL_H_
